// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.store.offheap.Allocator;
import java.util.Arrays;

/// The elements that a search has seen, in a table with open addressing.
///
/// Thread: one; it keeps its memory between uses.
final class SeenElements {
    private static final int SLOTS_MIN = 1024;

    /// A larger table is not kept for short searches, each of which would have to clear it.
    private static final int SLOTS_KEPT = 1 << 15;

    private int[] slots = new int[SLOTS_MIN];
    private int size;

    void clear() {
        if (slots.length > SLOTS_KEPT && size < slots.length / 16) {
            slots = new int[SLOTS_KEPT];
        } else {
            Arrays.fill(slots, Allocator.NULL);
        }
        size = 0;
    }

    /// Adds the first `count` elements, and moves those that are new to the front.
    ///
    /// @param count at most 64
    /// @return how many are new
    int keepNew(int[] refs, int count) {
        while (size + count > slots.length / 4) {
            grow();
        }
        // Most have been seen. This loop finds them without a branch or a store, so the CPU works
        // on many at once.
        long elsewhere = 0;
        for (int i = 0; i < count; i++) {
            elsewhere |= (-Integer.toUnsignedLong(slots[home(refs[i])] ^ refs[i]) >>> 63) << i;
        }
        int kept = 0;
        for (; elsewhere != 0; elsewhere &= elsewhere - 1) {
            int ref = refs[Long.numberOfTrailingZeros(elsewhere)];
            int slot = slot(ref);
            if (slots[slot] != ref) {
                slots[slot] = ref;
                refs[kept++] = ref;
            }
        }
        size += kept;
        return kept;
    }

    private void grow() {
        int[] before = slots;
        slots = new int[before.length * 2];
        for (int old : before) {
            if (old != Allocator.NULL) {
                slots[slot(old)] = old;
            }
        }
    }

    /// {@return where an element is, or the free slot where it would be}
    private int slot(int ref) {
        int mask = slots.length - 1;
        int slot = home(ref);
        while (slots[slot] != ref && slots[slot] != Allocator.NULL) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    /// {@return the first slot to try}
    private int home(int ref) {
        return (int)
                ((ref * 0x9E37_79B9_7F4A_7C15L) >>> Long.numberOfLeadingZeros(slots.length - 1L));
    }

    long heapBytes() {
        return (long) Integer.BYTES * slots.length;
    }
}
