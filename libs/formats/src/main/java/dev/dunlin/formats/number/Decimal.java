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

    private Decimal() {}

    /// {@return how many characters `value` has}
    public static int length(long value) {
        if (value < 0) {
            return value == Long.MIN_VALUE ? 20 : 1 + length(-value);
        }
        int digits = 1;
        long bound = 10;
        while (digits < 19 && value >= bound) {
            digits++;
            bound *= 10;
        }
        return digits;
    }

    /// Writes `value` at `address`.
    ///
    /// @return the address after its last character
    public static long write(long address, long value) {
        long end = address + length(value);
        long at = end;
        long rest = value;
        if (rest >= 0) {
            do {
                long next = rest / 10;
                Memory.putByte(--at, (byte) ('0' + (rest - next * 10)));
                rest = next;
            } while (rest != 0);
            return end;
        }
        do {
            long next = rest / 10;
            Memory.putByte(--at, (byte) ('0' - (rest - next * 10)));
            rest = next;
        } while (rest != 0);
        Memory.putByte(--at, (byte) '-');
        return end;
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
