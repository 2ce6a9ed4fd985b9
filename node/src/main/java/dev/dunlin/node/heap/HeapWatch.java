// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.heap;

import dev.dunlin.base.HeapBudget;

/// The backstop for memory that is not accounted for: finds out whether the heap is close to full,
/// without collecting garbage each time.
///
/// Thread: owned by the node's loop.
public final class HeapWatch {
    private static final long COLLECT_FROM_BYTES = HeapBudget.maxBytes() / 5 * 4;

    /// More than counted memory can reach; see [HeapBudget#usableBytes].
    private static final long OVERFULL_BYTES = HeapBudget.maxBytes() / 10 * 7;

    /// Garbage that must have been made before the next collection.
    private static final long GARBAGE_BYTES_MIN = HeapBudget.maxBytes() / 32;

    private long collectFromBytes = COLLECT_FROM_BYTES;

    /// {@return whether too much of the heap is in use even after a collection} Takes about 100 ns unless the heap is nearly full.
    public boolean isOverfull() {
        long usedBytes = HeapBudget.usedBytes();
        if (usedBytes <= COLLECT_FROM_BYTES) {
            collectFromBytes = COLLECT_FROM_BYTES;
        }
        if (usedBytes <= collectFromBytes) {
            return false;
        }
        HeapBudget.collectGarbage();
        long liveBytes = HeapBudget.usedBytes();
        collectFromBytes = Math.max(COLLECT_FROM_BYTES, liveBytes + GARBAGE_BYTES_MIN);
        return liveBytes > OVERFULL_BYTES;
    }
}
