// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

/// Exact arithmetic with 128 bits, which is enough to convert numbers of the usual sizes between binary and decimal without allocating.
///
/// A number is two unsigned halves, `high` and `low`.
///
/// Thread: stateless.
public final class Wide {
    /// The most decimals that [#fraction] takes.
    public static final int PLACES_MAX = 18;

    private static final long[] TENS = new long[PLACES_MAX + 1];

    /// The halves of `2^128 / 10^places`, rounded down. Java cannot divide 128 bits, so [#fraction] multiplies.
    private static final long[] INVERSE_HIGH = new long[PLACES_MAX + 1];

    private static final long[] INVERSE_LOW = new long[PLACES_MAX + 1];

    static {
        TENS[0] = 1;
        long high = -1;
        long low = -1;
        for (int places = 1; places <= PLACES_MAX; places++) {
            TENS[places] = TENS[places - 1] * 10;
            long upper = Long.remainderUnsigned(high, 10) << 32 | low >>> 32;
            high = Long.divideUnsigned(high, 10);
            low = (upper / 10) << 32 | ((upper % 10) << 32 | (low & 0xFFFF_FFFFL)) / 10;
            INVERSE_HIGH[places] = high;
            INVERSE_LOW[places] = low;
        }
    }

    private Wide() {}

    /// {@return `10^exponent`, up to [#PLACES_MAX]}
    public static long powerOfTen(int exponent) {
        return TENS[exponent];
    }

    /// {@return the first 64 bits after the point of `digits / 10^places`, which must be less than 1}
    public static long fraction(long digits, int places) {
        long estimate =
                digits * INVERSE_HIGH[places]
                        + Math.unsignedMultiplyHigh(digits, INVERSE_LOW[places]);
        // It is at most 1 too small.
        return remainder(estimate, places) >= TENS[places] ? estimate + 1 : estimate;
    }

    /// {@return the digits that give the bits after those of a [#fraction]; 0 if it is exact}
    public static long remainder(long fraction, int places) {
        return -fraction * TENS[places];
    }

    /// {@return the lower half of a number that is divided by `2^shift` and rounded down}
    public static long shift(long high, long low, int shift) {
        if (shift == 0 || shift >= 128) {
            return shift == 0 ? low : 0;
        }
        return shift < 64 ? high << (64 - shift) | low >>> shift : high >>> (shift - 64);
    }

    /// {@return the same, rounded to the nearest, ties to even}
    public static long shiftRounded(long high, long low, int shift) {
        long quotient = shift(high, low, shift);
        if (shift == 0 || (shift(high, low, shift - 1) & 1) == 0) {
            return quotient;
        }
        int zeros =
                low != 0 ? Long.numberOfTrailingZeros(low) : 64 + Long.numberOfTrailingZeros(high);
        return quotient + (zeros < shift - 1 ? 1 : quotient & 1);
    }

    /// {@return [#shift] of the product of two unsigned numbers}
    public static long product(long left, long right, int shift) {
        return shift(Math.unsignedMultiplyHigh(left, right), left * right, shift);
    }

    /// {@return [#shiftRounded] of the product of two unsigned numbers}
    public static long roundedProduct(long left, long right, int shift) {
        return shiftRounded(Math.unsignedMultiplyHigh(left, right), left * right, shift);
    }
}
