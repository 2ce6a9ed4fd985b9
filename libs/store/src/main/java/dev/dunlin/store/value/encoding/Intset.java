// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.memory.Memory;
import java.util.function.IntPredicate;

/// A set of integers in native memory: in ascending order, without duplicates, all of the same width, byte for byte as in Redis.
///
/// ```
/// 0                       4           8
/// | u32 bytes per element | u32 count | element ...          2, 4 or 8 bytes per element, signed
/// ```
///
/// The width is that of the widest integer that was ever added; it never shrinks. Nothing here allocates. To make a change, as
/// with a [Listpack], ask how many bytes it will need, give the blob that much room, then apply it.
///
/// Thread: the one that owns the memory.
public final class Intset {
    /// Bytes of an intset without elements.
    public static final int EMPTY_BYTES = 8;

    private static final int COUNT_OFFSET = 4;
    private static final int HEADER_BYTES = EMPTY_BYTES;
    private static final int NARROWEST = Short.BYTES;

    private Intset() {}

    /// Makes the [#EMPTY_BYTES] bytes at `intset` an empty intset.
    public static void writeEmpty(long intset) {
        Memory.putInt(intset, NARROWEST);
        Memory.putInt(intset + COUNT_OFFSET, 0);
    }

    public static int count(long intset) {
        return Memory.getInt(intset + COUNT_OFFSET);
    }

    /// {@return the size of the whole blob}
    public static int bytes(long intset) {
        return HEADER_BYTES + count(intset) * width(intset);
    }

    /// {@return bytes per element}
    public static int width(long intset) {
        return Memory.getInt(intset);
    }

    /// {@return the element at this position, 0 is the smallest}
    public static long at(long intset, int position) {
        return at(intset, width(intset), position);
    }

    /// {@return where an integer is, or the complement (`~`) of where it would be}
    public static int find(long intset, long value) {
        int width = width(intset);
        if (widthOf(value) > width) {
            return value < 0 ? ~0 : ~count(intset);
        }
        int count = count(intset);
        // Most integers are added in ascending order.
        if (count == 0 || value > at(intset, width, count - 1)) {
            return ~count;
        }
        // The steps do not depend on the comparisons, so there is no branch to mispredict.
        int low = 0;
        for (int left = count; left > 1; left -= left >>> 1) {
            int half = left >>> 1;
            low += half & lessMask(at(intset, width, low + half - 1), value);
        }
        return at(intset, width, low) == value ? low : ~low;
    }

    /// {@return -1 if `left` is less than `right`, otherwise 0}
    private static int lessMask(long left, long right) {
        long difference = left - right;
        // The second term corrects the sign after an overflow.
        return (int) ((difference ^ ((left ^ right) & (difference ^ left))) >> 63);
    }

    /// {@return the size of the blob with one more integer in it}
    public static long bytesAfterAdd(long intset, long value) {
        return HEADER_BYTES + (count(intset) + 1L) * Math.max(width(intset), widthOf(value));
    }

    /// Adds an integer that is not there yet. The blob must have room for [#bytesAfterAdd].
    ///
    /// @param position where it belongs: the complement of what [#find] returned
    public static void add(long intset, int position, long value) {
        int count = count(intset);
        int width = width(intset);
        int widened = Math.max(width, widthOf(value));
        if (widened > width) {
            widen(intset, count, width, widened, value < 0 ? 1 : 0);
        } else {
            long place = place(intset, width, position);
            Memory.copy(place, place + width, (long) (count - position) * width);
        }
        put(intset, widened, position, value);
        Memory.putInt(intset + COUNT_OFFSET, count + 1);
    }

    /// {@return the size of the union of two intsets if they have nothing in common}
    public static long unionBytesMax(long left, long right) {
        return HEADER_BYTES + ((long) count(left) + count(right)) * unionWidth(left, right);
    }

    /// Makes the bytes at `target`, of which there must be [#unionBytesMax], the union of two intsets.
    public static void writeUnion(long left, long right, long target) {
        int width = unionWidth(left, right);
        int leftWidth = width(left);
        int rightWidth = width(right);
        int leftCount = count(left);
        int rightCount = count(right);
        int inLeft = 0;
        int inRight = 0;
        int count = 0;
        while (inLeft < leftCount && inRight < rightCount) {
            long ofLeft = at(left, leftWidth, inLeft);
            long ofRight = at(right, rightWidth, inRight);
            put(target, width, count++, Math.min(ofLeft, ofRight));
            inLeft += 1 + lessMask(ofRight, ofLeft);
            inRight += 1 + lessMask(ofLeft, ofRight);
        }
        for (; inLeft < leftCount; inLeft++) {
            put(target, width, count++, at(left, leftWidth, inLeft));
        }
        for (; inRight < rightCount; inRight++) {
            put(target, width, count++, at(right, rightWidth, inRight));
        }
        Memory.putInt(target, width);
        Memory.putInt(target + COUNT_OFFSET, count);
    }

    /// Keeps only the integers that another intset has too, or only those that it lacks. The blob is then [#bytes] long.
    ///
    /// @param countMax how many to keep at most
    public static void retain(long intset, long other, boolean common, long countMax) {
        int width = width(intset);
        int otherWidth = width(other);
        int count = count(intset);
        int otherCount = count(other);
        int inOther = 0;
        int kept = 0;
        for (int i = 0; i < count && kept < countMax; i++) {
            long value = at(intset, width, i);
            long next = inOther < otherCount ? at(other, otherWidth, inOther) : Long.MAX_VALUE;
            if (next < value) {
                inOther = gallop(other, inOther + 1, value);
                next = inOther < otherCount ? at(other, otherWidth, inOther) : Long.MAX_VALUE;
            }
            boolean there = next == value && inOther < otherCount;
            inOther += there ? 1 : 0;
            put(intset, width, kept, value);
            kept += there == common ? 1 : 0;
        }
        Memory.putInt(intset + COUNT_OFFSET, kept);
    }

    /// {@return the first position from `from` on whose integer is not less than `value`} The nearer it is, the sooner it is found.
    private static int gallop(long intset, int from, long value) {
        int left = count(intset) - from;
        int low = 0;
        int step = 1;
        for (; step <= left - low && at(intset, from + low + step - 1) < value; step *= 2) {
            low += step;
        }
        for (step /= 2; step > 0; step /= 2) {
            if (step <= left - low && at(intset, from + low + step - 1) < value) {
                low += step;
            }
        }
        return from + low;
    }

    /// Gives the integers the smallest width that holds all of them. The blob is then [#bytes] long.
    public static void narrow(long intset) {
        int width = width(intset);
        int narrowed = neededWidth(intset);
        for (int i = 0; narrowed < width && i < count(intset); i++) {
            put(intset, narrowed, i, at(intset, width, i));
        }
        Memory.putInt(intset, narrowed);
    }

    private static int unionWidth(long left, long right) {
        return Math.max(neededWidth(left), neededWidth(right));
    }

    private static int neededWidth(long intset) {
        int count = count(intset);
        return count == 0
                ? NARROWEST
                : Math.max(widthOf(at(intset, 0)), widthOf(at(intset, count - 1)));
    }

    /// Removes the integer at a position. The blob is then [#bytes] long, within the room it has.
    public static void remove(long intset, int position) {
        int width = width(intset);
        int count = count(intset);
        long place = place(intset, width, position);
        Memory.copy(place + width, place, (long) (count - position - 1) * width);
        Memory.putInt(intset + COUNT_OFFSET, count - 1);
    }

    /// Keeps the integers at the positions that `kept` accepts, and removes the others. The blob is then [#bytes] long.
    ///
    /// @param kept asked about each position once, in ascending order, while the integer is still there
    public static void retain(long intset, IntPredicate kept) {
        int width = width(intset);
        int count = count(intset);
        int target = 0;
        for (int i = 0; i < count; i++) {
            if (kept.test(i)) {
                put(intset, width, target++, at(intset, width, i));
            }
        }
        Memory.putInt(intset + COUNT_OFFSET, target);
    }

    /// Goes from the last element to the first, because the wider elements overlap the narrower ones. The new integer is wider
    /// than all others, so it belongs at one of the ends; a `shift` of 1 leaves room for it at the start.
    private static void widen(long intset, int count, int width, int widened, int shift) {
        Memory.putInt(intset, widened);
        for (int i = count - 1; i >= 0; i--) {
            put(intset, widened, i + shift, at(intset, width, i));
        }
    }

    private static int widthOf(long value) {
        return value == (short) value
                ? Short.BYTES
                : value == (int) value ? Integer.BYTES : Long.BYTES;
    }

    private static long place(long intset, int width, int position) {
        return intset + HEADER_BYTES + (long) position * width;
    }

    private static long at(long intset, int width, int position) {
        long place = place(intset, width, position);
        return switch (width) {
            case Short.BYTES -> Memory.getShort(place);
            case Integer.BYTES -> Memory.getInt(place);
            default -> Memory.getLong(place);
        };
    }

    private static void put(long intset, int width, int position, long value) {
        long place = place(intset, width, position);
        switch (width) {
            case Short.BYTES -> Memory.putShort(place, (short) value);
            case Integer.BYTES -> Memory.putInt(place, (int) value);
            default -> Memory.putLong(place, value);
        }
    }
}
