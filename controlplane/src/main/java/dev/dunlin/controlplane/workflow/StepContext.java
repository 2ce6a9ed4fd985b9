// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import java.time.Duration;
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
record StepContext(
        NodeClient client,
        KnownNodes known,
        WorkflowStore store,
        Pacer pacer,
        RetryPolicy retry,
        BackoffLimits backoff,
        ProgressMeter meter,
        CountDownLatch cancelled,
        IntSupplier slotsPerSecondMax,
        BooleanSupplier paused) {
    /// Something a step waits for.
    @FunctionalInterface
    interface Condition {
        /// {@return null when it holds, else what is missing}
        @Nullable String missing() throws NodeException, Failure.StepFailed;
    }

    ClusterSnapshot snapshot() throws NodeException {
        return known.snapshot();
    }

    boolean isCancelled() {
        return cancelled.getCount() == 0;
    }

    /// Throws [Failure.StepCancelled] when the workflow was cancelled.
    void stopIfCancelled() throws Failure.StepCancelled {
        if (isCancelled()) {
            throw new Failure.StepCancelled();
        }
    }

    /// Waits for as long as the workflow is paused, and throws if it is cancelled. Call it only where no slot is open.
    void awaitResumed() throws Failure.StepCancelled, InterruptedException {
        if (paused.getAsBoolean()) {
            meter.stalled("paused");
            while (paused.getAsBoolean()) {
                pause(retry.poll());
            }
            meter.stalled("");
        }
        stopIfCancelled();
    }

    void pause(Duration duration) throws InterruptedException {
        pacer.pause(duration, cancelled);
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
        }
    }

    /// Checks `condition` until it holds. Errors of nodes count as "not yet" if they can pass.
    void await(String what, Condition condition)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        await(what, retry.deadline(), condition);
    }

    /// Same, for something that may take this long.
    void await(String what, Duration deadline, Condition condition)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        long deadlineNs = pacer.nowNs() + deadline.toNanos();
        while (true) {
            stopIfCancelled();
            String missing;
            try {
                missing = condition.missing();
            } catch (NodeException e) {
                if (!e.isTransient()) {
                    throw new Failure.StepFailed(
                            e.reason().name(),
                            what + ": " + e.text(),
                            "nothing was changed by this step",
                            "clusterctl check");
                }
                missing = e.text();
            }
            if (missing == null) {
                return;
            }
            if (pacer.nowNs() - deadlineNs >= 0) {
                throw new Failure.StepFailed(
                        "TIMEOUT",
                        what + ": not within " + deadline.toSeconds() + " s: " + missing,
                        "the steps before it are done",
                        "clusterctl workflow retry WORKFLOW (after clusterctl check)");
            }
            meter.stalled(missing);
            pause(retry.poll());
        }
    }
}
