// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import java.math.BigDecimal;
import java.math.MathContext;

/// Writes numbers in the notation of Redis's JSON replies: `2.0`, `0.00001`, `1e-6`, `1.5e16`. A double gets the fewest
/// digits that are read as the same double. Each method returns the address after the text.
///
/// Thread: stateless.
final class NumberText {
    private static final int PLAIN_DIGITS_MAX = 16;
    private static final int LEADING_ZEROS_MAX = 4;

    private NumberText() {}

    /// @param value at least 2^63
    static long unsigned(long at, long value) {
        long last = Decimal.write(at, Long.divideUnsigned(value, 10));
        return Decimal.write(last, Long.remainderUnsigned(value, 10));
    }

    /// Writes `digits` with a point before the last `places` of them.
    static long fixed(long address, long digits, int places) {
        long start = digits < 0 ? put(address, '-') : address;
        long rest = Math.abs(digits);
        long end = start + Math.max(Decimal.length(rest), places + 1) + 1;
        for (long at = end - 1; at >= start; at--) {
            if (at == end - 1 - places) {
                put(at, '.');
            } else {
                put(at, (char) ('0' + rest % 10));
                rest /= 10;
            }
        }
        return end;
    }

    static long decimal(long address, double value) {
        long at = Double.doubleToRawLongBits(value) < 0 ? put(address, '-') : address;
        String shortest = shortest(Math.abs(value));
        int mark = shortest.indexOf('E');
        int end = mark < 0 ? shortest.length() : mark;
        int point = shortest.indexOf('.');
        int exponent = mark < 0 ? 0 : Integer.parseInt(shortest, mark + 1, shortest.length(), 10);
        int places = end - point - 1 - exponent;
        long digits = 0;
        for (int i = 0; i < end; i++) {
            digits = i == point ? digits : digits * 10 + shortest.charAt(i) - '0';
        }
        if (exponent >= PLAIN_DIGITS_MAX || exponent < -1 - LEADING_ZEROS_MAX) {
            at =
                    digits % 10 == 0
                            ? Decimal.write(at, digits / 10)
                            : fixed(at, digits, end - point - 1);
            return Decimal.write(put(at, 'e'), exponent);
        }
        for (; places < 1; places++) {
            digits *= 10;
        }
        return places > 1 && digits % 10 == 0
                ? fixed(at, digits / 10, places - 1)
                : fixed(at, digits, places);
    }

    /// [Double#toString] prefers two digits to one if they are nearer, as in `4.9E-324`. Only subnormal numbers are
    /// that far apart.
    private static String shortest(double value) {
        String text = Double.toString(value);
        if (value == 0 || value >= Double.MIN_NORMAL) {
            return text;
        }
        BigDecimal digit = new BigDecimal(text).round(new MathContext(1));
        return digit.doubleValue() == value ? digit.unscaledValue() + ".0E" + -digit.scale() : text;
    }

    private static long put(long at, char letter) {
        Memory.putByte(at, (byte) letter);
        return at + 1;
    }
}
