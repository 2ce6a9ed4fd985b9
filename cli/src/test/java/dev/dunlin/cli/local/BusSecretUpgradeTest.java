// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades a cluster of the previous release whose bus is open to other machines, and then gives it a secret.
@Tag(Repetition.TAG)
@SystemTest
class BusSecretUpgradeTest {
    @TempDir private Path temp;

    /// Nodes 1 to 3 are the primaries at first, and nodes 4 to 6 after the upgrade. At the end, members of both releases use the secret.
    @Test
    void
            givenAPasswordAndNoBusSecret_whenUpgradedUnderLoad_thenOnlyPlannedFailoversHappenAndNodesJoin()
                    throws Exception {
        Path old = Releases.build(temp, Releases.PREVIOUS);
        Path dunlin = DunlinNode.program(temp);
        List<String> seed = List.of("--seed", RemoteNodes.address(1));
        try (var nodes = new RemoteNodes(temp)) {
            for (int node = 1; node <= 6; node++) {
                nodes.start(old, node);
            }
            nodes.run(
                    old.resolveSibling("clusterctl"),
                    "create",
                    RemoteNodes.addresses(1, 6),
                    "--yes");
            try (var load = new RemoteLoad(nodes, 1, temp.resolve("load.log"))) {
                restartUnderLoad(nodes, load, dunlin, List.of(4, 5, 6), List.of(1, 2, 3));
                for (int node = 4; node <= 6; node++) {
                    nodes.ask(node, "CLUSTER FAILOVER");
                    nodes.await(node, "INFO replication", "role:master");
                    nodes.await(node, "INFO replication", "state=online");
                }
                restartUnderLoad(nodes, load, dunlin, List.of(1, 2, 3), List.of(4, 5, 6));
                nodes.start(dunlin, 7);
                nodes.clusterctl("add-node", RemoteNodes.address(7), "--replica", seed, "--yes");

                assertThat(nodes.clusterctl("check", seed))
                        .contains("NO_BUS_SECRET", "config set cluster-bus-secret-file=auto");
                nodes.clusterctl("config", "set", "cluster-bus-secret-file=auto", seed, "--yes");
                assertThat(nodes.clusterctl("check", seed))
                        .doesNotContain("NO_BUS_SECRET", "CONFIGURATION_DRIFT");

                restartUnderLoad(nodes, load, old, List.of(1, 2), List.of(4, 5, 6));
                assertThat(nodes.ask(1, "CONFIG GET cluster-bus-secret-file")).endsWith(".secret");
                load.assertNothingLost();
            }
        }
    }

    private static void restartUnderLoad(
            RemoteNodes nodes,
            RemoteLoad load,
            Path program,
            List<Integer> replicas,
            List<Integer> primaries)
            throws Exception {
        load.awaitWrites();
        for (int replica : replicas) {
            nodes.restart(program, replica);
            load.awaitWrites();
            for (int primary : primaries) {
                nodes.awaitHealthy(primary);
                assertThat(nodes.ask(primary, "INFO replication")).contains("role:master");
            }
        }
    }
}
