// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.clusterbus.engine.CommitTracker.Stall;

/// The phases of a primary that holds its term but cannot commit, for lack of copies or because its disk is stuck.
///
/// | Phase | From | What it means |
/// |---|---|---|
/// | stalled | the tick or view that finds the cause | Writes are refused. The node changes no data by itself. |
/// | settled | the next tick, while the log does not grow | Every reply that may show an uncommitted write is queued by now. So later replies and messages need not wait. |
/// | timed out | [StopLimit#limitMs] without a commit or a write | What still waits is given up. |
///
/// Pure. Thread: owned by the node's loop.
final class CommitStallRules {
    private static final long NO_OFFSET = -1;

    private Stall cause = Stall.NONE;
    private long offsetAtLastTick = NO_OFFSET;
    private long settledOffset = NO_OFFSET;
    private long lastCommitted;
    private long sinceMs;
    private boolean timedOut;

    Stall cause() {
        return cause;
    }

    boolean isStalled() {
        return cause != Stall.NONE;
    }

    boolean isSettled(long logOffset) {
        return logOffset == settledOffset;
    }

    boolean hasTimedOut(long logOffset) {
        return timedOut && isSettled(logOffset);
    }

    void cause(Stall next, long steadyMs) {
        if (next == Stall.NONE || cause == Stall.NONE) {
            offsetAtLastTick = NO_OFFSET;
            settledOffset = NO_OFFSET;
            sinceMs = steadyMs;
            timedOut = false;
        }
        cause = next;
    }

    /// Must not be called in the middle of a command.
    void tick(long logOffset, long committed, long nodeTimeoutMs, long steadyMs) {
        if (!isStalled()) {
            return;
        }
        settledOffset = logOffset == offsetAtLastTick ? logOffset : NO_OFFSET;
        offsetAtLastTick = logOffset;
        if (committed != lastCommitted || settledOffset == NO_OFFSET) {
            lastCommitted = committed;
            sinceMs = steadyMs;
        }
        timedOut = steadyMs - sinceMs >= StopLimit.limitMs(nodeTimeoutMs);
    }
}
