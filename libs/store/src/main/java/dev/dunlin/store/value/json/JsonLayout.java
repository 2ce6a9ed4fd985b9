// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import dev.dunlin.formats.memory.Memory;

/// How a document lies in its one block (ADR 79). It contains offsets and no addresses, so it can be copied as it is.
///
/// ```
/// document | root word | usedBytes | garbageBytes | bodies ...             | free
/// word     | tag (3 bits) | a small value, or the offset of a body (29 bits) |
///
/// string   | bytes (u8) | UTF-8 ...
///          | 255 | bytes (u32) | capacity (u32) | UTF-8 ...                | free
/// number   | its kind (u8) | 64 bits |
/// array    | shape | word ...                                              | free
/// object   | shape | name word, value word ...                             | free | index
/// shape    | log2 of the capacity, or 0 if that is the size (5 bits) | size (27 bits) |
/// ```
///
/// Only an object with room for more than 64 members has a [MemberIndex]. Members may share the body of a name. No
/// other body is shared.
final class JsonLayout {
    static final int ROOT = 0;
    static final int USED = 4;
    static final int GARBAGE = 8;
    static final int HEADER_BYTES = 12;

    static final int WORD_BYTES = 4;
    static final int MEMBER_BYTES = 8;
    static final int NUMBER_BYTES = 9;

    // Tags
    static final int LITERAL = 0;
    static final int SMALL_INTEGER = 1;

    /// A double with few digits: the number of decimal places (3 bits, at least 1), and all digits as an integer.
    static final int SMALL_DECIMAL = 2;

    static final int NUMBER = 3;

    /// A string that is printed as it is.
    static final int PLAIN_STRING = 4;

    /// A string that may have characters which are printed as escapes.
    static final int ESCAPED_STRING = 5;

    static final int ARRAY = 6;
    static final int OBJECT = 7;

    // The words of literals
    static final int NULL = 0;
    static final int FALSE = 1 << 3;
    static final int TRUE = 2 << 3;

    // Kinds of a number's body
    static final byte SIGNED = 0;
    static final byte UNSIGNED = 1;
    static final byte DOUBLE = 2;

    static final int LONG_STRING = 255;
    static final int LONG_STRING_HEADER_BYTES = 9;
    static final int UNINDEXED_MEMBERS_MAX = 64;

    /// The powers of ten that a double has exactly.
    static final double[] POWERS_OF_TEN = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
        1e17, 1e18, 1e19, 1e20, 1e21, 1e22
    };

    /// With more places, a number may be so small that it is printed with an exponent.
    private static final int DECIMAL_PLACES_MAX = 5;

    private static final int DECIMAL_DIGITS_BOUND = 1 << 25;

    private JsonLayout() {}

    static int word(int tag, int payload) {
        return payload << 3 | tag;
    }

    static int tag(int word) {
        return word & 7;
    }

    static int offset(int word) {
        return word >>> 3;
    }

    static boolean isSmall(long integer) {
        return integer << 35 >> 35 == integer;
    }

    static int smallInteger(int word) {
        return word >> 3;
    }

    /// {@return the word that is exactly this double, or [#NULL] if it needs a body}
    static int smallDecimal(double value) {
        for (int places = 1; places <= DECIMAL_PLACES_MAX; places++) {
            double scaled = Math.rint(value * POWERS_OF_TEN[places]);
            if (Math.abs(scaled) >= DECIMAL_DIGITS_BOUND) {
                break;
            }
            int digits = (int) scaled;
            if (Double.compare(digits / POWERS_OF_TEN[places], value) == 0) {
                return word(SMALL_DECIMAL, digits << 3 | places);
            }
        }
        return NULL;
    }

    static int decimalDigits(int word) {
        return word >> 6;
    }

    static int decimalPlaces(int word) {
        return word >> 3 & 7;
    }

    // The following take the address of a body.

    static boolean isLongString(long body) {
        return Memory.getByte(body) == (byte) LONG_STRING;
    }

    static int stringBytes(long body) {
        return isLongString(body) ? Memory.getInt(body + 1) : Memory.getByte(body) & 0xFF;
    }

    static int stringCapacity(long body) {
        return isLongString(body) ? Memory.getInt(body + 5) : stringBytes(body);
    }

    static long stringAddress(long body) {
        return body + (isLongString(body) ? LONG_STRING_HEADER_BYTES : 1);
    }

    static boolean stringEquals(long body, long address, int bytes) {
        return stringBytes(body) == bytes && Memory.equal(stringAddress(body), address, bytes);
    }

    /// {@return the bytes of the body of a string with this capacity}
    static long stringBodyBytes(long capacity) {
        return capacity + (capacity < LONG_STRING ? 1 : LONG_STRING_HEADER_BYTES);
    }

    /// {@return the capacity of a string that grows to so many bytes}
    static long grownStringCapacity(long bytes) {
        return bytes < LONG_STRING ? bytes : bytes + bytes / 4;
    }

    static int size(long body) {
        return Memory.getInt(body) >>> 5;
    }

    static void size(long body, int size) {
        Memory.putInt(body, size << 5 | (Memory.getInt(body) & 31));
    }

    static int capacity(long body) {
        int shape = Memory.getInt(body);
        return (shape & 31) == 0 ? shape >>> 5 : 1 << (shape & 31);
    }

    /// @param capacity the size, or a power of two above 1
    static void shape(long body, int size, int capacity) {
        int log = Integer.bitCount(capacity) == 1 ? Integer.numberOfTrailingZeros(capacity) : 0;
        Memory.putInt(body, size << 5 | log);
    }

    /// {@return the capacity of a container that grows to this size}
    static int grownCapacity(int size) {
        return size <= 2 ? size : Integer.highestOneBit(size - 1) << 1;
    }

    /// {@return the smallest capacity that a container of this size can have}
    static int leastCapacity(int tag, int size) {
        return tag == OBJECT && size > UNINDEXED_MEMBERS_MAX ? grownCapacity(size) : size;
    }

    static int childBytes(int tag) {
        return tag == ARRAY ? WORD_BYTES : MEMBER_BYTES;
    }

    static long containerBodyBytes(int tag, int capacity) {
        return WORD_BYTES
                + (long) childBytes(tag) * capacity
                + (tag == OBJECT ? MemberIndex.bytes(capacity) : 0);
    }
}
