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
    /// @return how many are new
    int keepNew(int[] refs, int count) {
        while (size + count > slots.length / 4) {
            grow();
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int ref = refs[i];
            int slot = slot(ref);
            refs[kept] = ref;
            // 1 for a free slot. A branch would often be mispredicted.
            kept += Integer.numberOfLeadingZeros(slots[slot]) >>> 5;
            slots[slot] = ref;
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
        int slot = (int) ((ref * 0x9E37_79B9_7F4A_7C15L) >>> 32) & mask;
        // One test for both cases, for the same reason.
        while ((long) slots[slot] * (slots[slot] ^ ref) != 0) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    long heapBytes() {
        return (long) Integer.BYTES * slots.length;
    }
}
