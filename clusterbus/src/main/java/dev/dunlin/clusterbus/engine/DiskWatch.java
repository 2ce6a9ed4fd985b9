// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

/// Decides when the disk of a lossless node counts as stuck.
///
/// A disk that refuses writes gets as long as a silent member, about a quarter of the node timeout. A disk that only makes no progress may
/// be busy, so it gets about a node timeout, as a frozen primary does.
///
/// Thread: that of its [CommitTracker].
public final class DiskWatch {
    private static final int HANG_FACTOR = 4;
    private static final long NEVER = Long.MAX_VALUE;

    /// What the append-only file says about itself.
    public enum State {
        WORKING,
        /// So much waits for the disk that writes are held back.
        BACKLOGGED,
        FAILING
    }

    private long waitingSinceMs = NEVER;
    private long lastSyncedOffset;
    private long waitMs;
    private boolean failing;

    DiskWatch() {}

    boolean isStuck(long lagMs) {
        return waitMs >= (failing ? 1 : HANG_FACTOR) * lagMs;
    }

    /// {@return for how long something has waited for the disk without progress}
    long waitMs() {
        return waitMs;
    }

    /// {@return the same for other nodes} A disk that refuses writes is of no use to them from the start.
    long reportedWaitMs() {
        return failing ? Long.MAX_VALUE : waitMs;
    }

    void reset() {
        waitingSinceMs = NEVER;
        waitMs = 0;
        failing = false;
    }

    /// @param holdsUpCommit whether this node is a primary that has not acknowledged its whole log
    void observe(State state, boolean holdsUpCommit, long syncedOffset, long nowMs) {
        if (state == State.WORKING && !holdsUpCommit) {
            reset();
            return;
        }
        if (waitingSinceMs == NEVER || syncedOffset != lastSyncedOffset) {
            waitingSinceMs = nowMs;
            lastSyncedOffset = syncedOffset;
        }
        waitMs = nowMs - waitingSinceMs;
        failing = state == State.FAILING;
    }
}
