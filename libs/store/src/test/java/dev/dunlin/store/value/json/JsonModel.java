// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// JSON as maps, lists, strings and numbers of the JDK, with a slow parser that shares nothing with the real one.
final class JsonModel {
    enum Literal {
        NULL,
        TRUE,
        FALSE
    }

    private static final String STRING =
            "\"(?:[^\"\\\\\\x00-\\x1f]|\\\\[\"\\\\/bfnrt]|\\\\u\\p{XDigit}{4})*+\"";
    private static final String NUMBER = "-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][-+]?\\d+)?";
    private static final Pattern TOKEN =
            Pattern.compile(
                    "\\G[ \t\r\n]*("
                            + STRING
                            + "|"
                            + NUMBER
                            + "|true|false|null|[\\[\\]{},:]|\\z)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u....|.)");

    private final Matcher tokens;

    private JsonModel(String text) {
        tokens = TOKEN.matcher(text);
    }

    /// @throws IllegalArgumentException if the text is invalid
    static Object parse(String text) {
        var parser = new JsonModel(text);
        Object value = parser.value(parser.next());
        require(parser.next().isEmpty());
        return value;
    }

    private String next() {
        require(tokens.find());
        return tokens.group(1);
    }

    private Object value(String token) {
        return switch (token) {
            case "null", "true", "false" -> Literal.valueOf(token.toUpperCase(Locale.ROOT));
            case "[" -> container("]");
            case "{" -> container("}");
            default -> token.startsWith("\"") ? string(token) : number(token);
        };
    }

    private Object container(String end) {
        List<Object> elements = new ArrayList<>();
        Map<String, Object> members = new LinkedHashMap<>();
        for (String token = next(); !token.equals(end); token = next()) {
            if (elements.size() + members.size() > 0) {
                require(token.equals(","));
                token = next();
            }
            if (end.equals("]")) {
                elements.add(value(token));
            } else {
                require(token.startsWith("\"") && next().equals(":"));
                members.put(string(token), value(next()));
            }
        }
        return end.equals("]") ? elements : members;
    }

    private static String string(String token) {
        String text =
                ESCAPE.matcher(token.substring(1, token.length() - 1))
                        .replaceAll(found -> Matcher.quoteReplacement(unescaped(found.group(1))));
        require(UTF_8.newEncoder().canEncode(text));
        return text;
    }

    private static String unescaped(String escape) {
        if (escape.length() > 1) {
            return Character.toString(Integer.parseInt(escape.substring(1), 16));
        }
        return escape.equals("/") ? escape : ("\\" + escape).translateEscapes();
    }

    private static Object number(String token) {
        if (token.matches("0|-?[1-9]\\d*")) {
            var integer = new BigInteger(token);
            if (integer.bitLength() <= (integer.signum() < 0 ? 63 : 64)) {
                return integer;
            }
        }
        double value = Double.parseDouble(token);
        require(Double.isFinite(value));
        return value;
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("invalid JSON");
        }
    }

    /// {@return valid text with at most so many levels}
    static String randomText(Random r, int levels) {
        int children = levels == 1 && r.nextInt(20) == 0 ? 60 + r.nextInt(80) : r.nextInt(5);
        return switch (r.nextInt(levels > 0 ? 12 : 6)) {
            case 0 ->
                    pick(
                            r,
                            "null",
                            " true",
                            "false\n",
                            "-0",
                            "18446744073709551615",
                            "-9223372036854775808");
            case 1 -> "" + (r.nextLong() >> r.nextInt(64));
            case 2 ->
                    (r.nextInt() >> r.nextInt(32))
                            + "."
                            + "0".repeat(r.nextInt(6))
                            + r.nextInt(100);
            case 3 -> "" + r.nextGaussian() * Math.pow(10, r.nextInt(-25, 25));
            case 4, 5 -> randomString(r);
            case 6, 7, 8 ->
                    Stream.generate(() -> randomText(r, levels - 1))
                            .limit(children)
                            .collect(Collectors.joining(",", "[", "]"));
            default ->
                    Stream.generate(() -> randomName(r, children) + ":" + randomText(r, levels - 1))
                            .limit(children)
                            .collect(Collectors.joining(" ,\t", "{", "}"));
        };
    }

    private static String randomName(Random r, int members) {
        return r.nextInt(9) == 0
                ? randomString(r)
                : pick(r, "\"m", "\"m", "\"\\u006d") + r.nextInt(2 * members) + "\"";
    }

    static String randomString(Random r) {
        return Stream.generate(() ->
                        pick(
                                r,
                                "a",
                                "some text",
                                "é€🐦",
                                "\\n\\\\\\/\\\"",
                                "\\u001f\\u20AC",
                                "\\ud83d\\udc26",
                                "x".repeat(127)))
                .limit(r.nextInt(4))
                .collect(Collectors.joining("", "\"", "\""));
    }

    private static String pick(Random r, String... choices) {
        return choices[r.nextInt(choices.length)];
    }
}
