// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.heap;

import dev.dunlin.base.HeapBudget;

/// Gives heap back to the system after a peak. The JVM shrinks its heap only in a full collection, which a calm node never needs.
///
/// Thread: the loop of one node.
public final class HeapTrim {
    /// A heap of this size is not worth a pause.
    private static final long COMMITTED_BYTES_MIN = 64 << 20;

    /// The pause grows with what is kept, so a node that keeps more is left alone.
    private static final long KEPT_BYTES_MAX = 32 << 20;

    /// The peak is over when the heap has not grown for this long.
    private static final long CALM_MS = 10_000;

    private long committedBytes;
    private long changedAtMs;
    private long trimFromBytes = COMMITTED_BYTES_MIN;

    /// @param node the account of the node
    public void tick(long steadyMs, HeapAccount node) {
        long bytes = HeapBudget.committedBytes();
        if (bytes != committedBytes) {
            committedBytes = bytes;
            changedAtMs = steadyMs;
        } else if (bytes > trimFromBytes
                && node.bytes() <= KEPT_BYTES_MAX
                && steadyMs - changedAtMs >= CALM_MS) {
            HeapBudget.collectGarbage();
            trimFromBytes = Math.max(COMMITTED_BYTES_MIN, HeapBudget.committedBytes() * 3 / 2);
        }
    }
}
