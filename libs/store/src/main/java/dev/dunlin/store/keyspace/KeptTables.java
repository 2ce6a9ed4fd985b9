// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.HashIndex;
import java.util.HashMap;
import java.util.Map;

/// Measures tables that were dropped, but that a running snapshot still needs. Their memory becomes free when the snapshot no
/// longer needs them; evicting more keys would not free it.
///
/// Sizes are estimated from a sample of the elements.
///
/// Thread: owned by the node's loop.
final class KeptTables {
    private static final int SAMPLES = 64;

    private final HashIndex index;
    private final Map<Integer, Long> bytesByRoot = new HashMap<>();
    private long bytes;

    KeptTables(HashIndex index) {
        this.index = index;
    }

    long bytes() {
        return bytes;
    }

    void add(int root) {
        long of = measure(root);
        bytes += of - put(root, of);
    }

    private long put(int root, long of) {
        Long before = bytesByRoot.put(root, of);
        return before == null ? 0 : before;
    }

    /// Forgets a table because it is about to be freed. It need not have been added.
    void remove(int root) {
        Long of = bytesByRoot.isEmpty() ? null : bytesByRoot.remove(root);
        bytes -= of == null ? 0 : of;
    }

    private long measure(int root) {
        Allocator allocator = index.allocator();
        long[] sampled = {0, 0};
        long cursor = 0;
        do {
            cursor =
                    index.scan(
                            root,
                            cursor,
                            element -> {
                                sampled[0]++;
                                sampled[1] += allocator.capacity(element);
                            });
        } while (cursor != 0 && sampled[0] < SAMPLES);
        long mean = sampled[0] == 0 ? 0 : sampled[1] / sampled[0];
        // Half as much again for overflow buckets, which only a walk through the table would count.
        return index.tableBytes(root) * 3 / 2 + mean * index.size(root);
    }
}
