// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.RefList;
import dev.dunlin.store.offheap.ScoreTree;

/// Puts the elements of a sorted set in order, by a merge sort outside the Java heap.
///
/// ```
/// item   | u64 key of the score | u32 element |
/// ```
///
/// The items contain the scores, so the elements themselves are read only where scores are equal.
///
/// Thread: the allocator's.
final class ScoreSort {
    private static final int ITEM_BYTES = Long.BYTES + Integer.BYTES;

    private final Allocator allocator;

    ScoreSort(Allocator allocator) {
        this.allocator = allocator;
    }

    /// {@return how much memory [#sort] takes while it runs}
    static long workBytes(int elements) {
        return 2L * ITEM_BYTES * elements;
    }

    /// @param elements at least one
    void sort(RefList elements) {
        int count = elements.size();
        int block = allocator.allocate(workBytes(count));
        long sorted = allocator.address(block);
        long spare = sorted + (long) ITEM_BYTES * count;
        for (int i = 0; i < count; i++) {
            int element = elements.get(i);
            long item = sorted + (long) ITEM_BYTES * i;
            long bits = Memory.getLong(Entry.value(allocator.address(element)));
            Memory.putLong(item, ScoreTree.key(Double.longBitsToDouble(bits)));
            Memory.putInt(item + Long.BYTES, element);
        }
        Memory.copy(sorted, spare, spare - sorted);
        sort(spare, sorted, count);
        for (int i = 0; i < count; i++) {
            elements.set(i, Memory.getInt(sorted + (long) ITEM_BYTES * i + Long.BYTES));
        }
        allocator.free(block);
    }

    /// Sorts into `target`. Both ranges contain the same items when this is called.
    private void sort(long source, long target, int count) {
        int half = count / 2;
        long halfBytes = (long) ITEM_BYTES * half;
        if (half > 1) {
            sort(target, source, half);
        }
        if (count - half > 1) {
            sort(target + halfBytes, source + halfBytes, count - half);
        }
        merge(source, source + halfBytes, source + (long) ITEM_BYTES * count, target);
    }

    private void merge(long start, long middle, long end, long target) {
        long left = start;
        long right = middle;
        long to = target;
        if (start < middle && beforeMask(middle, middle - ITEM_BYTES) != 0) {
            for (; left < middle && right < end; to += ITEM_BYTES) {
                // Masks instead of a branch, which would be mispredicted every other time.
                long takesRight = beforeMask(right, left);
                long item = left + ((right - left) & takesRight);
                Memory.putLong(to, Memory.getLong(item));
                Memory.putInt(to + Long.BYTES, Memory.getInt(item + Long.BYTES));
                right += ITEM_BYTES & takesRight;
                left += ITEM_BYTES & ~takesRight;
            }
        }
        Memory.copy(left, to, middle - left);
        Memory.copy(right, to + (middle - left), end - right);
    }

    /// {@return -1 if an item comes before another one, otherwise 0}
    private long beforeMask(long item, long other) {
        long key = Memory.getLong(item);
        long otherKey = Memory.getLong(other);
        if (key == otherKey) {
            return compareMembers(
                            Memory.getInt(item + Long.BYTES), Memory.getInt(other + Long.BYTES))
                    >> 31;
        }
        return OrderedTree.belowMask(key, otherKey);
    }

    int compareMembers(int element, int other) {
        long entry = allocator.address(element);
        long otherEntry = allocator.address(other);
        return Memory.compare(
                Entry.key(entry),
                Entry.keyBytes(entry),
                Entry.key(otherEntry),
                Entry.keyBytes(otherEntry));
    }
}
