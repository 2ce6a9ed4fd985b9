// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.NextStep;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.command.view.WorkflowView;
import dev.dunlin.cli.output.ProgressBar;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.GetWorkflowRequest;
import dev.dunlin.controlplane.v1.WatchWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.controlplane.v1.WorkflowState;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.HashSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Follows a workflow to its end, through restarts of the control plane.
public final class WorkflowWatcher {
    /// How long a control plane may be unreachable before the watcher gives up.
    private static final long AWAY_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long AWAY_POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Terminal terminal;
    private final Connection connection;

    public WorkflowWatcher(Terminal terminal, Connection connection) {
        this.terminal = terminal;
        this.connection = connection;
    }

    /// {@return the workflow as it ended}
    ///
    /// Throws [CliException] when `timeoutSeconds` (0 for none) pass first.
    public Workflow watch(Workflow started, int timeoutSeconds) {
        return watch(started, timeoutSeconds, _ -> {});
    }

    /// Same, and calls `restarter` once for each step that asks for the restart of a node.
    Workflow watch(Workflow started, int timeoutSeconds, Consumer<Workflow> restarter) {
        var restartedSteps = new HashSet<Integer>();
        var hook = detachedNote(started);
        Runtime.getRuntime().addShutdownHook(hook);
        var bar = new ProgressBar(terminal);
        long deadlineNs =
                timeoutSeconds > 0
                        ? System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds)
                        : Long.MAX_VALUE;
        try {
            var seen = new SeenProgress();
            Workflow last = seen.with(started);
            long awaySinceNs = 0;
            while (!WorkflowView.ended(last)) {
                try {
                    var changes = stub(deadlineNs).watch(request(last));
                    while (changes.hasNext()) {
                        last = seen.with(changes.next());
                        awaySinceNs = 0;
                        bar.show(last);
                        if (!last.getProgress().getRestartAddress().isEmpty()
                                && !restartedSteps.contains(last.getProgress().getStepsDone())
                                && stillAsks(last, deadlineNs)) {
                            restartedSteps.add(last.getProgress().getStepsDone());
                            bar.done();
                            restarter.accept(last);
                        }
                    }
                } catch (StatusRuntimeException e) {
                    long nowNs = System.nanoTime();
                    if (nowNs >= deadlineNs) {
                        throw timedOut(last);
                    }
                    awaySinceNs = awaySinceNs == 0 ? nowNs : awaySinceNs;
                    boolean away = e.getStatus().getCode() == Status.Code.UNAVAILABLE;
                    if (!away || nowNs - awaySinceNs > AWAY_NS) {
                        throw connection.refused(e);
                    }
                    LockSupport.parkNanos(AWAY_POLL_NS);
                }
            }
            return last;
        } finally {
            bar.done();
            removeHook(hook);
        }
    }

    /// Messages queue up while a node is being restarted, and a request is withdrawn when the restart is no longer safe.
    private boolean stillAsks(Workflow seen, long deadlineNs) {
        Workflow now =
                stub(deadlineNs).get(GetWorkflowRequest.newBuilder().setId(seen.getId()).build());
        return now.getState() == WorkflowState.WORKFLOW_STATE_RUNNING
                && now.getProgress()
                        .getRestartAddress()
                        .equals(seen.getProgress().getRestartAddress());
    }

    private static WatchWorkflowRequest request(Workflow last) {
        return WatchWorkflowRequest.newBuilder().setId(last.getId()).setCursor(0).build();
    }

    private WorkflowServiceGrpc.WorkflowServiceBlockingStub stub(long deadlineNs) {
        var stub = WorkflowServiceGrpc.newBlockingStub(connection.channel());
        return deadlineNs == Long.MAX_VALUE
                ? stub
                : stub.withDeadlineAfter(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /// A hook that tells the user, after Ctrl-C, what happens to the work: it goes on, unless it
    /// runs in this process.
    private Thread detachedNote(Workflow workflow) {
        String id = workflow.getId();
        Advice note =
                workflow.getKind().equals("RESTART")
                        ? Advice.of(
                                "interrupted; the workflow waits for the same ",
                                clusterctl("restart").asTyped(),
                                " again (to stop it: ",
                                clusterctl("workflow cancel", id),
                                ")")
                        : connection.isInProcess()
                                ? Advice.of(
                                        "interrupted; the workflow has stopped. To continue it: ",
                                        clusterctl("workflow resume", id),
                                        " (or ",
                                        clusterctl("workflow cancel", id),
                                        ")")
                                : Advice.of(
                                        "interrupted; the workflow continues: ",
                                        clusterctl("workflow watch", id),
                                        " (to stop it: ",
                                        clusterctl("workflow cancel", id),
                                        ")");
        return new Thread(() -> terminal.note(Advice.of("\n", note)), "detached-note");
    }

    private static void removeHook(Thread hook) {
        try {
            boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down already, and the note is being printed.
        }
    }

    private CliException timedOut(Workflow workflow) {
        return new CliException(
                ExitCode.TIMED_OUT,
                "workflow " + workflow.getId() + " has not ended in time",
                connection.isInProcess()
                        ? "it has stopped with this command"
                        : "it is " + Words.state(workflow.getState()) + " and continues",
                connection.isInProcess() && !workflow.getKind().equals("RESTART")
                        ? clusterctl("workflow resume", workflow.getId())
                        : clusterctl("workflow watch", workflow.getId()));
    }

    /// Throws [CliException] unless the workflow succeeded.
    public static void requireSuccess(Workflow workflow) {
        if (workflow.getState() == WorkflowState.WORKFLOW_STATE_CANCELLED) {
            throw new CliException(
                    ExitCode.CANCELLED,
                    "workflow " + workflow.getId() + " was cancelled",
                    "what was moved stays moved; no slot is open",
                    Advice.of(
                            clusterctl("workflow retry", workflow.getId()),
                            workflow.getProgress().getSlotsDone() == 0
                                    ? ""
                                    : Advice.of(
                                            " (or, to move the slots back: ",
                                            clusterctl("undo", workflow.getId()),
                                            ")")));
        }
        if (workflow.getState() == WorkflowState.WORKFLOW_STATE_FAILED) {
            var error = workflow.getError();
            throw new CliException(
                    ExitCode.FAILED,
                    "workflow "
                            + workflow.getId()
                            + " failed: "
                            + error.getText()
                            + " ("
                            + error.getCode()
                            + ")",
                    error.getStateNow(),
                    NextStep.of(error, CliException.NEXT_INDENT));
        }
    }
}
