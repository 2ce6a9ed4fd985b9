// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.view.DurabilityView;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.output.Document;
import dev.dunlin.controlplane.v1.AcceptLossRequest;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.ClusterDurability;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.DurabilityServiceGrpc;
import dev.dunlin.controlplane.v1.InSyncSet;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.SetDurabilityRequest;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurabilityCommandTest {
    @TempDir private Path temp;

    /// Plans every change, and starts none.
    private static final class Planning extends DurabilityServiceGrpc.DurabilityServiceImplBase {
        @Override
        public void set(SetDurabilityRequest request, StreamObserver<ChangeResponse> answer) {
            plan(request.getMode() + " " + request.getMinCopies(), answer);
        }

        @Override
        public void acceptLoss(AcceptLossRequest request, StreamObserver<ChangeResponse> answer) {
            plan("lead " + request.getNode(), answer);
        }

        private static void plan(String step, StreamObserver<ChangeResponse> answer) {
            answer.onNext(
                    ChangeResponse.newBuilder()
                            .setPlan(Plan.newBuilder().addSteps(step).setAppendfsync("always"))
                            .build());
            answer.onCompleted();
        }
    }

    @Test
    void givenNoTerminal_whenALossIsToBeAccepted_thenItNeedsConfirmation() throws IOException {
        try (var controlPlane = new OneService(new Planning())) {
            var result =
                    new Cli(temp).run("accept-loss", "abcd", "--server", controlPlane.address());

            assertThat(result.status()).isEqualTo(ExitCode.NEEDS_APPROVAL.status());
            assertThat(result.out()).contains("lead abcd");
            assertThat(result.err()).contains("clusterctl accept-data-loss abcd --yes");
        }
    }

    @Test
    void givenALocalCluster_whenTheSwitchIsApproved_thenItsNodesWillStartWithTheDirectives()
            throws IOException {
        try (var controlPlane = new OneService(new Planning())) {
            int port = Integer.parseInt(controlPlane.address().substring("127.0.0.1:".length()));
            var directory = new ClusterDirectory(temp);
            directory.save(LocalCluster.plan(3, 1, 1, port, 1000, false));
            var cli = new Cli(temp).with("DUNLIN_DIR", temp.toString());

            assertThat(cli.run("durability", "lossless", "--min-copies", "2").out())
                    .contains("LOSSLESS 2");
            assertThat(directory.load().orElseThrow().appendfsync()).isNull();

            cli.run("durability", "lossless", "--yes");
            assertThat(directory.load().orElseThrow().appendfsync()).isEqualTo("always");
        }
    }

    @Test
    void givenAStoppedShard_whenShown_thenTextAndDocumentSayWhatItWaitsFor() {
        var shard =
                InSyncSet.newBuilder()
                        .setPrimaryId("a")
                        .setMode("lossless")
                        .setStrength("disk")
                        .setMinCopies(1)
                        .addMemberIds("a")
                        .addAllKeeperIds(List.of("a", "b"))
                        .setWaitsFor("its keepers")
                        .setCommitLatencyMicroseconds(400)
                        .setCommitP99Microseconds(1250);
        var status =
                ClusterStatus.newBuilder()
                        .addNodes(Node.newBuilder().setId("a").setHost("h").setPort(1))
                        .setDurability(
                                ClusterDurability.newBuilder().setMode("lossless").addShards(shard))
                        .build();

        assertThat(DurabilityView.render(status))
                .isEqualTo(
                        """
                        DURABILITY  lossless
                        SHARD  MODE      STRENGTH  MIN  IN SYNC  KEEPERS  COMMIT
                        h:1    lossless  disk        1  h:1      h:1,b    1.25 ms
                        The shard of h:1 is stopped. It waits for its keepers.
                        """);
        assertThat(Document.renderLine(Document.of(status)))
                .contains("\"members\":[\"a\"]", "\"waitsFor\":\"its keepers\"");
    }
}
