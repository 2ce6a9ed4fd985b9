// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

/// Decides when the disk of a lossless primary counts as stuck.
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
    private boolean stuck;

    DiskWatch() {}

    boolean isStuck() {
        return stuck;
    }

    void reset() {
        waitingSinceMs = NEVER;
        stuck = false;
    }

    /// @param holdsUpCommit whether this node has not acknowledged its whole log
    void observe(State state, boolean holdsUpCommit, long syncedOffset, long lagMs, long nowMs) {
        if (state == State.WORKING && !holdsUpCommit) {
            reset();
            return;
        }
        if (waitingSinceMs == NEVER || syncedOffset != lastSyncedOffset) {
            waitingSinceMs = nowMs;
            lastSyncedOffset = syncedOffset;
        }
        stuck = nowMs - waitingSinceMs >= (state == State.FAILING ? 1 : HANG_FACTOR) * lagMs;
    }
}
