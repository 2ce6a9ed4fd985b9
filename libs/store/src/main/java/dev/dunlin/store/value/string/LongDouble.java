// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.string;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A number with the precision of C's `long double` on x86-64, for INCRBYFLOAT and HINCRBYFLOAT, whose results clients compare as
/// text.
///
/// ```
/// value = significand * 2^exponent        significand: 64 bits with its sign; rounded to nearest, ties to even
/// ```
///
/// It reads what `strtold` reads (decimal, hexadecimal, `inf`), up to the length that Redis accepts, and prints like `%.17Lf`
/// without the zeros at the end.
///
/// @param significand of at most 64 bits; 0 for infinities
/// @param exponent of two
/// @param infinity 1 or -1 for an infinity, 2 for NaN, otherwise 0
public record LongDouble(BigInteger significand, int exponent, int infinity) {
    public static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0, 0);

    private static final LongDouble NOT_A_NUMBER = new LongDouble(BigInteger.ZERO, 0, 2);
    private static final int SIGNIFICAND_BITS = 64;
    private static final int EXPONENT_MIN = -16445;
    private static final int EXPONENT_MAX = 16384 - SIGNIFICAND_BITS;

    /// The largest finite number.
    public static final LongDouble MAX =
            new LongDouble(
                    BigInteger.ONE.shiftLeft(SIGNIFICAND_BITS).subtract(BigInteger.ONE),
                    EXPONENT_MAX,
                    0);

    /// The longest text that Redis accepts.
    private static final int TEXT_BYTES_MAX = 5 * 1024 - 1;

    /// A number whose decimal exponent is outside this range is infinite or zero, because the text cannot have enough digits to
    /// make up for it.
    private static final long DECIMAL_EXPONENT_MAX = 20_000;

    private static final int FRACTION_DIGITS = 17;
    private static final BigInteger FRACTION = BigInteger.TEN.pow(FRACTION_DIGITS);

    /// {@return the number in the text, or null when Redis would not accept it}
    public static @Nullable LongDouble parse(byte[] text) {
        if (text.length == 0 || text.length > TEXT_BYTES_MAX) {
            return null;
        }
        String word = new String(text, ISO_8859_1).toLowerCase(Locale.ROOT);
        boolean negative = word.startsWith("-");
        String digits = negative || word.startsWith("+") ? word.substring(1) : word;
        if (digits.equals("inf") || digits.equals("infinity")) {
            return infinite(negative);
        }
        return digits.startsWith("0x")
                ? parseHexadecimal(digits.substring(2), negative)
                : parseDecimal(digits, negative);
    }

    private static @Nullable LongDouble parseDecimal(String text, boolean negative) {
        int mark = text.indexOf('e');
        Mantissa mantissa = Mantissa.parse(mark < 0 ? text : text.substring(0, mark), 10);
        if (mantissa == null) {
            return null;
        }
        long power = 0;
        if (mark >= 0) {
            Long parsed = parseExponent(text.substring(mark + 1));
            if (parsed == null) {
                return null;
            }
            power = parsed;
        }
        power -= mantissa.fractionDigits;
        if (mantissa.digits.signum() == 0) {
            return ZERO;
        }
        if (Math.abs(power) > DECIMAL_EXPONENT_MAX) {
            return null;
        }
        BigInteger ten = BigInteger.TEN.pow((int) Math.abs(power));
        LongDouble value =
                power >= 0
                        ? rounded(mantissa.digits.multiply(ten), BigInteger.ONE, 0, negative)
                        : rounded(mantissa.digits, ten, 0, negative);
        return inRange(value);
    }

    private static @Nullable LongDouble parseHexadecimal(String text, boolean negative) {
        int mark = text.indexOf('p');
        Mantissa mantissa = Mantissa.parse(mark < 0 ? text : text.substring(0, mark), 16);
        if (mantissa == null) {
            return null;
        }
        long power = 0;
        if (mark >= 0) {
            Long parsed = parseExponent(text.substring(mark + 1));
            if (parsed == null) {
                return null;
            }
            power = parsed;
        }
        if (mantissa.digits.signum() == 0) {
            return ZERO;
        }
        power -= 4L * mantissa.fractionDigits;
        if (Math.abs(power) > 4 * DECIMAL_EXPONENT_MAX) {
            return null;
        }
        return inRange(rounded(mantissa.digits, BigInteger.ONE, (int) power, negative));
    }

    /// {@return the value, or null when it has become infinite or zero by being read}
    private static @Nullable LongDouble inRange(LongDouble value) {
        return value.infinity != 0 || value.significand.signum() == 0 ? null : value;
    }

    /// {@return a decimal exponent, limited to a value that is certainly too large; null when the text is not a number}
    private static @Nullable Long parseExponent(String text) {
        boolean signed = text.startsWith("-") || text.startsWith("+");
        String digits = signed ? text.substring(1) : text;
        if (digits.isEmpty() || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return null;
        }
        String significant = digits.replaceFirst("^0+(?=.)", "");
        long value = significant.length() > 9 ? 1_000_000_000L : Long.parseLong(significant);
        return text.startsWith("-") ? -value : value;
    }

    /// Digits with at most one point among them.
    private record Mantissa(BigInteger digits, int fractionDigits) {
        static @Nullable Mantissa parse(String text, int radix) {
            int point = text.indexOf('.');
            String all = point < 0 ? text : text.substring(0, point) + text.substring(point + 1);
            if (all.isEmpty()
                    || !all.chars().allMatch(c -> c < 128 && Character.digit(c, radix) >= 0)) {
                return null;
            }
            return new Mantissa(
                    new BigInteger(all, radix), point < 0 ? 0 : text.length() - point - 1);
        }
    }

    /// {@return whether it is neither infinite nor NaN}
    public boolean isFinite() {
        return infinity == 0;
    }

    public boolean isInfinite() {
        return Math.abs(infinity) == 1;
    }

    /// {@return the number with the other sign}
    public LongDouble negate() {
        return isInfinite()
                ? infinite(infinity > 0)
                : new LongDouble(significand.negate(), exponent, infinity);
    }

    /// {@return whether this is the greater number; false if either is NaN}
    public boolean isGreaterThan(LongDouble other) {
        LongDouble difference = plus(other.negate());
        return difference.infinity == 1 || difference.significand.signum() > 0;
    }

    /// {@return the sum, rounded}
    public LongDouble plus(LongDouble other) {
        if (infinity != 0 || other.infinity != 0) {
            if (infinity == 0) {
                return other;
            }
            return other.infinity == 0 || other.infinity == infinity ? this : NOT_A_NUMBER;
        }
        if (significand.signum() == 0) {
            return other;
        }
        if (other.significand.signum() == 0) {
            return this;
        }
        int low = Math.min(exponent, other.exponent);
        BigInteger sum =
                significand
                        .shiftLeft(exponent - low)
                        .add(other.significand.shiftLeft(other.exponent - low));
        return sum.signum() == 0 ? ZERO : rounded(sum.abs(), BigInteger.ONE, low, sum.signum() < 0);
    }

    /// {@return the text as Redis prints it}
    public byte[] text() {
        if (infinity != 0) {
            return (infinity == 2 ? "nan" : infinity > 0 ? "inf" : "-inf").getBytes(ISO_8859_1);
        }
        if (exponent >= 0) {
            return significand.shiftLeft(exponent).toString().getBytes(ISO_8859_1);
        }
        BigInteger scaled =
                divideToEven(
                        significand.abs().multiply(FRACTION), BigInteger.ONE.shiftLeft(-exponent));
        if (scaled.signum() == 0) {
            return new byte[] {'0'};
        }
        var decimal = new BigDecimal(scaled, FRACTION_DIGITS).stripTrailingZeros();
        return ((significand.signum() < 0 ? "-" : "") + decimal.toPlainString())
                .getBytes(ISO_8859_1);
    }

    private static LongDouble infinite(boolean negative) {
        return new LongDouble(BigInteger.ZERO, 0, negative ? -1 : 1);
    }

    /// {@return `numerator / denominator * 2^power`, rounded to 64 bits}
    private static LongDouble rounded(
            BigInteger numerator, BigInteger denominator, int power, boolean negative) {
        // A quotient of these lengths has 64 or 65 bits; 65 bits are corrected below.
        int scale = numerator.bitLength() - denominator.bitLength() - SIGNIFICAND_BITS;
        LongDouble value = scaled(numerator, denominator, power, scale);
        if (value.significand.bitLength() > SIGNIFICAND_BITS) {
            value = scaled(numerator, denominator, power, scale + 1);
        }
        if (value.significand.bitLength() > SIGNIFICAND_BITS) {
            // Rounded up to 2^64.
            value = new LongDouble(value.significand.shiftRight(1), value.exponent + 1, 0);
        }
        if (value.exponent > EXPONENT_MAX) {
            return infinite(negative);
        }
        return negative ? new LongDouble(value.significand.negate(), value.exponent, 0) : value;
    }

    private static LongDouble scaled(
            BigInteger numerator, BigInteger denominator, int power, int wantedScale) {
        int scale = Math.max(wantedScale, EXPONENT_MIN - power);
        BigInteger quotient =
                scale >= 0
                        ? divideToEven(numerator, denominator.shiftLeft(scale))
                        : divideToEven(numerator.shiftLeft(-scale), denominator);
        return new LongDouble(quotient, power + scale, 0);
    }

    private static BigInteger divideToEven(BigInteger numerator, BigInteger denominator) {
        BigInteger[] parts = numerator.divideAndRemainder(denominator);
        int half = parts[1].shiftLeft(1).compareTo(denominator);
        boolean up = half > 0 || (half == 0 && parts[0].testBit(0));
        return up ? parts[0].add(BigInteger.ONE) : parts[0];
    }
}
