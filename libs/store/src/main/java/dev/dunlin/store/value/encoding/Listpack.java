// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ListpackElements;

/// A listpack in native memory: a sequence of strings and integers in one block, byte for byte as Redis has it.
///
/// ```
/// 0           4             6                                                bytes - 1
/// | u32 bytes | u16 count   | element | back length | element | back length ... | ff |
/// ```
///
/// Nothing here allocates, neither native memory nor objects. To make a change, ask how many bytes it will need
/// (`bytesAfter...`), give the blob that much room wherever its owner keeps it, then apply it. A blob from outside must have
/// passed the checks of `ListpackElements` before anything here touches it; bounds are not checked again.
///
/// Thread: the one that owns the memory.
public final class Listpack extends PackFrame {
    /// The largest size of a listpack, as in Redis. Callers ask for the size of a change beforehand, and keep the blob below
    /// this.
    public static final long BYTES_MAX = 1L << 30;

    private Listpack() {}

    /// {@return how many elements there are; walks the blob when there are 65535 or more}
    public static int count(long listpack) {
        int stated = statedCount(listpack);
        if (stated != COUNT_UNKNOWN) {
            return stated;
        }
        int count = 0;
        for (int entry = first(listpack); !isEnd(listpack, entry); entry = next(listpack, entry)) {
            count++;
        }
        return count;
    }

    /// {@return the element after `entry`, or the end when there is none}
    public static int next(long listpack, int entry) {
        return entry + entryBytes(listpack + entry);
    }

    /// {@return the place after `count` elements, which must exist}
    public static int skipExisting(long listpack, int entry, int count) {
        return (int) (skip(listpack + entry, count, true) - listpack);
    }

    /// {@return the element with this index, which must exist; it is found from the nearer end}
    public static int existing(long listpack, int index) {
        int count = count(listpack);
        return index <= count / 2
                ? skipExisting(listpack, HEADER_BYTES, index)
                : at(listpack, (long) index - count);
    }

    /// {@return the element before `entry`, or [#NOT_FOUND] when `entry` is the first; `entry` may be the end}
    public static int previous(long listpack, int entry) {
        if (entry == HEADER_BYTES) {
            return NOT_FOUND;
        }
        int last = Memory.getByte(listpack + entry - 1);
        if (last >= 0) {
            return entry - 1 - last;
        }
        long encoded = ListpackEncoding.readBacklen(listpack + entry - 1);
        return (int) (entry - encoded - ListpackElements.backlenBytes(encoded));
    }

    /// {@return the element at `index`, counted from the end when negative (-1 is the last), or [#NOT_FOUND]}
    public static int at(long listpack, long index) {
        if (index >= 0) {
            int entry = first(listpack);
            for (long i = 0; !isEnd(listpack, entry); i++) {
                if (i == index) {
                    return entry;
                }
                entry = next(listpack, entry);
            }
            return NOT_FOUND;
        }
        int entry = end(listpack);
        for (long i = 0; i > index && entry != NOT_FOUND; i--) {
            entry = previous(listpack, entry);
        }
        return entry;
    }

    /// Skips elements that cannot be `wanted`, from the one at `entry` on. It may stop at any element, and always does at the last.
    ///
    /// @param forward false to go towards the first element
    /// @return the element where it has stopped in the lower half, and how many it has skipped in the upper half
    public static long skipOthers(
            long listpack, int entry, ListpackElement wanted, boolean forward, long skippedMax) {
        int mask = wanted.probeMask();
        int probe = wanted.probe();
        long offset = wanted.probeOffset();
        long end = listpack + end(listpack);
        long last = end - wanted.encodedBytes();
        long at = listpack + entry;
        long skipped = 0;
        // The lead byte, or the last byte of the back length before it.
        long length = Memory.getByte(forward ? at : at - 1) & 0xffL;
        for (;
                skipped < skippedMax
                        && at <= last
                        && (Memory.getShort(at + offset) & mask) != probe;
                skipped++) {
            long following;
            if (forward) {
                following = (length & 0xc0) == 0x80 ? at + length - 0x7e : at + entryBytes(at);
                if (following == end) {
                    break;
                }
                length = Memory.getByte(following) & 0xffL;
            } else {
                if (at == listpack + HEADER_BYTES || length >= 0x80) {
                    break;
                }
                following = at - length - 1;
                length = Memory.getByte(following - 1) & 0xffL;
            }
            at = following;
        }
        return skipped << Integer.SIZE | (at - listpack);
    }

    /// {@return the length of the longest text among the fields of (field, value) pairs}
    public static int longestField(long listpack) {
        return longestText(listpack, 2, true);
    }

    /// {@return the size of the blob with one more element, wherever it goes; do not make the change if this is above
    /// [#BYTES_MAX]}
    public static long bytesAfterInsert(long listpack, ListpackElement element) {
        return (long) bytes(listpack) + element.entryBytes();
    }

    /// {@return the size of the blob with the element at `entry` replaced; do not make the change if this is above [#BYTES_MAX]}
    public static long bytesAfterReplace(long listpack, int entry, ListpackElement element) {
        return (long) bytes(listpack) - entryBytes(listpack + entry) + element.entryBytes();
    }

    /// {@return the size of the blob without `count` elements from `entry` on; those past the end do not count}
    public static int bytesAfterDelete(long listpack, int entry, int count) {
        return bytes(listpack) - (skip(listpack, entry, count) - entry);
    }

    /// Adds an element at the end. The blob must have room for [#bytesAfterInsert].
    public static void append(long listpack, ListpackElement element) {
        long end = listpack + end(listpack);
        element.writeTo(end);
        endAt(listpack, end + element.entryBytes(), 1);
    }

    /// Inserts an element before the one at `entry`, or at the end. The blob must have room for [#bytesAfterInsert].
    public static void insert(long listpack, int entry, ListpackElement element) {
        splice(listpack, entry, 0, element.entryBytes());
        element.writeTo(listpack + entry);
        addToCount(listpack, 1);
    }

    /// Same as [#insert] for two elements, with one move of those that follow.
    public static void insertPair(
            long listpack, int entry, ListpackElement first, ListpackElement second) {
        splice(listpack, entry, 0, first.entryBytes() + second.entryBytes());
        first.writeTo(listpack + entry);
        second.writeTo(listpack + entry + first.entryBytes());
        addToCount(listpack, 1);
        addToCount(listpack, 1);
    }

    /// Adds an element at the start, without moving the others: the blob begins [ListpackElement#entryBytes] earlier, and must have room there.
    public static void growAtStart(long listpack, ListpackElement element) {
        long start = moveHeader(listpack, -element.entryBytes(), 1);
        element.writeTo(start + HEADER_BYTES);
    }

    /// Removes the first `count` elements, which must exist, without moving the others.
    ///
    /// @return how many bytes later the blob begins
    public static int shrinkAtStart(long listpack, int count) {
        int bytes = skip(listpack, HEADER_BYTES, count) - HEADER_BYTES;
        moveHeader(listpack, bytes, -count);
        return bytes;
    }

    private static long moveHeader(long listpack, int distance, int countChange) {
        long start = listpack + distance;
        short count = Memory.getShort(listpack + COUNT_OFFSET);
        Memory.putInt(start, bytes(listpack) - distance);
        Memory.putShort(start + COUNT_OFFSET, count);
        addToCount(start, countChange);
        return start;
    }

    /// Replaces an element. The blob must have room for [#bytesAfterReplace].
    public static void replace(long listpack, int entry, ListpackElement element) {
        splice(listpack, entry, entryBytes(listpack + entry), element.entryBytes());
        element.writeTo(listpack + entry);
    }

    /// Removes up to `count` elements from `entry` on. The blob is then [#bytes] long, within the room it has.
    ///
    /// @return how many were removed
    public static int delete(long listpack, int entry, int count) {
        int deleted = 0;
        int to = entry;
        while (deleted < count && !isEnd(listpack, to)) {
            to = next(listpack, to);
            deleted++;
        }
        splice(listpack, entry, to - entry, 0);
        addToCount(listpack, -deleted);
        return deleted;
    }

    /// Adds all elements of another listpack at the end. The blob must have room for both.
    public static void appendAll(long listpack, long other) {
        appendRange(listpack, other, HEADER_BYTES, end(other), count(other));
    }

    /// Adds the `count` elements between two places of another listpack at the end. The blob must have room for them.
    public static void appendRange(long listpack, long other, int from, int to, int count) {
        long end = listpack + end(listpack);
        Memory.copy(other + from, end, to - from);
        endAt(listpack, end + to - from, count);
    }

    /// {@return the size of a listpack of the elements from `entry` on}
    public static int tailBytes(long listpack, int entry) {
        return HEADER_BYTES + bytes(listpack) - entry;
    }

    /// Makes the [#tailBytes] bytes at `target` a listpack of the elements from `entry` on.
    public static void copyTail(long listpack, int entry, long target) {
        int bytes = tailBytes(listpack, entry);
        Memory.copy(listpack + entry, target + HEADER_BYTES, bytes - HEADER_BYTES);
        Memory.putInt(target, bytes);
        Memory.putShort(target + COUNT_OFFSET, (short) COUNT_UNKNOWN);
        Memory.putShort(target + COUNT_OFFSET, (short) Math.min(count(target), COUNT_UNKNOWN));
    }

    private static int skip(long listpack, int entry, int count) {
        int to = entry;
        for (int i = 0; i < count && !isEnd(listpack, to); i++) {
            to = next(listpack, to);
        }
        return to;
    }

    private static int entryBytes(long entry) {
        return stepBytes(entry, true);
    }
}
