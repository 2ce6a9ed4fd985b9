// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.value.string.LongDouble;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// An element of an array, read as a number. Mutable, so that plain decimal numbers need no allocation.
///
/// Thread: the node's loop.
final class ElementNumber {
    /// Any number of so many digits fits into a long.
    private static final int DIGITS_MAX = 18;

    private static final long[] POWERS_OF_TEN =
            LongStream.iterate(1, power -> power * 10).limit(DIGITS_MAX + 1).toArray();

    /// Longer than any text that Redis reads as a number.
    private static final int TEXT_BYTES_MAX = 8192;

    /// A plain number is `unscaled / 10^scale`.
    private long unscaled;

    private int scale;

    /// Any other finite number.
    private @Nullable BigDecimal other;

    /// 0 if the number is finite.
    private double infinity;

    /// {@return whether the text is a number, as C's `strtold` reads it}
    boolean parse(long address, int bytes) {
        other = null;
        infinity = 0;
        return parsePlain(address, bytes) || parseOther(address, bytes);
    }

    private boolean parsePlain(long address, int bytes) {
        int at = bytes > 0 && Memory.getByte(address) == '-' ? 1 : 0;
        boolean negative = at == 1;
        int point = -1;
        long number = 0;
        if (bytes > DIGITS_MAX + 2) {
            return false;
        }
        for (;
                at + Long.BYTES <= bytes && isEightDigits(Memory.getLong(address + at));
                at += Long.BYTES) {
            number = number * POWERS_OF_TEN[Long.BYTES] + eightDigits(Memory.getLong(address + at));
        }
        for (; at < bytes; at++) {
            int c = Memory.getByte(address + at);
            if (c >= '0' && c <= '9') {
                number = number * 10 + (c - '0');
            } else if (c == '.' && point < 0) {
                point = at;
            } else {
                return false;
            }
        }
        unscaled = negative ? -number : number;
        scale = point < 0 ? 0 : bytes - point - 1;
        int digits = bytes - (negative ? 1 : 0) - (point < 0 ? 0 : 1);
        return digits > 0 && digits <= DIGITS_MAX;
    }

    private static boolean isEightDigits(long word) {
        return (((word + 0x4646_4646_4646_4646L) | (word - 0x3030_3030_3030_3030L))
                        & 0x8080_8080_8080_8080L)
                == 0;
    }

    /// Combines neighbouring digits into pairs, then fours, then all. The first digit is the lowest byte.
    private static long eightDigits(long word) {
        long digits = word & 0x0F0F_0F0F_0F0F_0F0FL;
        long pairs = (digits * 10 + (digits >>> 8)) & 0x00FF_00FF_00FF_00FFL;
        long fours = (pairs * 100 + (pairs >>> 16)) & 0x0000_FFFF_0000_FFFFL;
        return (fours * 10_000 + (fours >>> 32)) & 0xFFFF_FFFFL;
    }

    private boolean parseOther(long address, int bytes) {
        if (Decimal.isLong(address, bytes)) {
            unscaled = Decimal.parseLong(address, bytes);
            scale = 0;
            return true;
        }
        boolean mayBeNumber =
                bytes > 0
                        && bytes < TEXT_BYTES_MAX
                        && "+-.0123456789iI".indexOf(Memory.getByte(address)) >= 0;
        LongDouble number = mayBeNumber ? LongDouble.parse(address, bytes) : null;
        if (number == null) {
            return false;
        }
        if (number.isInfinite()) {
            infinity = number.infinity() * Double.POSITIVE_INFINITY;
        } else {
            other =
                    new BigDecimal(number.significand())
                            .multiply(
                                    BigDecimal.TWO.pow(number.exponent(), MathContext.DECIMAL128),
                                    MathContext.DECIMAL128);
        }
        return true;
    }

    void set(ElementNumber number) {
        unscaled = number.unscaled;
        scale = number.scale;
        other = number.other;
        infinity = number.infinity;
    }

    private boolean isPlain() {
        return other == null && infinity == 0;
    }

    private BigDecimal finite() {
        return other != null ? other : BigDecimal.valueOf(unscaled, scale);
    }

    /// Adds a number. The sum of plain numbers is exact; any other has 34 digits.
    void add(ElementNumber number) {
        if (isPlain() && number.isPlain() && addPlain(number)) {
            return;
        }
        infinity += number.infinity;
        if (infinity == 0) {
            other = finite().add(number.finite(), MathContext.DECIMAL128);
        }
    }

    /// {@return false if the sum does not fit; nothing has changed then}
    private boolean addPlain(ElementNumber number) {
        int common = Math.max(scale, number.scale);
        try {
            unscaled = Math.addExact(scaledTo(common), number.scaledTo(common));
        } catch (ArithmeticException _) {
            return false;
        }
        scale = common;
        return true;
    }

    private long scaledTo(int higherScale) {
        return higherScale == scale
                ? unscaled
                : Math.multiplyExact(unscaled, POWERS_OF_TEN[higherScale - scale]);
    }

    /// {@return a negative number, 0 or a positive number, as this one is lower than, the same as, or higher than the other}
    int comparedTo(ElementNumber number) {
        if (isPlain() && number.isPlain()) {
            // The products have up to 128 bits.
            long left = POWERS_OF_TEN[number.scale];
            long right = POWERS_OF_TEN[scale];
            int order =
                    Long.compare(
                            Math.multiplyHigh(unscaled, left),
                            Math.multiplyHigh(number.unscaled, right));
            return order != 0
                    ? order
                    : Long.compareUnsigned(unscaled * left, number.unscaled * right);
        }
        return infinity != 0 || number.infinity != 0
                ? Double.compare(infinity, number.infinity)
                : finite().compareTo(number.finite());
    }

    /// {@return whether [#truncated] fits into a long}
    boolean fitsLong() {
        return isPlain()
                || (infinity == 0
                        && finite().compareTo(BigDecimal.valueOf(Long.MIN_VALUE)) >= 0
                        && finite().compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0);
    }

    /// {@return the number without its fraction}
    long truncated() {
        return other == null ? unscaled / POWERS_OF_TEN[scale] : other.longValue();
    }

    /// {@return the text of C's `%.17Lg`}
    String text() {
        if (infinity != 0) {
            return Double.isNaN(infinity) ? "nan" : infinity > 0 ? "inf" : "-inf";
        }
        if (other == null
                && scale == 0
                && unscaled > -POWERS_OF_TEN[17]
                && unscaled < POWERS_OF_TEN[17]) {
            return Long.toString(unscaled);
        }
        BigDecimal rounded =
                finite().round(new MathContext(17, RoundingMode.HALF_EVEN)).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= -4 && exponent < 17) {
            return rounded.toPlainString();
        }
        return rounded.scaleByPowerOfTen(-exponent).toPlainString()
                + String.format(Locale.ROOT, "e%+03d", exponent);
    }
}
