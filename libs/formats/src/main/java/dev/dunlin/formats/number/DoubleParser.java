// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads doubles as C's `strtod` does, by the rules that Redis has for scores and the bounds of ranges: decimal, hexadecimal,
/// `inf`.
///
/// Thread: stateless.
public final class DoubleParser {
    private static final Pattern DECIMAL =
            Pattern.compile("[-+]?([0-9]+\\.?[0-9]*|\\.[0-9]+)(e[-+]?[0-9]+)?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("([-+]?0x(?:[0-9a-f]+\\.?[0-9a-f]*|\\.[0-9a-f]+))(p[-+]?[0-9]+)?");

    /// A double can represent each integer of so many digits.
    private static final int EXACT_DIGITS = 15;

    private static final long INF = 'i' | 'n' << 8 | 'f' << 16;

    /// A longer text is not a number. No double needs more than 1,100 digits.
    private static final int TEXT_BYTES_MAX = 64 << 10;

    private DoubleParser() {}

    /// Reads `inf`, or a decimal without an exponent that has up to eighteen digits on each side of the point. That is what most numbers are,
    /// and it allocates nothing.
    ///
    /// @return NaN when the text is anything else
    public static double parseShort(long address, int bytes) {
        if (bytes == 0) {
            return Double.NaN;
        }
        int first = Memory.getByte(address);
        int sign = first == '-' || first == '+' ? 1 : 0;
        double size = parseUnsigned(address + sign, bytes - sign);
        return first == '-' ? -size : size;
    }

    private static double parseUnsigned(long address, int bytes) {
        if (bytes > 2 * Wide.PLACES_MAX + 1) {
            return Double.NaN;
        }
        long whole = 0;
        long number = 0;
        int point = -1;
        for (int at = 0; at < bytes; at++) {
            int c = Memory.getByte(address + at);
            if (c >= '0' && c <= '9') {
                number = number * 10 + (c - '0');
            } else if (c == '.' && point < 0) {
                point = at;
                whole = number;
                number = 0;
            } else {
                return bytes == 3 && Memory.getPrefix(address, bytes) == INF
                        ? Double.POSITIVE_INFINITY
                        : Double.NaN;
            }
        }
        if (point < 0) {
            return bytes == 0 || bytes > Wide.PLACES_MAX ? Double.NaN : (double) number;
        }
        int places = bytes - point - 1;
        if (bytes == 1 || point > Wide.PLACES_MAX || places > Wide.PLACES_MAX) {
            return Double.NaN;
        }
        return nearest(whole, number, places);
    }

    /// {@return the double that is nearest to `whole + decimals / 10^places`}
    ///
    /// @param whole not negative
    /// @param places up to [Wide#PLACES_MAX]
    public static double nearest(long whole, long decimals, int places) {
        if (places > EXACT_DIGITS || whole >= Wide.powerOfTen(EXACT_DIGITS - places)) {
            return nearestOfMany(whole, decimals, places);
        }
        // Both are exact, so their quotient is the nearest double.
        long unit = Wide.powerOfTen(places);
        return (double) (whole * unit + decimals) / unit;
    }

    private static double nearestOfMany(long whole, long decimals, int places) {
        long high = whole;
        long low = Wide.fraction(decimals, places);
        int exponent = -Long.SIZE;
        if (high == 0) {
            high = low;
            low = Wide.fraction(Wide.remainder(high, places), places);
            exponent -= Long.SIZE;
        }
        // The conversion rounds 63 bits. The last of them stands for all that follow.
        int shift = Long.SIZE + 1 - Long.numberOfLeadingZeros(high);
        boolean more =
                Wide.remainder(low, places) != 0
                        || Long.numberOfTrailingZeros(low) < Math.min(shift, Long.SIZE)
                        || (shift > Long.SIZE && (high & 1) != 0);
        return Math.scalb(
                (double) (Wide.shift(high, low, shift) | (more ? 1 : 0)), exponent + shift);
    }

    /// Reads a score, a weight or a coordinate. There must be no space around it, and it must not be too large or too small for a
    /// double.
    ///
    /// @return NaN when it is not a number
    public static double parse(long address, int bytes) {
        return parse(address, bytes, false);
    }

    /// Same as [#parse(long, int)].
    ///
    /// @param mayUnderflow whether a number that is too small becomes 0. Redis 8.8 accepts some of those, so its log can have them.
    public static double parse(long address, int bytes, boolean mayUnderflow) {
        double simple = parseShort(address, bytes);
        if (!Double.isNaN(simple) || bytes > TEXT_BYTES_MAX) {
            return simple;
        }
        String text = text(address, bytes);
        double value = text.isEmpty() || isSpace(text.charAt(0)) ? Double.NaN : read(text);
        if (Double.isInfinite(value) && text.indexOf('i') < 0) {
            return Double.NaN;
        }
        return value == 0 && !mayUnderflow && hasDigitAboveZero(text) ? Double.NaN : value;
    }

    /// Reads the bound of a range, which Redis passes straight to `strtod`: spaces before it are skipped, an empty text is 0, a
    /// zero byte ends the text, and a number that is too large or too small becomes infinite or 0.
    ///
    /// @return NaN when it is not a number
    public static double parseBound(long address, int bytes) {
        double simple = parseShort(address, bytes);
        if (!Double.isNaN(simple) || bytes > TEXT_BYTES_MAX) {
            return simple;
        }
        return parseBound(text(address, bytes));
    }

    /// Same as [#parseBound(long, int)].
    public static double parseBound(String number) {
        String text = number.toLowerCase(Locale.ROOT);
        int end = text.indexOf('\0');
        if (end >= 0) {
            text = text.substring(0, end);
        }
        if (text.isEmpty()) {
            return 0;
        }
        int start = 0;
        while (start < text.length() && isSpace(text.charAt(start))) {
            start++;
        }
        return read(text.substring(start));
    }

    private static double read(String text) {
        int sign = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        if (text.startsWith("inf", sign)) {
            String word = text.substring(sign);
            return word.equals("inf") || word.equals("infinity")
                    ? (text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY)
                    : Double.NaN;
        }
        if (DECIMAL.matcher(text).matches()) {
            return Double.parseDouble(text);
        }
        Matcher hexadecimal = HEXADECIMAL.matcher(text);
        if (hexadecimal.matches()) {
            String power = hexadecimal.group(2);
            return Double.parseDouble(hexadecimal.group(1) + (power == null ? "p0" : power));
        }
        return Double.NaN;
    }

    private static boolean hasDigitAboveZero(String text) {
        boolean hexadecimal = text.contains("0x");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == 'p' || (c == 'e' && !hexadecimal)) {
                return false;
            }
            if ((c >= '1' && c <= '9') || (c >= 'a' && c <= 'f')) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSpace(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    private static String text(long address, int bytes) {
        byte[] copy = new byte[bytes];
        Memory.copyOut(address, copy, 0, bytes);
        return new String(copy, ISO_8859_1).toLowerCase(Locale.ROOT);
    }
}
