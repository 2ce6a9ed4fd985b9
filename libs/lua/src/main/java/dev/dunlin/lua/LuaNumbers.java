// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// Numbers and their texts, as C's `strtod` and `printf("%.14g")` convert them.
public final class LuaNumbers {
    /// Significant digits of a number's text.
    private static final int DIGITS = 14;

    /// Whole numbers below this have at most [#DIGITS] digits.
    private static final double PLAIN_MAX = 1e14;

    /// Every whole number of so many digits is a double.
    private static final int EXACT_DIGITS = 15;

    private static final MathContext ROUNDING = new MathContext(DIGITS, RoundingMode.HALF_EVEN);

    /// The longest text that is read as a number.
    public static final int NUMERAL_BYTES_MAX = 64 * 1024;

    private static final String NUMERAL_CHARS = "+-.0123456789abcdefxintypABCDEFXINTYP";

    private static final long NEGATIVE = Long.MIN_VALUE;

    private LuaNumbers() {}

    /// {@return the text that `tostring` returns}
    public static LuaString text(double value) {
        if (value == (long) value && Math.abs(value) < PLAIN_MAX) {
            long whole = (long) value;
            return whole == 0 && isNegative(value) ? LuaString.of("-0") : whole(whole);
        }
        return LuaString.of(textOf(value));
    }

    private static LuaString whole(long value) {
        return LuaString.wrap(Long.toString(value).getBytes(ISO_8859_1));
    }

    private static String textOf(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            return special(value);
        }
        BigDecimal rounded = rounded(value).stripTrailingZeros();
        String digits = rounded.unscaledValue().abs().toString();
        int exponent = digits.length() - rounded.scale() - 1;
        var text = new StringBuilder(isNegative(value) ? "-" : "");
        if (exponent < -4 || exponent >= DIGITS) {
            text.append(digits.charAt(0));
            if (digits.length() > 1) {
                text.append('.').append(digits, 1, digits.length());
            }
            return text.append(exponentText(exponent)).toString();
        }
        return text.append(rounded.abs().toPlainString()).toString();
    }

    /// The shortest digits of a double are quick to find. They round as its exact value does, unless they end at the halfway point or the
    /// double has only a few bits.
    private static BigDecimal rounded(double value) {
        BigDecimal shortest = BigDecimal.valueOf(value);
        boolean decides =
                shortest.stripTrailingZeros().precision() != DIGITS + 1
                        && Math.abs(value) >= Double.MIN_NORMAL;
        return (decides ? shortest : new BigDecimal(value)).round(ROUNDING);
    }

    /// {@return `e+14` or `e-07`: a sign and at least two digits, as C writes it}
    public static String exponentText(int exponent) {
        int size = Math.abs(exponent);
        return (exponent < 0 ? "e-" : "e+") + (size < 10 ? "0" : "") + size;
    }

    /// {@return the text of an infinite value or of none; as C writes it, even the latter has a sign}
    public static String special(double value) {
        return (isNegative(value) ? "-" : "") + (Double.isNaN(value) ? "nan" : "inf");
    }

    public static boolean isNegative(double value) {
        return (Double.doubleToRawLongBits(value) & NEGATIVE) != 0;
    }

    /// {@return the value as a number if it is one, or a string that reads as one; else null}
    public static @Nullable Double convert(@Nullable Object value) {
        if (value instanceof Double d) {
            return d;
        }
        return value instanceof LuaString s ? parse(s.bytes()) : null;
    }

    /// {@return the number without its fraction, as C converts it} What C does with one that is too
    /// large is not defined; CPUs return the smallest number.
    public static long toLong(double value) {
        return value >= -0x1p63 && value < 0x1p63 ? (long) value : Long.MIN_VALUE;
    }

    /// {@return the bits of the number as C converts it to an unsigned one}
    public static long toUnsigned(double value) {
        return value >= 0x1p63 ? toLong(value - 0x1p63) ^ Long.MIN_VALUE : toLong(value);
    }

    /// {@return the lower bits of the number without its fraction}
    public static int toInt(double value) {
        return (int) toLong(value);
    }

    /// {@return the number that a text stands for, or null} There may be spaces around it. It may be written in hexadecimal.
    ///
    /// @throws LuaError when it looks like a number, but is longer than [#NUMERAL_BYTES_MAX]
    public static @Nullable Double parse(byte[] text) {
        return parse(text, 0, text.length);
    }

    /// Same, for the bytes from `from` to before `to`.
    public static @Nullable Double parse(byte[] text, int from, int to) {
        int end = from;
        while (end < to && text[end] != 0) {
            end++;
        }
        int start = from;
        while (start < end && isSpace(text[start])) {
            start++;
        }
        while (end > start && isSpace(text[end - 1])) {
            end--;
        }
        if (start == end) {
            return null;
        }
        int at = text[start] == '-' ? start + 1 : start;
        double size = parseShort(text, at, end);
        if (size >= 0) {
            return at == start ? size : -size;
        }
        if (end - start > NUMERAL_BYTES_MAX) {
            if (!mayBeNumeral(text, text[start] == '+' ? start + 1 : at, end)) {
                return null;
            }
            throw LuaError.inBuiltin("number is longer than " + NUMERAL_BYTES_MAX + " characters");
        }
        return parseAny(new String(text, start, end - start, ISO_8859_1));
    }

    /// {@return the number of a short text of digits with at most one point, or -1} Both its digits and its power of ten are exact as doubles, so their
    /// quotient is rounded correctly.
    private static double parseShort(byte[] text, int start, int end) {
        if (end - start > EXACT_DIGITS) {
            return -1;
        }
        long digits = 0;
        int point = -1;
        for (int at = start; at < end; at++) {
            if (text[at] >= '0' && text[at] <= '9') {
                digits = digits * 10 + text[at] - '0';
            } else if (text[at] == '.' && point < 0) {
                point = at;
            } else {
                return -1;
            }
        }
        if (point < 0) {
            return end > start ? digits : -1;
        }
        return end - start > 1 ? digits / (double) Math.powExact(10L, end - point - 1) : -1;
    }

    /// {@return whether a long text without a sign has only the characters of a decimal or hexadecimal number}
    private static boolean mayBeNumeral(byte[] text, int start, int end) {
        boolean hexadecimal = text[start] == '0' && (text[start + 1] | 0x20) == 'x';
        String chars = hexadecimal ? NUMERAL_CHARS : "+-.0123456789eE";
        for (int i = start; i < end; i++) {
            if (chars.indexOf(text[i]) < 0) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether the text of a number may contain this character}
    public static boolean isInNumeral(int c) {
        return (c >= '0' && c <= '9') || NUMERAL_CHARS.indexOf(c) >= 0;
    }

    public static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    private static @Nullable Double parseAny(String text) {
        boolean negative = text.charAt(0) == '-';
        String size = negative || text.charAt(0) == '+' ? text.substring(1) : text;
        Double value = parseSize(size.toLowerCase(java.util.Locale.ROOT));
        return value == null ? null : negative ? -value : value;
    }

    private static @Nullable Double parseSize(String text) {
        if (text.startsWith("0x")) {
            return parseHexadecimal(text.substring(2));
        }
        if (text.equals("inf") || text.equals("infinity")) {
            return Double.POSITIVE_INFINITY;
        }
        if (text.equals("nan")) {
            return Double.NaN;
        }
        boolean digits = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean sign = (c == '-' || c == '+') && i > 0 && text.charAt(i - 1) == 'e';
            digits |= c >= '0' && c <= '9';
            if (!(c >= '0' && c <= '9') && c != '.' && c != 'e' && !sign) {
                return null;
            }
        }
        try {
            return digits ? (Double) Double.parseDouble(text) : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    private static @Nullable Double parseHexadecimal(String text) {
        int point = text.indexOf('p');
        String digits = point < 0 ? text : text.substring(0, point);
        int dot = digits.indexOf('.');
        String all = dot < 0 ? digits : digits.substring(0, dot) + digits.substring(dot + 1);
        if (all.isEmpty() || !all.chars().allMatch(c -> Character.digit(c, 16) >= 0)) {
            return null;
        }
        int shift = dot < 0 ? 0 : -4 * (digits.length() - dot - 1);
        if (point >= 0) {
            Double exponent = parseSizeOfExponent(text.substring(point + 1));
            if (exponent == null) {
                return null;
            }
            shift += exponent.intValue();
        }
        return Math.scalb(new BigInteger(all, 16).doubleValue(), shift);
    }

    private static @Nullable Double parseSizeOfExponent(String text) {
        String digits = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        if (digits.isEmpty()
                || digits.length() > 5
                || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return null;
        }
        return Double.valueOf(text);
    }
}
