// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.store.offheap.KeyHash;
import java.util.Arrays;

/// Finds members in one [Pack] or [Listpack] without walking through it, for a command that looks for many.
///
/// It is a hash table of offsets, which is filled only after the first few searches. Members may be appended to the blob between
/// searches; after any other change, or for another blob, call [#reset]. The hash needs no seed, because collisions cost no more
/// than the walk would.
///
/// Thread: belongs to one thread.
public final class PackIndex {
    /// How many inputs of a command should get an index at most, which bounds the heap that they take.
    public static final int INPUTS_MAX = 16;

    /// Filling the table takes as long as this many searches without it.
    private static final int UNINDEXED_SEARCHES = 4;

    private static final int SLOTS_MIN = 512;

    /// Larger blobs, which need unusual settings, get no table on the Java heap.
    private static final int ELEMENTS_MAX = 1 << 14;

    private static final int[] NO_SLOTS = {};

    /// Offsets of members; 0 is a free slot.
    private int[] slots = NO_SLOTS;

    private int searches;

    /// The table has the members before this offset; 0 while it is not in use.
    private int indexedTo;

    public void reset() {
        searches = 0;
        indexedTo = 0;
    }

    /// Same as [Pack#find] for groups of one.
    public int findMember(long pack, ListpackElement wanted) {
        return find(pack, wanted, 1, false);
    }

    /// Same as [Listpack#findField].
    public int findField(long listpack, ListpackElement wanted) {
        return find(listpack, wanted, 2, true);
    }

    private int find(long blob, ListpackElement wanted, int group, boolean backlens) {
        int elements = PackFrame.statedCount(blob);
        if (searches < UNINDEXED_SEARCHES
                || elements > ELEMENTS_MAX
                || !(wanted.isInteger() || wanted.address() != 0)) {
            searches++;
            return (int) PackFrame.locate(blob, wanted, group, backlens);
        }
        if (indexedTo != PackFrame.end(blob)) {
            addNewMembers(blob, backlens ? elements / 2 : elements, group, backlens);
        }
        long hash =
                wanted.isInteger()
                        ? hash(wanted.integer())
                        : KeyHash.hash(wanted.address(), wanted.textBytes(), 0);
        for (int slot = slotOf(hash); slots[slot] != 0; slot = slotOf(slot + 1L)) {
            if (PackFrame.matches(blob, slots[slot], wanted)) {
                return slots[slot];
            }
        }
        return PackFrame.NOT_FOUND;
    }

    private void addNewMembers(long blob, int members, int group, boolean backlens) {
        if (indexedTo == 0 || 2 * members > slots.length) {
            int length = Math.max(SLOTS_MIN, 4 * Integer.highestOneBit(members));
            if (slots.length == length) {
                Arrays.fill(slots, 0);
            } else {
                slots = new int[length];
            }
            indexedTo = PackFrame.first(blob);
        }
        int at = indexedTo;
        for (;
                !PackFrame.isEnd(blob, at);
                at = (int) (PackFrame.skip(blob + at, group, backlens) - blob)) {
            long hash =
                    PackFrame.isInteger(blob, at)
                            ? hash(PackFrame.integer(blob, at))
                            : KeyHash.hash(
                                    PackFrame.stringAddress(blob, at),
                                    PackFrame.stringBytes(blob, at),
                                    0);
            int slot = slotOf(hash);
            while (slots[slot] != 0) {
                slot = slotOf(slot + 1L);
            }
            slots[slot] = at;
        }
        indexedTo = at;
    }

    private static long hash(long integer) {
        return (integer * 0x9e37_79b9_7f4a_7c15L) >>> 48;
    }

    private int slotOf(long hash) {
        return (int) hash & (slots.length - 1);
    }
}
