// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import java.util.Arrays;
import java.util.function.IntBinaryOperator;

/// A stable sort of items that have 64-bit keys, of which only a part of the result may be wanted.
///
/// The leading bits of a key and the number of its item make one long, so the JDK's sort of longs does nearly all the work. Only items
/// whose leading bits are equal are compared themselves.
final class KeyedSort {
    /// The lowest items are picked first if they are at most this part of all.
    private static final int PICKED_PART = 8;

    private KeyedSort() {}

    /// {@return the numbers of the items that take the places `from` to `to`, exclusive}
    ///
    /// @param keys by item; an item with a lower key comes first
    /// @param ties compares items with equal keys
    static int[] sort(long[] keys, IntBinaryOperator ties, int from, int to) {
        int[] window = new int[to - from];
        if (from == to) {
            return window;
        }
        int itemBits = Integer.SIZE - Integer.numberOfLeadingZeros(keys.length);
        long itemMask = (1L << itemBits) - 1;
        long[] packed = pack(keys, itemBits);
        int count =
                to <= keys.length / PICKED_PART ? pickLowest(packed, to, itemMask) : keys.length;
        Arrays.sort(packed, 0, count);
        for (int start = 0, end; start < to; start = end) {
            long last = packed[start] | itemMask;
            end = start + 1;
            while (end < count && packed[end] <= last) {
                end++;
            }
            if (end - start > 1 && end > from) {
                sortRun(packed, start, end, itemMask, keys, ties);
            }
        }
        for (int i = from; i < to; i++) {
            window[i - from] = (int) (packed[i] & itemMask);
        }
        return window;
    }

    private static long[] pack(long[] keys, int itemBits) {
        long lowest = Long.MAX_VALUE;
        long highest = Long.MIN_VALUE;
        for (long key : keys) {
            lowest = Math.min(lowest, key);
            highest = Math.max(highest, key);
        }
        int droppedBits = Math.max(0, itemBits + 1 - Long.numberOfLeadingZeros(highest - lowest));
        long[] packed = new long[keys.length];
        for (int i = 0; i < keys.length; i++) {
            packed[i] = (keys[i] - lowest) >>> droppedBits << itemBits | i;
        }
        return packed;
    }

    /// Moves at least the `wanted` lowest items to the front, and all that have the same leading bits as one of them.
    ///
    /// @return how many these are
    private static int pickLowest(long[] packed, int wanted, long itemMask) {
        long[] lowest = new long[2 * wanted];
        long bound = Long.MAX_VALUE;
        int count = 0;
        for (long item : packed) {
            if (item < bound) {
                lowest[count++] = item;
                if (count == lowest.length) {
                    Arrays.sort(lowest);
                    count = wanted;
                    bound = lowest[wanted - 1];
                }
            }
        }
        count = 0;
        for (long item : packed) {
            if (item <= (bound | itemMask)) {
                packed[count++] = item;
            }
        }
        return count;
    }

    /// Leaves only the numbers of the items in this part of `packed`.
    private static void sortRun(
            long[] packed, int start, int end, long itemMask, long[] keys, IntBinaryOperator ties) {
        Integer[] items = new Integer[end - start];
        for (int i = start; i < end; i++) {
            items[i - start] = (int) (packed[i] & itemMask);
        }
        Arrays.sort(
                items,
                (a, b) ->
                        keys[a] != keys[b]
                                ? Long.compare(keys[a], keys[b])
                                : ties.applyAsInt(a, b));
        for (int i = start; i < end; i++) {
            packed[i] = items[i - start];
        }
    }
}
