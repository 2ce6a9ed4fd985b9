// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.ListNodesResponse;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A control plane that is as old as its nodes refuses nothing, so clusterctl must.
class UpgradeGuardTest {
    private static final Node OLD =
            Node.newBuilder().setHost("10.0.0.1").setPort(6379).setDunlinVersion("1.2.0").build();

    @TempDir private Path temp;

    private void assertRefused(String command, BindableService service) throws IOException {
        try (var controlPlane = new OneService(service)) {
            String line = command + " --yes --server " + controlPlane.address();

            var result = new Cli(temp).run(line.split(" ", -1));

            assertThat(result.status()).as(result.err()).isEqualTo(4);
            assertThat(result.err())
                    .contains(
                            "10.0.0.1:6379 runs Dunlin 1.2.0", "to 1.3.0 first", "stop all nodes");
        }
    }

    @Test
    void givenAnOldMember_whenRestarted_thenItIsRefused() throws IOException {
        assertRefused(
                "restart --exec true",
                new ClusterServiceGrpc.ClusterServiceImplBase() {
                    @Override
                    public void getStatus(
                            GetStatusRequest request, StreamObserver<ClusterStatus> reply) {
                        reply.onNext(ClusterStatus.newBuilder().addNodes(OLD).build());
                        reply.onCompleted();
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"add-node", "add-node b:1", "replace-node a:1 b:1"})
    void givenAnOldMember_whenANodeIsToJoin_thenItIsRefused(String command) throws IOException {
        assertRefused(
                command,
                new NodeServiceGrpc.NodeServiceImplBase() {
                    @Override
                    public void list(
                            ListNodesRequest request, StreamObserver<ListNodesResponse> reply) {
                        reply.onNext(ListNodesResponse.newBuilder().addNodes(OLD).build());
                        reply.onCompleted();
                    }
                });
    }
}
