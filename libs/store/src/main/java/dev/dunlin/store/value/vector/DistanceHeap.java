// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import java.util.Arrays;

/// Elements by distance, in a heap: either the nearest is on top, or the farthest.
///
/// An element and its distance are one long, whose order is that of the distance.
///
/// Thread: one; it keeps its memory between uses.
final class DistanceHeap {
    private final boolean farthestFirst;
    private long[] items = new long[256];
    private int size;

    DistanceHeap(boolean farthestFirst) {
        this.farthestFirst = farthestFirst;
    }

    static long item(float distance, int ref) {
        return (long) sortable(Float.floatToIntBits(distance)) << 32 | (ref & 0xFFFF_FFFFL);
    }

    static float distance(long item) {
        return Float.intBitsToFloat(sortable((int) (item >> 32)));
    }

    static int ref(long item) {
        return (int) item;
    }

    /// The bits of negative floats sort the wrong way round. Doing this twice changes nothing.
    private static int sortable(int bits) {
        return bits ^ (bits >> 31 & Integer.MAX_VALUE);
    }

    void clear() {
        size = 0;
    }

    int size() {
        return size;
    }

    /// {@return the item on top; there must be one}
    long top() {
        return turned(items[0]);
    }

    void add(long item) {
        if (size == items.length) {
            items = Arrays.copyOf(items, size * 2);
        }
        long added = turned(item);
        int at = size++;
        while (at > 0 && items[(at - 1) / 2] > added) {
            items[at] = items[(at - 1) / 2];
            at = (at - 1) / 2;
        }
        items[at] = added;
    }

    /// Removes the item on top; there must be one.
    long remove() {
        long top = items[0];
        long last = items[--size];
        int at = 0;
        while (2 * at + 1 < size) {
            int child = 2 * at + 1;
            if (child + 1 < size && items[child + 1] < items[child]) {
                child++;
            }
            if (items[child] >= last) {
                break;
            }
            items[at] = items[child];
            at = child;
        }
        items[at] = last;
        return turned(top);
    }

    /// Adds an item, and removes the one on top if there are more than `most` then.
    void addWithin(long item, int most) {
        if (size < most) {
            add(item);
        } else if (turned(item) > items[0]) {
            remove();
            add(item);
        }
    }

    private long turned(long item) {
        return farthestFirst ? ~item : item;
    }

    long heapBytes() {
        return (long) Long.BYTES * items.length;
    }
}
