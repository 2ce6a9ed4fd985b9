// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.ListNodesResponse;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import dev.dunlin.testkit.Programs;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the tab key does.
class CompletionTest {
    @TempDir Path temp;

    /// A control plane that knows two nodes, or never answers.
    private static final class Nodes extends NodeServiceGrpc.NodeServiceImplBase {
        private final boolean silent;

        Nodes(boolean silent) {
            this.silent = silent;
        }

        @Override
        public void list(ListNodesRequest request, StreamObserver<ListNodesResponse> answer) {
            if (silent) {
                return;
            }
            answer.onNext(
                    ListNodesResponse.newBuilder()
                            .addNodes(Node.newBuilder().setHost("127.0.0.1").setPort(7001))
                            .addNodes(Node.newBuilder().setHostname("shard-0-1.dunlin"))
                            .build());
            answer.onCompleted();
        }
    }

    private Cli.Result nodes(boolean silent, String... more) throws IOException {
        try (var controlPlane = new OneService(new Nodes(silent))) {
            var cli = new Cli(temp).with("DUNLIN_SERVER", "127.0.0.1:nonsense");
            return more.length > 0
                    ? cli.run("complete-nodes", "--", "reshard", more[0])
                    : cli.run(
                            "complete-nodes",
                            "--",
                            "reshard",
                            "--server",
                            controlPlane.address(),
                            "--to");
        }
    }

    @Test
    void givenACluster_whenANodeIsWanted_thenItsNodesAreOffered() throws IOException {
        assertThat(nodes(false).out().lines()).containsExactly("127.0.0.1:7001", "shard-0-1");
    }

    @Test
    void givenNoAnswer_whenANodeIsWanted_thenNothingIsSaid() throws IOException {
        for (var result : new Cli.Result[] {nodes(true), nodes(false, "--to")}) {
            assertThat(result.status()).isZero();
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "clusterctl sta, status standby",
        "clusterctl status --wat, --watch",
        "clusterctl status -o y, yaml",
        "clusterctl workflow wa, watch",
        "clusterctl reshard --to 127.0.0.1:7, 7001 7002",
        "clusterctl reshard --to=127.0.0.1:7, 7001 7002",
        "clusterctl remove-node 127, 127.0.0.1:7001 127.0.0.1:7002",
        "clusterctl rebalance --weight 127.0.0.1:7002, 7002=",
        "clusterctl rebalance --threshold 0, ''"
    })
    void givenBash_whenTabIsPressed_thenItOffersWhatFits(String typed, String offered)
            throws Exception {
        Path clusterctl = temp.resolve("clusterctl");
        Files.writeString(
                clusterctl,
                "#!/bin/sh\n[ \"$1\" = complete-nodes ] && echo 127.0.0.1:7001 && echo 127.0.0.1:7002\n");
        Files.setPosixFilePermissions(clusterctl, PosixFilePermissions.fromString("rwx------"));
        Path script = temp.resolve("completion.bash");
        Files.writeString(script, new Cli(temp).run("completion", "bash").out());
        var shell =
                Programs.builder(
                        "bash",
                        "-c",
                        ". \"$0\"; COMP_LINE=$1; COMP_POINT=${#1}; _clusterctl;"
                                + " echo \"${COMPREPLY[*]}\"",
                        script.toString(),
                        typed);
        shell.environment().merge("PATH", temp.toString(), (path, ours) -> ours + ":" + path);

        assertThat(Programs.succeed(shell, "")).isEqualTo(offered);
    }
}
