// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.string;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.formats.number.Wide;
import java.math.BigInteger;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A number with the precision of C's `long double` on x86-64, for INCRBYFLOAT and HINCRBYFLOAT, whose results clients compare as
/// text.
///
/// ```
/// value = ±magnitude * 2^exponent        magnitude: 64 bits; rounded to nearest, ties to even
/// ```
///
/// It reads what `strtold` reads (decimal, hexadecimal, `inf`), up to the length that Redis accepts, and prints like `%.17Lf`
/// without the zeros at the end.
///
/// @param magnitude unsigned, with its highest bit set; 0 for zero and infinities
/// @param exponent of two
/// @param infinity 1 or -1 for an infinity, 2 for NaN, otherwise 0
public record LongDouble(boolean negative, long magnitude, int exponent, int infinity) {
    public static final LongDouble ZERO = new LongDouble(false, 0, 0, 0);

    private static final LongDouble NOT_A_NUMBER = new LongDouble(false, 0, 0, 2);
    private static final int SIGNIFICAND_BITS = 64;
    private static final int EXPONENT_MIN = -16445;
    private static final int EXPONENT_MAX = 16384 - SIGNIFICAND_BITS;

    /// The largest finite number.
    public static final LongDouble MAX = new LongDouble(false, -1, EXPONENT_MAX, 0);

    /// The longest text that Redis accepts.
    private static final int TEXT_BYTES_MAX = 5 * 1024 - 1;

    /// A number whose decimal exponent is outside this range is infinite or zero, because the text cannot have enough digits to
    /// make up for it.
    private static final long DECIMAL_EXPONENT_MAX = 20_000;

    private static final int FRACTION_DIGITS = 17;

    /// Same as [#parse(byte[])] for a text in native memory, which is not read if it is too long.
    public static @Nullable LongDouble parse(long address, int bytes) {
        if (bytes > TEXT_BYTES_MAX) {
            return null;
        }
        byte[] text = new byte[bytes];
        Memory.copyOut(address, text, 0, bytes);
        return parse(text);
    }

    /// {@return the number in the text, or null when Redis would not accept it}
    public static @Nullable LongDouble parse(byte[] text) {
        if (text.length == 0 || text.length > TEXT_BYTES_MAX) {
            return null;
        }
        LongDouble plain = parsePlain(text);
        return plain != null ? plain : parseAny(text);
    }

    /// {@return a decimal without an exponent that has up to eighteen digits on each side of the point; null for any other text}
    private static @Nullable LongDouble parsePlain(byte[] text) {
        boolean negative = text[0] == '-';
        int start = negative ? 1 : 0;
        int point = start;
        long whole = 0;
        for (; point < text.length && isDigit(text[point]); point++) {
            whole = whole * 10 + (text[point] - '0');
        }
        int end = point < text.length && text[point] == '.' ? point + 1 : point;
        int places = text.length - end;
        long decimals = 0;
        for (; end < text.length && isDigit(text[end]); end++) {
            decimals = decimals * 10 + (text[end] - '0');
        }
        if (end < text.length
                || point - start + places == 0
                || Math.max(point - start, places) > Wide.PLACES_MAX) {
            return null;
        }
        long high = whole;
        long low = Wide.fraction(decimals, places);
        int power = -Long.SIZE;
        if (high == 0) {
            high = low;
            low = Wide.fraction(Wide.remainder(high, places), places);
            power -= Long.SIZE;
        }
        return rounded(negative, high, low, Wide.remainder(low, places) != 0, power);
    }

    private static boolean isDigit(byte c) {
        return c >= '0' && c <= '9';
    }

    private static @Nullable LongDouble parseAny(byte[] text) {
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
        return value.infinity != 0 || value.magnitude == 0 ? null : value;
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

    /// {@return the magnitude with its sign}
    public BigInteger significand() {
        BigInteger size = BigInteger.valueOf(magnitude & Long.MAX_VALUE);
        size = magnitude == 0 ? size : size.setBit(SIGNIFICAND_BITS - 1);
        return negative ? size.negate() : size;
    }

    /// {@return the number with the other sign}
    public LongDouble negate() {
        if (isInfinite()) {
            return infinite(infinity > 0);
        }
        return magnitude == 0 ? this : new LongDouble(!negative, magnitude, exponent, 0);
    }

    /// {@return whether this is the greater number; false if either is NaN}
    public boolean isGreaterThan(LongDouble other) {
        LongDouble difference = plus(other.negate());
        return difference.infinity == 1 || (difference.magnitude != 0 && !difference.negative);
    }

    /// {@return the sum, rounded}
    public LongDouble plus(LongDouble other) {
        if (infinity != 0 || other.infinity != 0) {
            if (infinity == 0) {
                return other;
            }
            return other.infinity == 0 || other.infinity == infinity ? this : NOT_A_NUMBER;
        }
        if (magnitude == 0 || other.magnitude == 0) {
            return magnitude == 0 ? other : this;
        }
        boolean isLarger =
                exponent == other.exponent
                        ? Long.compareUnsigned(magnitude, other.magnitude) > 0
                        : exponent > other.exponent;
        return isLarger ? plusSmaller(other) : other.plusSmaller(this);
    }

    /// Adds in 128 bits, of which the highest is left for the carry.
    private LongDouble plusSmaller(LongDouble other) {
        int shift = exponent - other.exponent + 1;
        long high = magnitude >>> 1;
        long low = magnitude << 63;
        long otherHigh = Wide.shift(0, other.magnitude, shift);
        long otherLow = Wide.shift(other.magnitude, 0, shift);
        if (Long.SIZE + Long.numberOfTrailingZeros(other.magnitude) < shift) {
            // The last bit stands for those that are lost, so that the sum is not taken for a tie.
            otherLow |= 1;
        }
        if (negative == other.negative) {
            low += otherLow;
            high += otherHigh + (Long.compareUnsigned(low, otherLow) < 0 ? 1 : 0);
        } else {
            high -= otherHigh + (Long.compareUnsigned(low, otherLow) < 0 ? 1 : 0);
            low -= otherLow;
        }
        return rounded(negative, high, low, false, exponent - 63);
    }

    /// {@return the text as Redis prints it}
    public byte[] text() {
        if (infinity != 0) {
            return (infinity == 2 ? "nan" : infinity > 0 ? "inf" : "-inf").getBytes(ISO_8859_1);
        }
        if (exponent >= 0) {
            return significand().shiftLeft(exponent).toString().getBytes(ISO_8859_1);
        }
        long unit = Wide.powerOfTen(FRACTION_DIGITS);
        long whole = Wide.shift(0, magnitude, -exponent);
        long decimals = Wide.roundedProduct(magnitude - (whole << -exponent), unit, -exponent);
        if (decimals == unit) {
            whole++;
            decimals = 0;
        }
        int places = decimals == 0 ? 0 : FRACTION_DIGITS;
        for (; places > 0 && decimals % 10 == 0; places--) {
            decimals /= 10;
        }
        int sign = negative && (whole != 0 || places > 0) ? 1 : 0;
        int point = sign + Decimal.length(whole);
        byte[] text = new byte[places == 0 ? point : point + 1 + places];
        // Without a sign, the first digit overwrites this.
        text[0] = '-';
        ScoreText.putDigits(whole, point - sign, text, sign);
        if (places > 0) {
            text[point] = '.';
            ScoreText.putDigits(decimals, places, text, point + 1);
        }
        return text;
    }

    private static LongDouble infinite(boolean negative) {
        return new LongDouble(false, 0, 0, negative ? -1 : 1);
    }

    /// {@return a number of 128 bits times `2^power`, rounded to 64 bits}
    ///
    /// @param more whether further bits follow; `high` must not be 0 then
    private static LongDouble rounded(
            boolean negative, long high, long low, boolean more, int power) {
        if (high == 0) {
            int zeros = Long.numberOfLeadingZeros(low);
            return low == 0 ? ZERO : finiteOrNot(negative, low << zeros, power - zeros);
        }
        int shift = Long.SIZE - Long.numberOfLeadingZeros(high);
        long kept = Wide.shift(high, low, shift);
        long lost = low << (Long.SIZE - shift);
        boolean up = lost < 0 && (lost != Long.MIN_VALUE || more || (kept & 1) != 0);
        return up && kept == -1
                ? finiteOrNot(negative, Long.MIN_VALUE, power + shift + 1)
                : finiteOrNot(negative, up ? kept + 1 : kept, power + shift);
    }

    private static LongDouble finiteOrNot(boolean negative, long magnitude, int exponent) {
        return exponent > EXPONENT_MAX
                ? infinite(negative)
                : new LongDouble(negative, magnitude, exponent, 0);
    }

    /// {@return `numerator / denominator * 2^power`, rounded to 64 bits}
    private static LongDouble rounded(
            BigInteger numerator, BigInteger denominator, int power, boolean negative) {
        // A quotient of these lengths has 64 or 65 bits, or fewer at the smallest exponent.
        int scale =
                Math.max(
                        numerator.bitLength() - denominator.bitLength() - SIGNIFICAND_BITS,
                        EXPONENT_MIN - power);
        BigInteger quotient = scaled(numerator, denominator, scale);
        if (quotient.bitLength() > SIGNIFICAND_BITS) {
            quotient = scaled(numerator, denominator, ++scale);
        }
        // It may have been rounded up to 2^64.
        long high = quotient.shiftRight(Long.SIZE).longValue();
        return rounded(negative, high, quotient.longValue(), false, power + scale);
    }

    private static BigInteger scaled(BigInteger numerator, BigInteger denominator, int scale) {
        return scale >= 0
                ? divideToEven(numerator, denominator.shiftLeft(scale))
                : divideToEven(numerator.shiftLeft(-scale), denominator);
    }

    private static BigInteger divideToEven(BigInteger numerator, BigInteger denominator) {
        BigInteger[] parts = numerator.divideAndRemainder(denominator);
        int half = parts[1].shiftLeft(1).compareTo(denominator);
        boolean up = half > 0 || (half == 0 && parts[0].testBit(0));
        return up ? parts[0].add(BigInteger.ONE) : parts[0];
    }
}
