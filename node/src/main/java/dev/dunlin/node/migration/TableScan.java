// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.offheap.Entry;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;

/// Scans a table into slices. An element that is in the table all the time is written at least once.
///
/// A slice can end within a bucket, because the ten or so elements of a bucket may exceed the target's limit of a request. The next slice
/// scans that bucket again, and skips the elements that were sent. They are known by the hashes of their names, because a name may be
/// long, and an element may move.
///
/// Thread: owned by the node's loop.
final class TableScan {
    /// Visits one bucket of the table, and returns the cursor of the next, as SCAN does.
    @FunctionalInterface
    interface Buckets {
        long scan(long cursor, IntConsumer visitor);
    }

    private final CommandContext context;

    /// Of the bucket at the cursor. Elements with the same hash always go into the same slice.
    private final Set<Long> sentHashes = new HashSet<>();

    private int[] bucket = {};
    private int count;
    private long cursor;
    private boolean complete;

    TableScan(CommandContext context) {
        this.context = context;
    }

    /// {@return whether the scan is complete}
    ///
    /// @param writer adds an element to the slice
    boolean fill(Slice slice, Buckets table, IntConsumer writer) {
        IntConsumer collector = this::collect;
        while (!complete && !slice.isFull()) {
            count = 0;
            long next = table.scan(cursor, collector);
            if (writeBucket(slice, writer)) {
                sentHashes.clear();
                cursor = next;
                complete = next == 0;
            }
        }
        return complete;
    }

    private void collect(int element) {
        if (sentHashes.isEmpty() || !sentHashes.contains(hash(element))) {
            if (count == bucket.length) {
                bucket = Arrays.copyOf(bucket, 2 * count + 16);
            }
            bucket[count++] = element;
        }
    }

    /// {@return whether the slice had room for all of it}
    private boolean writeBucket(Slice slice, IntConsumer writer) {
        int written = 0;
        while (written < count && !slice.isFull()) {
            writer.accept(bucket[written++]);
        }
        if (written == count) {
            return true;
        }
        for (int i = 0; i < count; i++) {
            long hash = hash(bucket[i]);
            if (i < written) {
                sentHashes.add(hash);
            } else if (sentHashes.contains(hash)) {
                writer.accept(bucket[i]);
            }
        }
        return false;
    }

    private long hash(int element) {
        long entry = context.entry(element);
        return context.keyspace().index().hash(Entry.key(entry), Entry.keyBytes(entry));
    }
}
