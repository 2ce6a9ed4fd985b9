// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.command.OneService;
import dev.dunlin.controlplane.v1.GetWorkflowRequest;
import dev.dunlin.controlplane.v1.Progress;
import dev.dunlin.controlplane.v1.WatchWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.controlplane.v1.WorkflowState;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkflowWatcherTest {
    /// A control plane that stops after 300 of 600 slots, and counts anew after its restart.
    private static final class Restarted extends WorkflowServiceGrpc.WorkflowServiceImplBase {
        private final AtomicInteger watches = new AtomicInteger();

        @Override
        public void watch(WatchWorkflowRequest request, StreamObserver<Workflow> answer) {
            if (watches.incrementAndGet() == 1) {
                answer.onNext(at(300, 900));
                answer.onError(Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            answer.onNext(at(0, 0));
            answer.onNext(
                    at(600, 800).toBuilder()
                            .setState(WorkflowState.WORKFLOW_STATE_SUCCEEDED)
                            .build());
            answer.onCompleted();
        }
    }

    @Test
    void givenAMove_whenTheControlPlaneIsRestarted_thenTheWatchGoesOnAndCountsEverything()
            throws Exception {
        var terminal = Cli.unattended(new ByteArrayOutputStream());
        try (var controlPlane = new OneService(new Restarted());
                var connection = controlPlane.connect()) {
            var ended = new WorkflowWatcher(terminal, connection).watch(at(0, 0), 0);

            assertThat(ended.getProgress().getSlotsDone()).isEqualTo(600);
            assertThat(ended.getProgress().getKeysDone()).isEqualTo(1_700);
        }
    }

    @Test
    void givenARequestToRestartThatWasWithdrawn_whenItsMessageIsRead_thenNoNodeIsRestarted()
            throws Exception {
        var withdrawn =
                new WorkflowServiceGrpc.WorkflowServiceImplBase() {
                    @Override
                    public void watch(
                            WatchWorkflowRequest request, StreamObserver<Workflow> answer) {
                        answer.onNext(
                                at(0, 0).toBuilder()
                                        .setProgress(Progress.newBuilder().setRestartAddress("a:1"))
                                        .build());
                        answer.onNext(
                                at(0, 0).toBuilder()
                                        .setState(WorkflowState.WORKFLOW_STATE_FAILED)
                                        .build());
                        answer.onCompleted();
                    }

                    @Override
                    public void get(GetWorkflowRequest request, StreamObserver<Workflow> answer) {
                        answer.onNext(at(0, 0));
                        answer.onCompleted();
                    }
                };
        var terminal = Cli.unattended(new ByteArrayOutputStream());
        var restarted = new ArrayList<Workflow>();
        try (var controlPlane = new OneService(withdrawn);
                var connection = controlPlane.connect()) {
            var _ = new WorkflowWatcher(terminal, connection).watch(at(0, 0), 0, restarted::add);
        }

        assertThat(restarted).isEmpty();
    }

    private static Workflow at(int slots, long keys) {
        return Workflow.newBuilder()
                .setId("wf-1")
                .setState(WorkflowState.WORKFLOW_STATE_RUNNING)
                .setProgress(
                        Progress.newBuilder()
                                .setSlotsTotal(600)
                                .setSlotsDone(slots)
                                .setKeysDone(keys))
                .build();
    }

    @Test
    void givenAMove_whenTheControlPlaneStartsAnew_thenTheShareThatIsDoneStaysTrue() {
        var seen = new SeenProgress();
        int[][] counted = {{0, 0}, {300, 900}, {0, 0}, {300, 0}, {310, 40}, {600, 800}};
        int[][] shown = {{0, 0}, {300, 900}, {300, 900}, {300, 900}, {310, 940}, {600, 1700}};

        for (int i = 0; i < counted.length; i++) {
            var progress = seen.with(at(counted[i][0], counted[i][1])).getProgress();

            assertThat(progress.getSlotsDone()).isEqualTo(shown[i][0]);
            assertThat(progress.getKeysDone()).isEqualTo(shown[i][1]);
        }
    }
}
