// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import java.util.BitSet;

/// Decides which parts of a region get pages of 2 MiB. With these, a lookup in a large data set seldom waits for the page tables. Redis avoids
/// them because a forked child would copy them; here nothing forks.
///
/// A part gets a huge page when its first bytes are taken, because the rest will follow. It loses the right as soon as any of it is given back,
/// or the kernel would fill the hole again.
///
/// Thread: owned by its [PageAllocator].
final class HugePages {
    private static final int BYTES = 2 << 20;

    /// A small data set gains nothing, and should stay small.
    private static final long FROM_BYTES = 16 << 20;

    /// Tells the system.
    @FunctionalInterface
    interface Advice {
        void give(long address, long bytes, boolean huge);
    }

    private final Advice advice;
    private final long first;
    private final int parts;
    private final BitSet huge = new BitSet();

    HugePages(long address, long bytes, Advice advice) {
        this.advice = advice;
        this.first = Math.ceilDiv(address + FROM_BYTES, BYTES) * BYTES;
        this.parts = (int) Math.max(0, (address + bytes - first) / BYTES);
    }

    /// Called before a range is used.
    ///
    /// @param freeTo end of the free memory from which it was taken
    void taken(long from, long to, long freeTo) {
        advise(partFrom(from), Math.min(partFrom(to), partOf(freeTo)), true);
    }

    /// Called before a range is given back.
    void released(long from, long to) {
        advise(partOf(from), partFrom(to), false);
    }

    private void advise(int from, int to, boolean wanted) {
        int other = wanted ? huge.nextClearBit(from) : huge.nextSetBit(from);
        if (other >= 0 && other < to) {
            huge.set(other, to, wanted);
            advice.give(first + (long) other * BYTES, (long) (to - other) * BYTES, wanted);
        }
    }

    private int partOf(long address) {
        return Math.clamp(Math.floorDiv(address - first, BYTES), 0, parts);
    }

    /// {@return the first part that begins at or after an address}
    private int partFrom(long address) {
        return partOf(address + BYTES - 1);
    }
}
