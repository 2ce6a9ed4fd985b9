// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import dev.dunlin.controlplane.workflow.plan.Plan;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// A plan that is being run, or was run, and its state.
///
/// ```
/// RUNNING    -> SUCCEEDED | FAILED | CANCELLING
/// CANCELLING -> CANCELLED | FAILED | SUCCEEDED   (the last if it was done before it noticed)
/// FAILED     -> RUNNING                          (retry)
/// CANCELLED  -> RUNNING                          (retry)
/// ```
///
/// Thread: its own virtual thread runs it; any thread may read its status, wait for a change, or
/// ask it to stop.
public final class Workflow {
    /// The state of a workflow.
    public enum State {
        RUNNING,
        CANCELLING,
        SUCCEEDED,
        FAILED,
        CANCELLED;

        /// {@return whether it has ended; only a retry can start it again}
        public boolean ended() {
            return this != RUNNING && this != CANCELLING;
        }

        boolean mayBecome(State next) {
            Set<State> allowed =
                    switch (this) {
                        case RUNNING -> EnumSet.of(SUCCEEDED, FAILED, CANCELLING);
                        case CANCELLING -> EnumSet.of(CANCELLED, FAILED, SUCCEEDED);
                        case FAILED, CANCELLED -> EnumSet.of(RUNNING);
                        case SUCCEEDED -> EnumSet.noneOf(State.class);
                    };
            return allowed.contains(next);
        }
    }

    /// Everything about a workflow at one moment.
    ///
    /// @param endedMs 0 while it runs
    /// @param failure null unless it failed
    /// @param slotsPerSecondMax slots move no faster than this; 0 is no limit
    /// @param paused whether it is RUNNING and waits to be resumed
    /// @param cursor rises with every change
    public record Status(
            String id,
            Plan plan,
            State state,
            Order order,
            long createdMs,
            long endedMs,
            int stepsDone,
            Progress progress,
            @Nullable Failure failure,
            int slotsPerSecondMax,
            boolean paused,
            long cursor) {
        public String requestId() {
            return order.requestId();
        }

        public String reason() {
            return order.reason();
        }
    }

    private Status status;
    private CountDownLatch cancelled = new CountDownLatch(1);

    public Workflow(String id, Plan plan, Order order, long createdMs) {
        status =
                new Status(
                        id,
                        plan,
                        State.RUNNING,
                        order,
                        createdMs,
                        0,
                        0,
                        Progress.idle(plan, 0, Moved.NOTHING),
                        null,
                        order.slotsPerSecondMax(),
                        false,
                        1);
    }

    /// {@return the status now}
    public synchronized Status status() {
        return status;
    }

    /// Waits until the cursor is beyond `cursor`, or `millis` have passed.
    ///
    /// {@return the status then}
    public synchronized Status awaitChange(long cursor, long millis) throws InterruptedException {
        long deadlineNs = System.nanoTime() + millis * 1_000_000;
        while (status.cursor <= cursor) {
            long leftMs = (deadlineNs - System.nanoTime()) / 1_000_000;
            if (leftMs <= 0) {
                break;
            }
            wait(leftMs);
        }
        return status;
    }

    /// {@return the latch that opens when the workflow is to stop}
    public synchronized CountDownLatch cancelled() {
        return cancelled;
    }

    public synchronized void moveTo(State next, @Nullable Failure failure, long nowMs) {
        if (!status.state.mayBecome(next)) {
            throw new IllegalStateException(
                    "workflow " + status.id + " cannot go from " + status.state + " to " + next);
        }
        if (next == State.CANCELLING) {
            cancelled.countDown();
        } else if (next == State.RUNNING) {
            cancelled = new CountDownLatch(1);
        }
        set(next, next.ended() ? nowMs : 0, status.stepsDone, status.progress, failure);
    }

    public synchronized void stepDone(int stepsDone) {
        set(status.state, status.endedMs, stepsDone, status.progress, status.failure);
    }

    public synchronized void limit(int slotsPerSecondMax) {
        throttle(slotsPerSecondMax, status.paused);
    }

    public synchronized void pause(boolean paused) {
        throttle(status.slotsPerSecondMax, paused);
    }

    private void throttle(int slotsPerSecondMax, boolean paused) {
        status =
                new Status(
                        status.id,
                        status.plan,
                        status.state,
                        status.order,
                        status.createdMs,
                        status.endedMs,
                        status.stepsDone,
                        status.progress,
                        status.failure,
                        slotsPerSecondMax,
                        paused,
                        status.cursor + 1);
        notifyAll();
    }

    public synchronized void progress(Progress progress) {
        set(status.state, status.endedMs, status.stepsDone, progress, status.failure);
    }

    private void set(
            State state,
            long endedMs,
            int stepsDone,
            Progress progress,
            @Nullable Failure failure) {
        status =
                new Status(
                        status.id,
                        status.plan,
                        state,
                        status.order,
                        status.createdMs,
                        endedMs,
                        stepsDone,
                        progress,
                        failure,
                        status.slotsPerSecondMax,
                        status.paused && state == State.RUNNING,
                        status.cursor + 1);
        notifyAll();
    }
}
