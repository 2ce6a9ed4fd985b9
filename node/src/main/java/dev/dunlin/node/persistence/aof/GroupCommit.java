// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

/// Decides how long a sync waits for more writes that it can include (`appendfsync always`).
///
/// Without waiting, the clients split into two halves that take turns: while the writes of one half are being synced, those of
/// the other half arrive, and each sync serves only half of the clients. What one sync included, plus what arrived meanwhile, is
/// about what all clients write at once. A sync waits for that much, but never longer than it takes itself.
///
/// Writes that do not wait for each other's replies never add up to that much. So after a wait in vain, the next syncs wait only
/// for a fraction of their time.
///
/// Thread: the writer's. No clock: the caller passes in the times.
final class GroupCommit {
    private static final long PATIENCE_NS_MAX = 2_000_000;
    private static final int SHORT_WAIT_PART = 4;
    private static final int SHORT_WAITS = 8;

    private long expectedBytes;
    private long syncNs;
    private int shortWaitsLeft;

    /// {@return how long to wait at most after the first write, in nanoseconds}
    long patienceNs() {
        return Math.min(PATIENCE_NS_MAX, shortWaitsLeft > 0 ? syncNs / SHORT_WAIT_PART : syncNs);
    }

    /// {@return whether more writes are likely to arrive soon, after these bytes}
    boolean isWorthWaiting(long bytes) {
        // Values differ in size, so most of the expected bytes are enough.
        return bytes < expectedBytes - (expectedBytes >> 3);
    }

    /// Records a sync.
    ///
    /// @param bytes how many bytes it included
    /// @param meanwhileBytes how many bytes arrived while it was running
    /// @param tookNs how long it took
    void synced(long bytes, long meanwhileBytes, long tookNs) {
        if (shortWaitsLeft > 0) {
            shortWaitsLeft--;
        } else if (isWorthWaiting(bytes)) {
            shortWaitsLeft = SHORT_WAITS;
        }
        long together = bytes + meanwhileBytes;
        expectedBytes = Math.max(together, expectedBytes - (expectedBytes >> 3));
        syncNs = syncNs == 0 ? tookNs : (7 * syncNs + tookNs) / 8;
    }
}
