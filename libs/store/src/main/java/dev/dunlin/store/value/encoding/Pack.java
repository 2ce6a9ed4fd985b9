// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ListpackElements;
import java.util.function.IntPredicate;

/// A [Listpack] without back lengths, for values that are only read from their start: small hashes and sets. That halves what a short
/// element costs beyond its text (ADR 7).
///
/// ```
/// | u32 bytes | u16 count | element | element ... | ff |
/// ```
///
/// As with a listpack, the caller makes room before each change.
///
/// Thread: the one that owns the memory.
public final class Pack extends PackFrame {
    /// The largest size of a pack. Its listpack can be twice as long.
    public static final long BYTES_MAX = Listpack.BYTES_MAX / 2;

    private Pack() {}

    /// {@return the element after the one at `at`, or the end when there is none}
    public static int next(long pack, int at) {
        return at + stepBytes(pack + at, false);
    }

    /// {@return the place after `count` elements, which must exist}
    public static int skip(long pack, int from, int count) {
        return (int) (skip(pack + from, count, false) - pack);
    }

    public static int count(long pack) {
        int count = statedCount(pack);
        if (count == COUNT_UNKNOWN) {
            count = 0;
            for (int at = HEADER_BYTES; !isEnd(pack, at); at = next(pack, at)) {
                count++;
            }
        }
        return count;
    }

    /// {@return the length of the longest element's text}
    public static int longestText(long pack) {
        return longestText(pack, 1, false);
    }

    public static long bytesAfterAppend(long pack, ListpackElement element) {
        return (long) bytes(pack) + element.encodedBytes();
    }

    public static void append(long pack, ListpackElement element) {
        endAt(pack, element.encodeTo(pack + end(pack)), 1);
    }

    public static long bytesAfterReplace(long pack, int at, ListpackElement element) {
        return bytesAfterAppend(pack, element) - (next(pack, at) - at);
    }

    public static void replace(long pack, int at, ListpackElement element) {
        splice(pack, at, next(pack, at) - at, element.encodedBytes());
        element.encodeTo(pack + at);
    }

    /// Removes `count` elements, which must exist.
    public static void delete(long pack, int at, int count) {
        splice(pack, at, skip(pack, at, count) - at, 0);
        addToCount(pack, -count);
    }

    /// Removes the elements that `kept` does not accept.
    ///
    /// @param kept called once for each element, in their order, while the element is still where it was
    public static void retain(long pack, IntPredicate kept) {
        long to = pack + HEADER_BYTES;
        int removed = 0;
        int at = HEADER_BYTES;
        while (!isEnd(pack, at)) {
            int next = next(pack, at);
            if (kept.test(at)) {
                to = ListpackEncoding.copy(pack + at, to);
            } else {
                removed++;
            }
            at = next;
        }
        endAt(pack, to, 0);
        addToCount(pack, -removed);
    }

    /// Writes a copy with `element` added after each `group` elements.
    public static void weave(long pack, int group, ListpackElement element, long target) {
        writeEmpty(target);
        int at = HEADER_BYTES;
        while (!isEnd(pack, at)) {
            int bytes = skip(pack, at, group) - at;
            long to = target + end(target);
            Memory.copy(pack + at, to, bytes);
            endAt(target, element.encodeTo(to + bytes), group + 1);
            at += bytes;
        }
    }

    /// Turns a checked listpack into a pack, in the same place.
    public static void fromListpack(long blob) {
        long to = blob + HEADER_BYTES;
        int at = HEADER_BYTES;
        while (!isEnd(blob, at)) {
            int next = Listpack.next(blob, at);
            to = ListpackEncoding.copy(blob + at, to);
            at = next;
        }
        endAt(blob, to, 0);
    }

    /// {@return the size of a listpack with the same elements}
    public static int listpackBytes(long pack) {
        int bytes = bytes(pack);
        for (int at = HEADER_BYTES; !isEnd(pack, at); at = next(pack, at)) {
            bytes += ListpackElements.backlenBytes(next(pack, at) - at);
        }
        return bytes;
    }

    /// Makes the [#listpackBytes] bytes at `target` a listpack with the same elements.
    public static void toListpack(long pack, long target) {
        writeEmpty(target);
        int count = count(pack);
        endAt(
                target,
                ListpackEncoding.copyWithBacklens(
                        pack + HEADER_BYTES, count, target + HEADER_BYTES),
                count);
    }
}
