// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

/// Writes a double with a fixed number of decimals, exactly as C's `%.4f` does, except that a result of zero has no sign.
///
/// Thread: stateless.
public final class FixedPoint {
    public static final int PLACES_MAX = Wide.PLACES_MAX;

    /// A sign, the digits of a `long`, the point and the decimals.
    public static final int BYTES_MAX = Decimal.LONG_CHARS_MAX + 1 + PLACES_MAX;

    private static final int FRACTION_BITS = 52;

    private FixedPoint() {}

    /// Writes the text at the start of `target`.
    ///
    /// @param value less than 2^63 in size
    /// @param places from 1 to [#PLACES_MAX]
    /// @return its size
    public static int write(double value, int places, byte[] target) {
        double size = Math.abs(value);
        if (!(size < 0x1p63)) {
            throw new IllegalArgumentException("too large for a fixed point: " + value);
        }
        long power = Wide.powerOfTen(places);
        long whole = (long) size;
        long decimals = scaled(size - (double) whole, power);
        if (decimals == power) {
            whole++;
            decimals = 0;
        }
        int at = 0;
        if (value < 0 && (whole | decimals) != 0) {
            target[at++] = '-';
        }
        at = ScoreText.putDigits(whole, Decimal.length(whole), target, at);
        target[at++] = '.';
        return ScoreText.putDigits(decimals, places, target, at);
    }

    /// {@return the exact product, rounded to the nearest integer, and to the even one from the middle}
    ///
    /// @param fraction from 0 to below 1
    private static long scaled(double fraction, long power) {
        int exponent = Math.getExponent(fraction);
        if (exponent < -Long.SIZE) {
            return 0;
        }
        int shift = FRACTION_BITS - exponent;
        return Wide.roundedProduct((long) Math.scalb(fraction, shift), power, shift);
    }
}
