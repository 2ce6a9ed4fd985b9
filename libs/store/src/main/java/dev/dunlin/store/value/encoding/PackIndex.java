// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.KeyHash;
import java.util.Arrays;

/// Searches one [Pack] or [Listpack], and remembers enough that a command walks through it only once.
///
/// A walk is slow, because each step waits for the length of the element before. So it notes the place of every element that it
/// passes. Later searches compare the elements at those places, the last one first, and walk on only if they must. Once that has taken as long
/// as hashing them would, they go into a hash table. The hash needs no seed, because collisions cost no more than the walk would.
///
/// Elements may be appended to the blob, or overwritten with others of the same size unless they are searched for. After any other change call
/// [#changedAt], and for another blob [#reset].
///
/// Thread: belongs to one thread.
public final class PackIndex {
    /// How many inputs of a command should get an index at most, which bounds the heap that they take.
    public static final int INPUTS_MAX = 16;

    /// Larger blobs, which need unusual settings, get no tables on the Java heap.
    private static final int ELEMENTS_MAX = 1 << 14;

    /// Hashing an element takes as long as comparing this many.
    private static final int HASH_COST = 8;

    private static final int CHAINS_MIN = 64;
    private static final int NO_PROBE = -1;
    private static final int[] NO_TABLE = {};

    /// By element. Invariant: the first `passed + 1` are valid, and the last of these may be the end.
    private int[] places = {PackFrame.HEADER_BYTES};

    private int passed;

    /// The first element of each chain, and the next one by element. Both are the element's index plus 1, so that 0 is none.
    private int[] chains = NO_TABLE;

    private int[] links = NO_TABLE;
    private int chainMask;

    /// The chains have the members before this element.
    private int hashed;

    /// How many members were compared without the hash table.
    private long compared;

    private int found;

    public void reset() {
        passed = 0;
        hashed = 0;
        compared = 0;
    }

    /// Forgets what comes after a place at which elements were inserted, removed or resized.
    public void changedAt(int place) {
        if (places[passed] > place) {
            int at = Arrays.binarySearch(places, 0, passed, place);
            reset();
            passed = Math.max(0, at);
        }
    }

    /// Compares the first of every `group` elements of a pack.
    ///
    /// @param group the same in all searches
    /// @return the one that is `wanted`, or [PackFrame#NOT_FOUND]
    public int findInPack(long pack, ListpackElement wanted, int group) {
        return find(pack, wanted, group, false);
    }

    /// Same as [#findInPack], for the pairs of a listpack.
    public int findInListpack(long listpack, ListpackElement wanted) {
        return find(listpack, wanted, 2, true);
    }

    /// {@return the index of the element that the last search has found}
    public int found() {
        return found;
    }

    /// {@return the place after `index` elements, which must exist}
    public int placeInPack(long pack, int index) {
        return index <= passed ? places[index] : walkTo(pack, index, false);
    }

    /// Same as [#placeInPack].
    public int placeInListpack(long listpack, int index) {
        return index <= passed ? places[index] : walkTo(listpack, index, true);
    }

    /// Same as [#placeInListpack] for an element that exists, but walks from the end if that is nearer. Such a walk notes nothing.
    public int existing(long listpack, int index) {
        int behind = Listpack.count(listpack) - index;
        return index - passed > behind
                ? Listpack.at(listpack, -behind)
                : placeInListpack(listpack, index);
    }

    private int walkTo(long blob, int index, boolean backlens) {
        if (!makeRoom(blob)) {
            return (int) (PackFrame.skip(blob + PackFrame.HEADER_BYTES, index, backlens) - blob);
        }
        while (true) {
            int place = walk(blob, index, Long.MAX_VALUE, 0, 0, NO_PROBE, backlens ? 1 : 0);
            if (passed == index) {
                return place;
            }
            step(blob, backlens);
        }
    }

    private int find(long blob, ListpackElement wanted, int group, boolean backlens) {
        if (!makeRoom(blob)) {
            return findUnnoted(blob, wanted, group, backlens);
        }
        int last = PackFrame.end(blob) - wanted.encodedBytes();
        if (passed > 0) {
            found = findPassed(blob, wanted, group, last);
            if (found != PackFrame.NOT_FOUND) {
                return places[found];
            }
        }
        while (places[passed] <= last) {
            int place =
                    walk(
                            blob,
                            places.length,
                            blob + last,
                            wanted.probeOffset(),
                            wanted.probeMask(),
                            wanted.probe(),
                            backlens ? 1 : 0);
            if (place > last) {
                break;
            }
            found = passed;
            step(blob, backlens);
            if (found % group == 0 && PackFrame.matches(blob, place, wanted)) {
                return place;
            }
        }
        return PackFrame.NOT_FOUND;
    }

    private int findUnnoted(long blob, ListpackElement wanted, int group, boolean backlens) {
        found = 0;
        for (int at = PackFrame.HEADER_BYTES; !PackFrame.isEnd(blob, at); found += group) {
            if (PackFrame.matches(blob, at, wanted)) {
                return at;
            }
            at = (int) (PackFrame.skip(blob + at, group, backlens) - blob);
        }
        return PackFrame.NOT_FOUND;
    }

    /// {@return whether there is room for the places of all elements}
    private boolean makeRoom(long blob) {
        int elements = PackFrame.statedCount(blob);
        if (elements >= places.length && elements < ELEMENTS_MAX) {
            places = Arrays.copyOf(places, 2 * Integer.highestOneBit(elements));
        }
        return elements < places.length;
    }

    /// Passes elements up to the one with the index `until`, the first after the address `last`, or the first that has the probe.
    ///
    /// It also stops at a long string. So the loop calls nothing, and its variables stay in registers.
    ///
    /// @param backlen 1 in a listpack, 0 in a pack
    /// @return the place where it has stopped
    private int walk(
            long blob, int until, long last, long probeOffset, int mask, int probe, long backlen) {
        int[] noted = places;
        int index = passed;
        long at = blob + noted[index];
        long lead = Memory.getByte(at) & 0xffL;
        while (index != until
                && at <= last
                && (Memory.getShort(at + probeOffset) & mask) != probe) {
            if ((lead & 0xc0) == 0x80) {
                at = at + backlen + lead - 0x7f;
            } else if (lead == 0xf4) {
                at += backlen + 9;
            } else if (lead < 0xe0) {
                at += backlen + 1 + (lead >> 7);
            } else if (lead > 0xf0) {
                at += backlen + lead - 0xee;
            } else {
                break;
            }
            // Loaded here and not at the top, because a step then takes a third less time.
            lead = Memory.getByte(at) & 0xffL;
            noted[++index] = (int) (at - blob);
        }
        passed = index;
        return (int) (at - blob);
    }

    private void step(long blob, boolean backlens) {
        int place = places[passed];
        places[++passed] = place + PackFrame.stepBytes(blob + place, backlens);
    }

    /// {@return the index of the element, or [PackFrame#NOT_FOUND]}
    ///
    /// @param last the last place that has room for it
    private int findPassed(long blob, ListpackElement wanted, int group, int last) {
        if ((compared - CHAINS_MIN) * group >= (long) HASH_COST * (passed - hashed)
                && (wanted.isInteger() || wanted.address() != 0)) {
            if (hashed < passed) {
                hashPassed(blob, group);
            }
            return findHashed(blob, wanted);
        }
        int first = passed - 1 - (passed - 1) % group;
        int index = first;
        while (index >= 0 && places[index] > last) {
            index -= group;
        }
        long probed = blob + wanted.probeOffset();
        for (; ; index -= group) {
            index = probeBack(probed, index, group, wanted.probeMask(), wanted.probe());
            if (index < 0 || PackFrame.matches(blob, places[index], wanted)) {
                compared += (first - index) / group;
                return Math.max(index, PackFrame.NOT_FOUND);
            }
        }
    }

    private int probeBack(long probed, int from, int group, int mask, int probe) {
        int[] noted = places;
        int index = from;
        while (index >= 0 && (Memory.getShort(probed + noted[index]) & mask) != probe) {
            index -= group;
        }
        return index;
    }

    private int findHashed(long blob, ListpackElement wanted) {
        int hash =
                wanted.isInteger()
                        ? hash(wanted.integer())
                        : hash(wanted.address(), wanted.textBytes());
        int link = chains[hash & chainMask];
        while (link != 0 && !PackFrame.matches(blob, places[link - 1], wanted)) {
            link = links[link - 1];
        }
        return link - 1;
    }

    private void hashPassed(long blob, int group) {
        if (hashed == 0 || passed > group * chainMask || passed > links.length) {
            int count =
                    Math.max(
                            CHAINS_MIN,
                            4 * Integer.highestOneBit(PackFrame.statedCount(blob) / group));
            chains = chains.length < count ? new int[count] : chains;
            links = links.length < places.length ? new int[places.length] : links;
            Arrays.fill(chains, 0, count, 0);
            chainMask = count - 1;
            hashed = 0;
        }
        for (; hashed < passed; hashed += group) {
            int at = places[hashed];
            int hash =
                    PackFrame.isInteger(blob, at)
                            ? hash(PackFrame.integer(blob, at))
                            : hash(
                                    PackFrame.stringAddress(blob, at),
                                    PackFrame.stringBytes(blob, at));
            links[hashed] = chains[hash & chainMask];
            chains[hash & chainMask] = hashed + 1;
        }
    }

    private static int hash(long integer) {
        return (int) ((integer * 0x9e37_79b9_7f4a_7c15L) >>> 47);
    }

    private static int hash(long text, int bytes) {
        return (int) KeyHash.hash(text, bytes, 0);
    }
}
