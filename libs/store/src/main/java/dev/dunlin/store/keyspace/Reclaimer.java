// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.RefList;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/// Frees large structures in slices, so that dropping a million entries never holds up the loop.
///
/// Nothing else refers to what is queued here: the table of a dropped slot or database, or a large collection's own table.
///
/// Thread: owned by the node's loop, which calls `reclaim` until nothing is left.
final class Reclaimer {
    /// Each waiting structure takes up to 300 bytes of the Java heap. The limit leaves room for the tables of all slots.
    private static final int QUEUED_MAX = 32 * 1024;

    /// How far memory may grow while garbage waits.
    private static final long GROWTH_BYTES_MAX = 16 << 20;

    private static final int SLICE_ENTRIES = 1024;
    private static final int AT_ONCE_ENTRIES = 256;

    /// A table; `freeEntry` frees one of its entries with everything that belongs to it.
    private record Table(HashIndex index, int root, IntConsumer freeEntry) implements Garbage {
        @Override
        public boolean free(int entriesMax) {
            if (!index.drain(root, entriesMax, freeEntry)) {
                return false;
            }
            index.destroy(root);
            return true;
        }

        @Override
        public long pendingEntries() {
            return index.size(root);
        }
    }

    private final HashIndex index;
    private final ArrayDeque<Garbage> queue = new ArrayDeque<>();

    /// What freeing the first of `queue` has added, such as the streams of a dropped database. It is freed first, so that it does not pile up.
    private final ArrayDeque<Garbage> parts = new ArrayDeque<>();

    private boolean freeing;
    private long freed;

    /// The least memory that [#keepUp] has seen in use since garbage began to wait.
    private long lowestBytes = Long.MAX_VALUE;

    Reclaimer(HashIndex index) {
        this.index = index;
    }

    /// Takes over a table; `freeEntry` frees one of its entries with everything that belongs to it.
    void add(int root, IntConsumer freeEntry) {
        if (root != Allocator.NULL) {
            add(new Table(index, root, freeEntry));
        }
    }

    void add(RefList list) {
        add(_ -> {
            list.clear();
            return true;
        });
    }

    void add(Garbage garbage) {
        (freeing ? parts : queue).add(garbage);
    }

    /// Frees a tree: a small one at once, a larger one in slices.
    ///
    /// @param root or [Allocator#NULL]
    void freeTree(OrderedTree trees, int root, IntConsumer freePayload) {
        if (root == Allocator.NULL) {
            return;
        }
        Garbage tree =
                entriesMax -> {
                    if (!trees.drain(root, entriesMax, freePayload)) {
                        return false;
                    }
                    trees.destroy(root);
                    return true;
                };
        if (!tree.free(AT_ONCE_ENTRIES)) {
            add(tree);
        }
    }

    boolean isEmpty() {
        return queue.isEmpty() && parts.isEmpty();
    }

    /// Frees the oldest structures at once while too many wait.
    void limit() {
        while (queue.size() > QUEUED_MAX) {
            boolean _ = reclaim(SLICE_ENTRIES);
        }
    }

    /// Frees as much as memory has grown since garbage began to wait, less a margin. So the work is in proportion to what commands have
    /// allocated, and one large deletion is still freed in the background.
    void keepUp(Allocator allocator) {
        if (isEmpty()) {
            lowestBytes = Long.MAX_VALUE;
            return;
        }
        lowestBytes = Math.min(lowestBytes, allocator.usedBytes());
        while (!isEmpty() && allocator.usedBytes() - lowestBytes > GROWTH_BYTES_MAX) {
            boolean _ = reclaim(AT_ONCE_ENTRIES);
        }
    }

    /// {@return how many entries are waiting to be freed; what they contain is not counted}
    long pendingEntries() {
        return Stream.concat(queue.stream(), parts.stream())
                .mapToLong(Garbage::pendingEntries)
                .sum();
    }

    /// {@return how many of the queued structures have been freed}
    long freed() {
        return freed;
    }

    void resetFreed() {
        freed = 0;
    }

    /// Frees about `entriesMax` entries.
    ///
    /// @return whether everything is freed
    boolean reclaim(int entriesMax) {
        ArrayDeque<Garbage> from = parts.isEmpty() ? queue : parts;
        Garbage garbage = from.peek();
        freeing = true;
        try {
            if (garbage != null && garbage.free(entriesMax)) {
                from.removeFirst();
                freed++;
            }
        } finally {
            freeing = false;
        }
        return isEmpty();
    }
}
