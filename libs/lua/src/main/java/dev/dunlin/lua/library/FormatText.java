// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.library;

import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// `string.format`, which follows C's `printf`. Java's own formats differ in too many details.
final class FormatText {
    private static final String FLAGS = "-+ #0";
    private static final int DEFAULT_PRECISION = 6;
    private static final LuaString QUOTED_RETURN = LuaString.of("\\r");
    private static final LuaString QUOTED_ZERO = LuaString.of("\\000");

    /// More than any width or precision.
    private static final int LONG_BYTES = 100;

    private final LuaState state;

    FormatText(LuaState state) {
        this.state = state;
    }

    /// What stands between `%` and the letter.
    ///
    /// @param precision -1 when there is none
    private record Spec(String flags, int width, int precision) {
        boolean has(char flag) {
            return flags.indexOf(flag) >= 0;
        }

        /// {@return the text filled up to the width} Zeros come after the sign or the `0x` at the start.
        String pad(String prefix, String body, boolean mayHaveZeros) {
            int missing = width - prefix.length() - body.length();
            if (missing <= 0) {
                return prefix + body;
            }
            if (has('-')) {
                return prefix + body + " ".repeat(missing);
            }
            return has('0') && mayHaveZeros
                    ? prefix + "0".repeat(missing) + body
                    : " ".repeat(missing) + prefix + body;
        }

        String sign(boolean negative) {
            return negative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
        }
    }

    Object format(Arguments arguments) {
        byte[] format = arguments.string(0).bytes();
        var result = new LuaBuffer(state, format.length + 32L);
        int argument = 0;
        int at = 0;
        while (at < format.length) {
            int c = format[at++];
            if (c != '%') {
                result.write(c);
                continue;
            }
            if (at < format.length && format[at] == '%') {
                result.write('%');
                at++;
                continue;
            }
            int letter = endOfSpec(format, at);
            Spec spec =
                    spec(
                            new String(
                                    format,
                                    at,
                                    letter - at,
                                    java.nio.charset.StandardCharsets.ISO_8859_1));
            at = letter + 1;
            state.step();
            write(result, letter < format.length ? format[letter] : 0, spec, arguments, ++argument);
        }
        return result.result();
    }

    private static int endOfSpec(byte[] format, int start) {
        int at = start;
        while (at < format.length && FLAGS.indexOf(format[at]) >= 0) {
            at++;
        }
        if (at - start > FLAGS.length()) {
            throw LuaError.inBuiltin("invalid format (repeated flags)");
        }
        at = skipDigits(format, at);
        if (at < format.length && format[at] == '.') {
            at = skipDigits(format, at + 1);
        }
        if (at < format.length && isDigit(format[at])) {
            throw LuaError.inBuiltin("invalid format (width or precision too long)");
        }
        return at;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static int skipDigits(byte[] format, int start) {
        int at = start;
        while (at < format.length && at < start + 2 && isDigit(format[at])) {
            at++;
        }
        return at;
    }

    private static Spec spec(String text) {
        int flags = 0;
        while (flags < text.length() && FLAGS.indexOf(text.charAt(flags)) >= 0) {
            flags++;
        }
        int point = text.indexOf('.');
        return new Spec(
                text.substring(0, flags),
                number(text.substring(flags, point < 0 ? text.length() : point)),
                point < 0 ? -1 : number(text.substring(point + 1)));
    }

    private static int number(String digits) {
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    private void write(LuaBuffer result, int letter, Spec spec, Arguments arguments, int number) {
        if (number >= arguments.count()) {
            throw arguments.bad(number, "no value");
        }
        if (letter == 'q') {
            quote(result, arguments.string(number));
            return;
        }
        if (letter == 's'
                && spec.precision < 0
                && arguments.string(number).length() >= LONG_BYTES) {
            // Only such a long string keeps its zero bytes.
            result.write(arguments.string(number));
            return;
        }
        String text =
                switch (letter) {
                    case 'c' -> character(arguments.number(number), spec);
                    case 'd', 'i' -> signed(LuaNumbers.toLong(arguments.number(number)), spec);
                    case 'o', 'u', 'x', 'X' ->
                            unsigned(LuaNumbers.toUnsigned(arguments.number(number)), letter, spec);
                    case 'e', 'E', 'f', 'g', 'G' -> real(arguments.number(number), letter, spec);

                    case 's' -> string(arguments.string(number), spec);
                    default ->
                            throw LuaError.inBuiltin(
                                    "invalid option '%"
                                            + (letter == 0 ? "" : (char) letter)
                                            + "' to 'format'");
                };
        result.write(LuaString.of(text));
    }

    private static String character(double value, Spec spec) {
        boolean fits = value >= Integer.MIN_VALUE && value <= Integer.MAX_VALUE;
        String text = spec.pad("", "" + (char) (fits ? (int) value & 0xFF : 0), false);
        int zero = text.indexOf(0);
        return zero < 0 ? text : text.substring(0, zero);
    }

    private static String signed(long value, Spec spec) {
        String digits = Long.toString(value);
        String size = value < 0 ? digits.substring(1) : digits;
        return spec.pad(spec.sign(value < 0), withPrecision(size, spec), spec.precision < 0);
    }

    private static String unsigned(long value, int letter, Spec spec) {
        String digits =
                switch (letter) {
                    case 'o' -> Long.toOctalString(value);
                    case 'u' -> Long.toUnsignedString(value);
                    case 'x' -> Long.toHexString(value);
                    default -> Long.toHexString(value).toUpperCase(java.util.Locale.ROOT);
                };
        String body = withPrecision(digits, spec);
        String prefix = "";
        if (spec.has('#') && letter == 'o') {
            prefix = body.startsWith("0") ? "" : "0";
        } else if (spec.has('#') && value != 0 && letter != 'u') {
            prefix = "0" + (char) letter;
        }
        return spec.pad(prefix, body, spec.precision < 0);
    }

    private static String withPrecision(String digits, Spec spec) {
        if (spec.precision == 0 && digits.equals("0")) {
            return "";
        }
        return "0".repeat(Math.max(0, spec.precision - digits.length())) + digits;
    }

    private static String string(LuaString value, Spec spec) {
        String text = value.abbreviated(LONG_BYTES);
        int zero = text.indexOf(0);
        String shown = zero < 0 ? text : text.substring(0, zero);
        if (spec.precision >= 0 && spec.precision < shown.length()) {
            shown = shown.substring(0, spec.precision);
        }
        return spec.pad("", shown, false);
    }

    private static void quote(LuaBuffer result, LuaString value) {
        result.write('"');
        for (byte c : value.bytes()) {
            switch (c) {
                case '"', '\\', '\n' -> {
                    result.write('\\');
                    result.write(c);
                }
                case '\r' -> result.write(QUOTED_RETURN);
                case 0 -> result.write(QUOTED_ZERO);
                default -> result.write(c);
            }
        }
        result.write('"');
    }

    // Numbers with a fraction

    /// {@return the number as `%g` writes it, with so many significant digits}
    static String general(double value, int precision) {
        return real(value, 'g', new Spec("", 0, precision));
    }

    private static String real(double value, int letter, Spec spec) {
        boolean negative = LuaNumbers.isNegative(value);
        boolean upper = letter == 'E' || letter == 'G';
        String sign = spec.sign(negative);
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            String name = Double.isNaN(value) ? "nan" : "inf";
            return spec.pad(sign, upper ? name.toUpperCase(java.util.Locale.ROOT) : name, false);
        }
        int precision = spec.precision < 0 ? DEFAULT_PRECISION : spec.precision;
        var size = new BigDecimal(Math.abs(value));
        boolean point = spec.has('#');
        String body =
                switch (letter) {
                    case 'f' -> plain(size, precision, point);
                    case 'e', 'E' -> scientific(size, precision, point);
                    default -> shorter(size, Math.max(1, precision), point);
                };
        return spec.pad(sign, upper ? body.toUpperCase(java.util.Locale.ROOT) : body, true);
    }

    private static String plain(BigDecimal size, int decimals, boolean point) {
        String text = size.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
        return decimals == 0 && point ? text + "." : text;
    }

    private static String scientific(BigDecimal size, int decimals, boolean point) {
        String digits;
        int exponent;
        if (size.signum() == 0) {
            digits = "0".repeat(decimals + 1);
            exponent = 0;
        } else {
            BigDecimal rounded = size.round(new MathContext(decimals + 1, RoundingMode.HALF_EVEN));
            digits = rounded.unscaledValue().toString();
            exponent = digits.length() - 1 - rounded.scale();
            digits += "0".repeat(Math.max(0, decimals + 1 - digits.length()));
        }
        String fraction = decimals == 0 ? (point ? "." : "") : "." + digits.substring(1);
        return digits.charAt(0) + fraction + LuaNumbers.exponentText(exponent);
    }

    private static String shorter(BigDecimal size, int digits, boolean point) {
        String text = scientific(size, digits - 1, point);
        int exponent = Integer.parseInt(text.substring(text.indexOf('e') + 1).replace("+", ""));
        if (exponent < -4 || exponent >= digits) {
            int e = text.indexOf('e');
            return (point ? text.substring(0, e) : withoutZeros(text.substring(0, e)))
                    + text.substring(e);
        }
        String plain = plain(size, digits - 1 - exponent, point);
        return point ? plain : withoutZeros(plain);
    }

    private static String withoutZeros(String text) {
        if (text.indexOf('.') < 0) {
            return text;
        }
        int end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
    }
}
