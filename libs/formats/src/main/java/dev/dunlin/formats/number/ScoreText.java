// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Scores as Redis prints them since 7.2: the shortest text that identifies the double, so 0.1 is `0.1`. Redis 7.0 wrote all
/// seventeen digits ([dev.dunlin.node.resp.DoubleText]).
///
/// ```
/// 3            whole numbers up to 2^62, and larger ones with up to seven zeros after their significant digits
/// 1.5, 0.001   numbers with up to six decimals, and all from 0.001 to below 10,000
/// 1.5e-7       all others; exponents have a sign and no leading zeros
/// ```
///
/// Numbers from 2^-23 to 2^62 are written without allocating anything.
///
/// Thread: stateless.
public final class ScoreText {
    /// The longest text: seventeen digits, seven zeros and a sign.
    public static final int BYTES_MAX = 25;

    /// Whole numbers up to this size are written as integers, without an exponent.
    private static final double INTEGER_MAX = 0x1p62;

    /// From here on, [#writeFraction] can calculate with 128 bits.
    private static final double FRACTION_MIN = 0x1p-23;

    private static final int SIGNIFICAND_BITS = 52;
    private static final long FIRST_BIT = 1L << SIGNIFICAND_BITS;

    /// A number is written without an exponent if this takes at most this many additional zeros, or fewer decimals than this.
    private static final int ZEROS_MAX = 7;

    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private ScoreText() {}

    /// {@return the text in a new array}
    public static byte[] of(double value) {
        byte[] text = new byte[BYTES_MAX];
        return Arrays.copyOf(text, write(value, text));
    }

    /// {@return whether the score is written, and stored, as an integer}
    public static boolean isInteger(double value) {
        return Math.abs(value) <= INTEGER_MAX && value == (long) value;
    }

    /// Writes the text at the start of `target`.
    ///
    /// @return its size, at most [#BYTES_MAX]
    public static int write(double value, byte[] target) {
        if (Double.isNaN(value)) {
            return put("nan", target, 0);
        }
        int at = 0;
        if (value < 0 || (value == 0 && 1 / value < 0)) {
            target[at++] = '-';
        }
        double size = Math.abs(value);
        if (size == Double.POSITIVE_INFINITY) {
            return put("inf", target, at);
        }
        if (size == Double.MIN_VALUE) {
            // Java writes two digits, although one is enough.
            return put("5e-324", target, at);
        }
        if (isInteger(size)) {
            return putDigits((long) size, Decimal.length((long) size), target, at);
        }
        return size >= FRACTION_MIN && size < INTEGER_MAX
                ? writeFraction(size, target, at)
                : writeParsed(Double.toString(size), target, at);
    }

    /// Scales a number that is not whole by a power of ten, so that it is between 1 and 10 away from the next double. The range of numbers that
    /// are read as this double then contains an integer, and at most one multiple of ten. If there is one, it has the fewest digits. Otherwise
    /// all have equally many, and the nearest is taken.
    private static int writeFraction(double size, byte[] target, int from) {
        long significand = (Double.doubleToRawLongBits(size) & (FIRST_BIT - 1)) | FIRST_BIT;
        int bits = SIGNIFICAND_BITS - Math.getExponent(size);
        int places = ((bits * 1233) >>> 12) + 1;
        // 10^places / 2^bits is factor / 2^shift.
        int most = Math.min(places, Wide.PLACES_MAX);
        long factor = powerOfFive(most) * powerOfFive(places - most);
        int shift = bits - places;
        // Below a power of two, doubles are twice as dense. Neither end is an integer.
        long lower =
                Wide.product(
                        4 * significand - (significand == FIRST_BIT ? 1 : 2), factor, shift + 2);
        long tens = Wide.product(4 * significand + 2, factor, shift + 2) / 10;
        return tens * 10 > lower
                ? writeTrimmed(tens, 1 - places, target, from)
                : write(Wide.roundedProduct(significand, factor, shift), -places, target, from);
    }

    private static long powerOfFive(int exponent) {
        return Wide.powerOfTen(exponent) >>> exponent;
    }

    /// Writes `digits * 10^exponent` without the zeros at its end, of which there may be fifteen.
    private static int writeTrimmed(long digits, int exponent, byte[] target, int from) {
        long rest = digits;
        int power = exponent;
        if (rest % 100_000_000 == 0) {
            rest /= 100_000_000;
            power += 8;
        }
        if (rest % 10_000 == 0) {
            rest /= 10_000;
            power += 4;
        }
        while (rest % 10 == 0) {
            rest /= 10;
            power++;
        }
        return write(rest, power, target, from);
    }

    /// Takes apart the text that Java writes, which is the shortest.
    private static int writeParsed(String text, byte[] target, int from) {
        long digits = 0;
        int exponent = 0;
        int trailingZeros = 0;
        boolean behindPoint = false;
        int i = 0;
        for (; i < text.length() && text.charAt(i) != 'E'; i++) {
            char c = text.charAt(i);
            if (c == '.') {
                behindPoint = true;
                continue;
            }
            digits = digits * 10 + (c - '0');
            trailingZeros = c == '0' ? trailingZeros + 1 : 0;
            exponent -= behindPoint ? 1 : 0;
        }
        if (i < text.length()) {
            exponent += Integer.parseInt(text, i + 1, text.length(), 10);
        }
        for (; trailingZeros > 0 && digits != 0; trailingZeros--) {
            digits /= 10;
            exponent++;
        }
        return write(digits, exponent, target, from);
    }

    /// Writes `digits * 10^exponent`; the last digit is not 0.
    private static int write(long digits, int exponent, byte[] target, int from) {
        int count = Decimal.length(digits);
        int pointed = exponent + count - 1;
        if (exponent >= 0 && pointed < count + ZEROS_MAX) {
            int at = putDigits(digits, count, target, from);
            return putZeros(exponent, target, at);
        }
        if (exponent < 0 && (exponent > -ZEROS_MAX || Math.abs(pointed) < 4)) {
            return writePlain(digits, count, -exponent, target, from);
        }
        int at = putDigits(digits, count, target, from + 1);
        target[from] = target[from + 1];
        if (count > 1) {
            target[from + 1] = '.';
        } else {
            at--;
        }
        target[at++] = 'e';
        target[at++] = (byte) (pointed < 0 ? '-' : '+');
        int size = Math.abs(pointed);
        return putDigits(size, Decimal.length(size), target, at);
    }

    /// @param places how many decimals there are; when that is more than there are digits, zeros are added before them
    private static int writePlain(long digits, int count, int places, byte[] target, int from) {
        int at = from;
        if (count <= places) {
            target[at++] = '0';
            target[at++] = '.';
            at = putZeros(places - count, target, at);
            return putDigits(digits, count, target, at);
        }
        int end = putDigits(digits, count, target, at + 1);
        for (; at < end - places - 1; at++) {
            target[at] = target[at + 1];
        }
        target[at] = '.';
        return end;
    }

    /// Writes the last `count` digits of a number that is not negative. {@return the index after them}
    public static int putDigits(long number, int count, byte[] target, int from) {
        long rest = number;
        int end = from + count;
        for (; end - from >= Long.BYTES; end -= Long.BYTES) {
            long text = Decimal.spread(rest % Decimal.GROUP) + Decimal.ZEROS;
            WORDS.set(target, end - Long.BYTES, text);
            rest /= Decimal.GROUP;
        }
        int first = (int) (rest % Decimal.GROUP);
        while (end > from) {
            target[--end] = (byte) ('0' + first % 10);
            first /= 10;
        }
        return from + count;
    }

    private static int putZeros(int count, byte[] target, int from) {
        Arrays.fill(target, from, from + count, (byte) '0');
        return from + count;
    }

    private static int put(String text, byte[] target, int from) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        System.arraycopy(bytes, 0, target, from, bytes.length);
        return from + bytes.length;
    }
}
