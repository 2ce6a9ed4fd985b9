// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import dev.dunlin.formats.memory.Memory;

/// Numbers as the decimal text that the protocol and string values use, read and written in native memory without allocating
/// anything.
///
/// Thread: stateless.
public final class Decimal {
    /// Length of the longest 64-bit integer, including its sign.
    public static final int LONG_CHARS_MAX = 20;

    private static final long MIN_LAST_DIGIT_RANGE = Long.MAX_VALUE / 10;

    /// Digits are written in groups of eight, which fill a word.
    static final long GROUP = 100_000_000;

    static final long ZEROS = 0x3030_3030_3030_3030L;

    private Decimal() {}

    /// {@return how many characters `value` has}
    public static int length(long value) {
        if (value < 0) {
            return value == Long.MIN_VALUE ? 20 : 1 + length(-value);
        }
        // 1233 / 4096 is the logarithm of 2, so this is the number of digits or one less.
        int digits = ((Long.SIZE - Long.numberOfLeadingZeros(value | 1)) * 1233) >>> 12;
        return (value | 1) >= Wide.powerOfTen(digits) ? digits + 1 : digits;
    }

    /// Writes `value` at `address`, and nothing after it.
    ///
    /// @return the address after its last character
    public static long write(long address, long value) {
        if (value >= 0 && value < GROUP) {
            return writeFirstGroup(address, value);
        }
        long at = address;
        if (value < 0) {
            Memory.putByte(at++, (byte) '-');
        }
        // Divided first, because the smallest long has no absolute value.
        long upper = Math.abs(value / GROUP);
        long last = Math.abs(value % GROUP);
        if (upper == 0) {
            return writeFirstGroup(at, last);
        }
        if (upper < GROUP) {
            at = writeFirstGroup(at, upper);
        } else {
            at = writeGroup(writeFirstGroup(at, upper / GROUP), upper % GROUP);
        }
        return writeGroup(at, last);
    }

    private static long writeGroup(long address, long group) {
        Memory.putLong(address, spread(group) + ZEROS);
        return address + Long.BYTES;
    }

    /// Writes a group without its leading zeros, in two parts that may overlap.
    private static long writeFirstGroup(long address, long group) {
        if (group < 10) {
            Memory.putByte(address, (byte) ('0' + group));
            return address + 1;
        }
        long digits = spread(group);
        int zeros = Long.numberOfTrailingZeros(digits) / Byte.SIZE;
        long text = digits + ZEROS;
        long end = address + Long.BYTES - zeros;
        if (zeros <= Integer.BYTES) {
            Memory.putInt(address, (int) (text >>> (zeros * Byte.SIZE)));
            Memory.putInt(end - Integer.BYTES, (int) (text >>> 32));
        } else {
            Memory.putShort(address, (short) (text >>> (zeros * Byte.SIZE)));
            Memory.putShort(end - Short.BYTES, (short) (text >>> 48));
        }
        return end;
    }

    /// {@return the eight digits of a group, one in each byte, the first in the lowest}
    ///
    /// It halves all parts at once. The multiplications and shifts divide by 100 and by 10.
    static long spread(long group) {
        long fours = group / 10_000 | (group % 10_000) << 32;
        long hundreds = ((fours * 10_486) >>> 20) & 0x7F_0000_007FL;
        long twos = hundreds | (fours - hundreds * 100) << 16;
        long tens = ((twos * 103) >>> 10) & 0xF_000F_000F_000FL;
        return tens | (twos - tens * 10) << 8;
    }

    /// {@return whether the bytes are the canonical text of a 64-bit integer: no sign but `-`, no leading zero, no space}
    public static boolean isLong(long address, int bytes) {
        if (bytes <= 0 || bytes > LONG_CHARS_MAX) {
            return false;
        }
        long at = address;
        long end = address + bytes;
        boolean negative = Memory.getByte(at) == '-';
        if (negative) {
            at++;
        }
        if (at == end) {
            return false;
        }
        int first = Memory.getByte(at) - '0';
        if (first == 0) {
            return bytes == 1;
        }
        if (first < 0 || first > 9) {
            return false;
        }
        if (end - at < 19) {
            for (at++; at < end; at++) {
                int digit = Memory.getByte(at) - '0';
                if (digit < 0 || digit > 9) {
                    return false;
                }
            }
            return true;
        }
        // 19 digits may or may not fit.
        long value = -first;
        for (at++; at < end; at++) {
            int digit = Memory.getByte(at) - '0';
            if (digit < 0 || digit > 9 || value < -MIN_LAST_DIGIT_RANGE) {
                return false;
            }
            value = value * 10 - digit;
            if (value > 0) {
                return false;
            }
        }
        return negative || value != Long.MIN_VALUE;
    }

    /// {@return the integer in the text; only for text that [#isLong] accepts}
    public static long parseLong(long address, int bytes) {
        long at = address;
        long end = address + bytes;
        boolean negative = Memory.getByte(at) == '-';
        if (negative) {
            at++;
        }
        long value = 0;
        for (; at < end; at++) {
            value = value * 10 - (Memory.getByte(at) - '0');
        }
        return negative ? value : -value;
    }
}
