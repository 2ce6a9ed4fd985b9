// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.v1.CancelWorkflowRequest;
import dev.dunlin.controlplane.v1.GetWorkflowRequest;
import dev.dunlin.controlplane.v1.LimitWorkflowRequest;
import dev.dunlin.controlplane.v1.ListWorkflowsRequest;
import dev.dunlin.controlplane.v1.ListWorkflowsResponse;
import dev.dunlin.controlplane.v1.PauseWorkflowRequest;
import dev.dunlin.controlplane.v1.ResumeWorkflowRequest;
import dev.dunlin.controlplane.v1.RetryWorkflowRequest;
import dev.dunlin.controlplane.v1.StartWorkflowRequest;
import dev.dunlin.controlplane.v1.WatchWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.Retries;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.stub.StreamObserver;
import java.io.IOException;

/// `WorkflowService` of the API.
public final class WorkflowService extends WorkflowServiceGrpc.WorkflowServiceImplBase {
    private static final int LIST_DEFAULT = 100;

    /// How often a watch checks whether its reader is still there.
    private static final long WATCH_POLL_MS = 1_000;

    /// The state is sent again after this time even if nothing has changed, so that readers can
    /// tell that it goes on.
    private static final long WATCH_REPEAT_NS = 10_000_000_000L;

    /// The pause between two messages, so that there are never more than a person can read.
    private static final long WATCH_PAUSE_MS = 100;

    private final Changes changes;
    private final WorkflowRunner runner;
    private final AccessInterceptor access;
    private final EventRecorder events;

    public WorkflowService(
            Changes changes,
            WorkflowRunner runner,
            AccessInterceptor access,
            EventRecorder events) {
        this.events = events;
        this.changes = changes;
        this.runner = runner;
        this.access = access;
    }

    @Override
    public void start(StartWorkflowRequest request, StreamObserver<Workflow> observer) {
        Replies.unary(
                observer,
                () -> {
                    var plan = changes.plan(request.getPlanId());
                    access.requireRoleFor(plan.kind());
                    if (!plan.hash().equals(request.getPlanHash())) {
                        throw new Refused(
                                Refused.Code.STALE_PLAN,
                                "plan "
                                        + plan.id()
                                        + " has the hash "
                                        + plan.hash()
                                        + ", not "
                                        + request.getPlanHash(),
                                "run the command again with --dry-run");
                    }
                    return ProtoMapper.workflow(
                            changes.start(
                                            plan,
                                            ChangeCalls.order(
                                                    request.getRequestId(),
                                                    request.getReason(),
                                                    request.getSlotsPerSecondMax(),
                                                    request.getBackoff(),
                                                    request.getNoWaitWarmUp()))
                                    .status());
                });
    }

    @Override
    public void get(GetWorkflowRequest request, StreamObserver<Workflow> observer) {
        Replies.unary(
                observer,
                () -> {
                    var status = find(request.getId()).status();
                    return withSteering(status)
                            .addAllMoves(ProtoMapper.moves(status.plan()))
                            .build();
                });
    }

    private Workflow.Builder withSteering(
            dev.dunlin.controlplane.workflow.journal.Workflow.Status status) {
        return ProtoMapper.workflow(status).toBuilder()
                .setRole(NeededRoles.toSteer(status.plan().kind()).word())
                .setSupersededBy(runner.supersededBy(status).orElse(""));
    }

    private dev.dunlin.controlplane.workflow.journal.Workflow find(String id) throws Refused {
        return runner.find(id)
                .orElseThrow(() ->
                        new Refused(
                                Refused.Code.NOT_FOUND,
                                "there is no workflow " + id,
                                clusterctl("workflow list")));
    }

    /// Changes a workflow.
    @FunctionalInterface
    private interface Steering {
        dev.dunlin.controlplane.workflow.journal.Workflow run() throws Refused, IOException;
    }

    /// Carries out an order if the caller may steer that workflow, and records it.
    private void steer(
            String id, String action, StreamObserver<Workflow> observer, Steering steering) {
        Replies.unary(
                observer,
                () -> {
                    access.requireRoleFor(find(id).status().plan().kind());
                    var status = steering.run().status();
                    events.ordered(id, action, AccessInterceptor.currentCall().who());
                    return ProtoMapper.workflow(status);
                });
    }

    @Override
    public void list(ListWorkflowsRequest request, StreamObserver<ListWorkflowsResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    var response = ListWorkflowsResponse.newBuilder();
                    int limit = request.getLimit() > 0 ? request.getLimit() : LIST_DEFAULT;
                    runner.list(limit)
                            .forEach(status -> response.addWorkflows(withSteering(status)));
                    return response.build();
                });
    }

    @Override
    public void watch(WatchWorkflowRequest request, StreamObserver<Workflow> observer) {
        var stream = new LatestStream<>(observer);
        stream.run(() -> {
            var workflow = find(request.getId());
            // Inside clusterctl, a workflow runs only while a command follows it.
            runner.resume(request.getId());
            long cursor = request.getCursor();
            long sentNs = System.nanoTime();
            while (stream.awaitReady()) {
                var status = workflow.awaitChange(cursor, WATCH_POLL_MS);
                boolean due = System.nanoTime() - sentNs >= WATCH_REPEAT_NS;
                if (status.cursor() > cursor || status.state().ended() || due) {
                    sentNs = System.nanoTime();
                    stream.send(ProtoMapper.workflow(status));
                    cursor = status.cursor();
                }
                if (status.state().ended()) {
                    return;
                }
                stream.pause(WATCH_PAUSE_MS);
            }
        });
    }

    @Override
    public void cancel(CancelWorkflowRequest request, StreamObserver<Workflow> observer) {
        steer(request.getId(), "cancel", observer, () -> runner.cancel(request.getId()));
    }

    @Override
    public void limit(LimitWorkflowRequest request, StreamObserver<Workflow> observer) {
        steer(
                request.getId(),
                "limit of " + request.getSlotsPerSecondMax() + " slots a second",
                observer,
                () -> runner.limit(request.getId(), request.getSlotsPerSecondMax()));
    }

    @Override
    public void retry(RetryWorkflowRequest request, StreamObserver<Workflow> observer) {
        steer(
                request.getId(),
                "retry",
                observer,
                () -> new Retries(changes).retry(request.getId()));
    }

    @Override
    public void pause(PauseWorkflowRequest request, StreamObserver<Workflow> observer) {
        steer(request.getId(), "pause", observer, () -> runner.pause(request.getId(), true));
    }

    @Override
    public void resume(ResumeWorkflowRequest request, StreamObserver<Workflow> observer) {
        steer(request.getId(), "resume", observer, () -> runner.pause(request.getId(), false));
    }
}
