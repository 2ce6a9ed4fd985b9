// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.rdb.ListpackElements;

/// The header and the end mark of a blob of elements, and how one element is read: all that does not depend on what lies between elements.
///
/// ```
/// 0           4             6              bytes - 1
/// | u32 bytes | u16 count   | elements ... | ff |
/// ```
///
/// A `count` of 65535 means that the elements have to be counted. Elements ([ListpackEncoding]) are identified by their offset
/// from the start of the blob, so that the offset stays valid when the whole blob moves. After a change, only the offsets before
/// it are still valid.
///
/// Every element has its shortest encoding, and a text that is an integer is stored as one. Searches rely on that, so a blob from
/// outside is stored as it is only after its reader has checked this.
///
/// Thread: the one that owns the memory.
public abstract sealed class PackFrame permits Listpack, Pack {
    /// Bytes of a blob without elements.
    public static final int EMPTY_BYTES = 7;

    /// What a search returns when there is no such element.
    public static final int NOT_FOUND = -1;

    static final int COUNT_OFFSET = 4;

    static final int HEADER_BYTES = 6;

    static final int COUNT_UNKNOWN = 0xffff;

    PackFrame() {}

    /// Makes the [#EMPTY_BYTES] bytes at `blob` an empty blob.
    public static void writeEmpty(long blob) {
        Memory.putInt(blob, EMPTY_BYTES);
        Memory.putShort(blob + COUNT_OFFSET, (short) 0);
        Memory.putByte(blob + HEADER_BYTES, (byte) ListpackEncoding.END);
    }

    /// {@return the size of the whole blob}
    public static int bytes(long blob) {
        return Memory.getInt(blob);
    }

    /// {@return the first element, or the end when there is none}
    public static int first(long blob) {
        return HEADER_BYTES;
    }

    /// {@return whether `entry` is the place after the last element}
    public static boolean isEnd(long blob, int entry) {
        return (Memory.getByte(blob + entry) & 0xff) == ListpackEncoding.END;
    }

    /// {@return the place after the last element}
    public static int end(long blob) {
        return bytes(blob) - 1;
    }

    /// {@return whether the element is stored as an integer; otherwise it is a string}
    public static boolean isInteger(long blob, int entry) {
        return !ListpackEncoding.isString(lead(blob + entry));
    }

    /// {@return the value of an element that is an integer}
    public static long integer(long blob, int entry) {
        return ListpackEncoding.integer(blob + entry, lead(blob + entry));
    }

    /// {@return the address of a string element's bytes}
    public static long stringAddress(long blob, int entry) {
        return blob + entry + ListpackEncoding.headerBytes(lead(blob + entry));
    }

    /// {@return the size of an element that is a string}
    public static int stringBytes(long blob, int entry) {
        int lead = lead(blob + entry);
        return lead < 0xc0
                ? lead - 0x80
                : (int) ListpackEncoding.encodedBytes(blob + entry, lead)
                        - ListpackEncoding.headerBytes(lead);
    }

    /// {@return whether the element has the same text as `wanted`}
    public static boolean matches(long blob, int entry, ListpackElement wanted) {
        return entryMatches(blob + entry, lead(blob + entry), wanted);
    }

    /// Updates the header after elements were written after the last one. The blob must have room for the end mark too.
    ///
    /// @param end the address after the last of them
    public static void endAt(long blob, long end, int elements) {
        Memory.putByte(end, (byte) ListpackEncoding.END);
        Memory.putInt(blob, (int) (end + 1 - blob));
        int stated = statedCount(blob);
        Memory.putShort(
                blob + COUNT_OFFSET, (short) Math.min(COUNT_UNKNOWN, (long) stated + elements));
    }

    /// Gives the `oldBytes` at `offset` a size of `newBytes`: moves what follows, and updates the header.
    static void splice(long blob, int offset, int oldBytes, int newBytes) {
        if (newBytes == oldBytes) {
            return;
        }
        int bytes = bytes(blob);
        long bytesAfter = (long) bytes - oldBytes + newBytes;
        if (bytesAfter > Listpack.BYTES_MAX) {
            throw Invariant.broken("a blob of " + bytesAfter + " bytes");
        }
        int tail = offset + oldBytes;
        Memory.copy(blob + tail, blob + offset + newBytes, bytes - tail);
        Memory.putInt(blob, (int) bytesAfter);
    }

    /// Changes add one element or remove any number, so that the count can reach "unknown" but never pass it. Once unknown, it
    /// stays unknown.
    static void addToCount(long blob, int change) {
        int stated = statedCount(blob);
        if (stated != COUNT_UNKNOWN) {
            Memory.putShort(blob + COUNT_OFFSET, (short) (stated + change));
        }
    }

    /// {@return the distance from an element to the next one}
    static int stepBytes(long entry, boolean backlens) {
        int lead = lead(entry);
        if ((lead & 0xc0) == 0x80) {
            return lead - (backlens ? 0x7e : 0x7f);
        }
        int encoded = (int) ListpackEncoding.encodedBytes(entry, lead);
        return backlens ? encoded + ListpackElements.backlenBytes(encoded) : encoded;
    }

    /// {@return the place after `count` elements, which must exist}
    static long skip(long entry, int count, boolean backlens) {
        long at = entry;
        long backlen = backlens ? 1 : 0;
        long lead = Memory.getByte(at) & 0xffL;
        // Not a counted loop, whose unrolling would cost more than the one or two steps that are
        // usual.
        for (long left = count; left != 0; left--) {
            at = (lead & 0xc0) == 0x80 ? at + backlen + lead - 0x7f : at + stepBytes(at, backlens);
            lead = Memory.getByte(at) & 0xffL;
        }
        return at;
    }

    /// {@return the length of the longest text among the first of every `group` elements}
    static int longestText(long blob, int group, boolean backlens) {
        int longest = 0;
        for (int at = HEADER_BYTES;
                !isEnd(blob, at);
                at = (int) (skip(blob + at, group, backlens) - blob)) {
            longest =
                    Math.max(
                            longest,
                            isInteger(blob, at)
                                    ? Decimal.length(integer(blob, at))
                                    : stringBytes(blob, at));
        }
        return longest;
    }

    static boolean entryMatches(long entry, int lead, ListpackElement wanted) {
        if ((lead & 0xc0) == 0x80) {
            return wanted.textEquals(entry + 1, lead & 0x3f);
        }
        if (ListpackEncoding.isString(lead)) {
            int header = ListpackEncoding.headerBytes(lead);
            return wanted.textEquals(
                    entry + header, (int) ListpackEncoding.encodedBytes(entry, lead) - header);
        }
        return wanted.isInteger() && ListpackEncoding.integer(entry, lead) == wanted.integer();
    }

    static int lead(long entry) {
        return Memory.getByte(entry) & 0xff;
    }

    static int statedCount(long blob) {
        return Memory.getShort(blob + COUNT_OFFSET) & 0xffff;
    }
}
