// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.context;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.workflow.journal.BackoffLimits;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Progress;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.Preconditions;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// What a step works with: the nodes, the clock, the progress meter, and the signal to stop.
///
/// Thread: that of the workflow; other threads only open `cancelled`.
///
/// @param slotsPerSecondMax the limit of the moves as it is now, 0 for none
/// @param paused whether an operator has paused the workflow
/// @param step the one that runs; null between steps
/// @param lost the members that earlier steps have declared lost, and that are no longer asked
public record StepContext(
        NodeClient client,
        KnownNodes known,
        WorkflowStore store,
        Pacer pacer,
        RetryPolicy retry,
        BackoffLimits backoff,
        ProgressMeter meter,
        CountDownLatch cancelled,
        IntSupplier slotsPerSecondMax,
        BooleanSupplier paused,
        @Nullable Step step,
        Set<NodeId> lost)
        implements Preconditions.Cluster {
    /// Something a step waits for.
    @FunctionalInterface
    public interface Condition {
        /// {@return null when it holds, else what is missing}
        @Nullable String missing() throws NodeException, Failure.StepFailed;
    }

    /// {@return the context in which [#await] checks the [Preconditions] of this step}
    public StepContext of(Step next, Set<NodeId> declaredLost) {
        return new StepContext(
                client,
                known,
                store,
                pacer,
                retry,
                backoff,
                meter,
                cancelled,
                slotsPerSecondMax,
                paused,
                next,
                declaredLost);
    }

    @Override
    public ClusterSnapshot snapshot() throws NodeException {
        return known.snapshotWithout(lost);
    }

    @Override
    public int replicasMin(ClusterNode node) throws NodeException {
        if (node.address() == null) {
            return 0;
        }
        List<String> command = List.of("CONFIG", "GET", RollingRestart.REPLICAS_MIN);
        return RollingRestart.replicasMin(
                client.pipeline(node.address(), 0, List.of(command))
                        .getFirst()
                        .fields()
                        .getOrDefault(RollingRestart.REPLICAS_MIN, new Reply.Nil())
                        .string());
    }

    public boolean isCancelled() {
        return cancelled.getCount() == 0;
    }

    /// Throws [Failure.StepCancelled] when the workflow was cancelled.
    public void stopIfCancelled() throws Failure.StepCancelled {
        if (isCancelled()) {
            throw new Failure.StepCancelled();
        }
    }

    /// Waits for as long as the workflow is paused, and throws if it is cancelled. Call it only where no slot is open.
    public void awaitResumed() throws Failure.StepCancelled, InterruptedException {
        if (paused.getAsBoolean()) {
            meter.stalled(Progress.PAUSED);
            while (paused.getAsBoolean()) {
                pause(retry.poll());
            }
            meter.stalled("");
        }
        stopIfCancelled();
    }

    public void pause(Duration duration) throws InterruptedException {
        pacer.pause(duration, cancelled);
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
        }
    }

    /// Checks `condition` until it holds. Errors of nodes count as "not yet" if they can pass.
    ///
    /// A condition may act on the nodes, so it runs only right after the preconditions of the step were found to hold.
    public void await(String what, Condition condition)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        await(what, retry.deadline(), condition);
    }

    /// Same, for something that may take this long.
    public void await(String what, Duration deadline, Condition condition)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        await(what, deadline, () -> false, condition);
    }

    /// Same, but the time starts again whenever `advanced` reports progress.
    public void await(String what, Duration deadline, BooleanSupplier advanced, Condition condition)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        long deadlineNs = pacer.nowNs() + deadline.toNanos();
        long safeNs = pacer.nowNs();
        while (true) {
            stopIfCancelled();
            String obstacle = null;
            String missing;
            try {
                obstacle = obstacle();
                missing = obstacle != null ? obstacle : condition.missing();
            } catch (NodeException e) {
                if (!e.isTransient()) {
                    throw new Failure.StepFailed(
                            e.reason().name(),
                            what + ": " + e.text(),
                            "nothing was changed by this step",
                            clusterctl("check"));
                }
                missing = e.text();
            }
            if (missing == null) {
                return;
            }
            long nowNs = pacer.nowNs();
            if (advanced.getAsBoolean()) {
                deadlineNs = nowNs + deadline.toNanos();
            }
            boolean late = nowNs - deadlineNs >= 0;
            if (obstacle == null) {
                safeNs = nowNs;
            } else if (step instanceof Step.DeclareLost && meter.isAtFirstStep()) {
                // If it waited, the node's next restart would count as its loss.
                throw new Failure.StepFailed(
                        "NOT_SAFE",
                        "the recovery has ended, because " + obstacle,
                        "no slot has changed its owner",
                        clusterctl("check"));
            } else if (late || nowNs - safeNs >= retry.deadline().toNanos()) {
                throw new Failure.StepFailed(
                        "NOT_SAFE",
                        "cannot " + what + " now: " + obstacle,
                        "the steps before it are done, and no later one has begun",
                        Advice.of(
                                clusterctl("check"),
                                ", then the same command again (or ",
                                clusterctl("workflow retry WORKFLOW"),
                                ")"));
            }
            if (late) {
                throw new Failure.StepFailed(
                        "TIMEOUT",
                        what + ": not within " + deadline.toSeconds() + " s: " + missing,
                        "the steps before it are done",
                        Advice.of(
                                clusterctl("workflow retry WORKFLOW"),
                                " (after ",
                                clusterctl("check"),
                                ")"));
            }
            meter.stalled(missing);
            pause(retry.poll());
        }
    }

    /// The caller acts on a request to restart a node at any later time, so the request stands only while the preconditions hold.
    private @Nullable String obstacle() throws NodeException {
        boolean safe = false;
        try {
            String obstacle = step == null ? null : Preconditions.obstacle(step, this);
            safe = obstacle == null;
            return obstacle;
        } finally {
            if (!safe) {
                meter.toRestart(null);
            }
        }
    }
}
