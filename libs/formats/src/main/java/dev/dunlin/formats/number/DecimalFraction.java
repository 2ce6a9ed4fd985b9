// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import java.math.BigInteger;

/// Finds the double that is nearest to a decimal fraction of up to eighteen digits, without going through a `String`.
///
/// Thread: stateless.
public final class DecimalFraction {
    /// So many digits always fit into a `long`.
    public static final int DIGITS_MAX = 18;

    /// The powers of ten up to this one are exact doubles.
    public static final int PLACES_MAX = 22;

    private static final int MANTISSA_BITS = 53;
    private static final double[] POWERS = new double[PLACES_MAX + 1];

    /// 2^`SCALES[n]` / 10^n, rounded down: an unsigned number of exactly 64 bits.
    private static final long[] RECIPROCALS = new long[PLACES_MAX + 1];

    private static final int[] SCALES = new int[PLACES_MAX + 1];

    static {
        for (int places = 0; places <= PLACES_MAX; places++) {
            BigInteger power = BigInteger.TEN.pow(places);
            POWERS[places] = power.doubleValue();
            SCALES[places] = Long.SIZE - 1 + power.subtract(BigInteger.ONE).bitLength();
            RECIPROCALS[places] =
                    BigInteger.ONE.shiftLeft(SCALES[places]).divide(power).longValue();
        }
    }

    private DecimalFraction() {}

    /// {@return the double that is nearest to `digits / 10^places`}
    ///
    /// @param digits not negative
    /// @param places from 0 to [#PLACES_MAX]
    public static double of(long digits, int places) {
        if (digits < 1L << MANTISSA_BITS) {
            // Both operands are exact, so the quotient is rounded only once.
            return digits / POWERS[places];
        }
        int zeros = Long.numberOfLeadingZeros(digits);
        long product = Math.unsignedMultiplyHigh(digits << zeros, RECIPROCALS[places]);
        int dropped = Long.SIZE - MANTISSA_BITS - Long.numberOfLeadingZeros(product);
        long half = 1L << (dropped - 1);
        long rest = product & (2 * half - 1);
        // The product is too small by less than 2, which matters only next to the middle between
        // two doubles.
        if (rest == half || rest == half - 1) {
            return Double.parseDouble(digits + "e-" + places);
        }
        long mantissa = (product >>> dropped) + (rest > half ? 1 : 0);
        return Math.scalb((double) mantissa, dropped + Long.SIZE - zeros - SCALES[places]);
    }
}
