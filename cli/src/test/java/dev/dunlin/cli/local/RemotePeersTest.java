// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static dev.dunlin.cli.local.RemoteNodes.address;
import static dev.dunlin.cli.local.RemoteNodes.addresses;
import static dev.dunlin.cli.local.RemoteNodes.host;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who may join the bus of nodes with a password, on addresses that are not loopback.
@Tag(Repetition.TAG)
@SystemTest
class RemotePeersTest {
    private static final String OPEN = "--cluster-bus-port-protected-mode";

    @TempDir private Path temp;

    @Test
    void givenAPassword_whenAClusterIsCreatedAndRepaired_thenOnlyItsMembersHaveTheSecret()
            throws Exception {
        Path dunlin = DunlinNode.program(temp);
        try (var nodes = new RemoteNodes(temp)) {
            for (int node = 1; node <= 4; node++) {
                nodes.start(dunlin, node);
            }
            assertThat(nodes.ask(2, "CLUSTER MEET " + host(1) + " 6379"))
                    .contains("only loopback peers", "cluster-bus-port-protected-mode no");
            nodes.start(dunlin, 5, OPEN, "no");
            assertThat(nodes.ask(5, "CLUSTER MEET " + host(4) + " 6379")).isEqualTo("OK");
            nodes.await(4, "INFO cluster", "bus_last_refusal:CLOSED");
            nodes.stop(5);

            assertThat(nodes.clusterctl("create", addresses(1, 3), "--replicas", 0, "--yes"))
                    .contains("with a new bus secret");
            nodes.start(dunlin, 5, OPEN, "no");
            nodes.ask(5, "CLUSTER MEET " + host(1) + " 6379");
            nodes.await(1, "INFO cluster", "bus_last_refusal:SECRET");
            nodes.stop(5);

            nodes.stop(3);
            nodes.await(1, "CLUSTER INFO", "cluster_state:fail");
            nodes.clusterctl(
                    "recover",
                    "--accept-data-loss",
                    "--spare",
                    address(4),
                    "--seed",
                    address(1),
                    "--yes");
            nodes.restart(dunlin, 4);
            assertThat(nodes.ask(4, "INFO cluster")).contains("bus_protection:stored_secret");

            String file =
                    nodes.ask(4, "CONFIG GET cluster-bus-secret-file").lines().toList().getLast();
            Files.delete(nodes.directory(4).resolve(file));
            nodes.clusterctl(
                    "config", "set", "cluster-bus-secret-file=auto", "--seed", address(1), "--yes");
            assertThat(nodes.directory(4).resolve(file))
                    .hasSameTextualContentAs(nodes.directory(1).resolve(file));
        }
    }

    @Test
    void givenARedisNode_whenAClusterIsCreatedWithIt_thenTheBusOpensOnlyOnRequestAndStaysOpen()
            throws Exception {
        Path dunlin = DunlinNode.program(temp);
        try (var nodes = new RemoteNodes(temp)) {
            nodes.start(dunlin, 1);
            nodes.start(dunlin, 2);
            nodes.start(Needs.program("redis-server"), 3);
            Object[] create = {"create", addresses(1, 3), "--replicas", 0, "--yes"};
            assertThatThrownBy(() -> nodes.clusterctl(create))
                    .hasMessageContaining("set cluster-bus-port-protected-mode no");
            nodes.ask(1, "CONFIG SET cluster-bus-port-protected-mode no");
            nodes.ask(2, "CONFIG SET cluster-bus-port-protected-mode no");
            assertThat(nodes.clusterctl(create)).contains("gets no bus secret");

            // The node returns at another address, and without the directive.
            nodes.stop(2);
            Files.move(nodes.directory(2), nodes.directory(12));
            nodes.start(dunlin, 12);
            nodes.await(1, "CLUSTER NODES", address(12));
            nodes.restart(dunlin, 1);
            nodes.awaitHealthy(12);

            nodes.start(dunlin, 4);
            nodes.start(dunlin, 5);
            nodes.clusterctl("replace-node", address(3), address(4), "--seed", address(1), "--yes");
            nodes.stop(12);
            nodes.await(1, "CLUSTER INFO", "cluster_state:fail");
            assertThatThrownBy(() ->
                            nodes.clusterctl(
                                    "config",
                                    "set",
                                    "cluster-bus-secret-file=auto",
                                    "--seed",
                                    address(1),
                                    "--yes"))
                    .hasMessageContaining("every member must get the bus secret");
            nodes.clusterctl(
                    "recover",
                    "--accept-data-loss",
                    "--spare",
                    address(5),
                    "--seed",
                    address(1),
                    "--yes");
            nodes.restart(dunlin, 5);
        }
    }
}
