// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import java.util.Arrays;

/// Elements by distance, in a heap: either the nearest is on top, or the farthest.
///
/// An element and its distance are one long, whose order is that of the distance. The distances are estimates, so
/// [ElementDistances] decides between close ones.
///
/// Thread: one; it keeps its memory between uses.
final class DistanceHeap {
    private final ElementDistances distances;

    /// All ones if the farthest is on top: the items are inverted then.
    private final long turn;

    private long[] items = new long[256];
    private int size;

    DistanceHeap(ElementDistances distances, boolean farthestFirst) {
        this.distances = distances;
        this.turn = farthestFirst ? -1 : 0;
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
        rise(size++, turned(item));
    }

    private void rise(int from, long added) {
        int at = from;
        while (at > 0 && isAbove(added, items[(at - 1) / 2]) != 0) {
            items[at] = items[(at - 1) / 2];
            at = (at - 1) / 2;
        }
        items[at] = added;
    }

    /// Removes the item on top; there must be one.
    long remove() {
        long top = top();
        sink(items[--size]);
        return top;
    }

    /// Replaces the item on top; there must be one.
    void replaceTop(long item) {
        sink(turned(item));
    }

    /// The item usually belongs near the bottom, so it takes fewer comparisons to let it rise from there.
    private void sink(long moved) {
        int at = 0;
        for (int child = 1; child < size; at = child, child = 2 * at + 1) {
            if (child + 1 < size) {
                child += isAbove(items[child + 1], items[child]);
            }
            items[at] = items[child];
        }
        rise(at, moved);
    }

    /// {@return 1 if the left one of two stored items belongs nearer to the top, else 0}
    private int isAbove(long left, long right) {
        if (distances.itemsAreClose(turned(left), turned(right))) {
            return isLess(exact(left), exact(right));
        }
        return isLess(left, right);
    }

    private long exact(long stored) {
        return turned(distances.exactItem(turned(stored)));
    }

    /// Without a branch, which would be mispredicted half of the time: the sign of half the difference.
    private static int isLess(long left, long right) {
        return (int) ((((left ^ right) >> 1) - (~left & right)) >>> 63);
    }

    private long turned(long item) {
        return item ^ turn;
    }

    long heapBytes() {
        return (long) Long.BYTES * items.length;
    }
}
