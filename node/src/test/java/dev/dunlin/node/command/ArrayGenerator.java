// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.many;
import static dev.dunlin.node.command.CommandGenerator.nonsense;
import static dev.dunlin.node.command.CommandGenerator.options;
import static dev.dunlin.node.command.CommandGenerator.pick;
import static dev.dunlin.node.command.CommandGenerator.with;
import static dev.dunlin.node.command.CommandGenerator.words;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Random commands about arrays. Indexes are dense in some keys and far apart in others, and some values are longer than a node.
final class ArrayGenerator {
    private ArrayGenerator() {}

    static List<String> next(Random r) {
        return switch (r.nextInt(40)) {
            case 0, 1, 2, 3 -> with(words("ARSET", key(r), index(r)), values(r));
            case 4, 5, 6 -> armset(r);
            case 7, 8 -> with(words("ARINSERT", key(r)), values(r));
            case 9, 10, 11 ->
                    with(words("ARRING", ring(r), r.nextInt(12) == 0 ? size(r) : "150"), values(r));
            case 12 ->
                    words(
                            "ARSEEK",
                            anyKey(r),
                            r.nextInt(8) == 0 ? "18446744073709551615" : index(r));
            case 13, 14 -> with(words("ARDEL", anyKey(r)), many(r, 6, () -> index(r)));
            case 15 ->
                    with(
                            with(words("ARDELRANGE", anyKey(r)), near(r)),
                            r.nextInt(4) == 0 ? range(r) : words());
            case 16, 17 -> words("ARGET", anyKey(r), index(r));
            case 18 -> with(words("ARMGET", anyKey(r)), many(r, 6, () -> index(r)));
            case 19, 20 ->
                    with(
                            words("ARGETRANGE", anyKey(r)),
                            r.nextInt(10) == 0 ? words("1", "1000001") : near(r));
            case 21, 22 ->
                    with(
                            with(words("ARSCAN", anyKey(r)), range(r)),
                            pick(
                                    r,
                                    words("LIMIT", "" + r.nextInt(200)),
                                    words("LIMIT", "3"),
                                    words(),
                                    words("LIMIT")));
            case 23, 24 ->
                    with(
                            words("ARLASTITEMS", anyKey(r), size(r)),
                            pick(r, words(), words(), words("REV"), words("rev"), words("x")));
            case 25, 26 -> words(pick(r, "ARLEN", "ARCOUNT", "ARNEXT"), anyKey(r));
            case 27 ->
                    with(words("ARINFO", anyKey(r)), pick(r, words(), words("FULL"), words("x")));
            case 28, 29, 30 ->
                    with(
                            with(words("AROP", anyKey(r)), r.nextBoolean() ? near(r) : range(r)),
                            operation(r));
            case 31, 32, 33, 34, 35 -> argrep(r);
            case 36 -> words("COPY", anyKey(r), anyKey(r), "REPLACE");
            case 37 ->
                    pick(
                            r,
                            words("TYPE", anyKey(r)),
                            words("OBJECT", "ENCODING", anyKey(r)),
                            words("SET", "text", "x"),
                            words("DEBUG", "DIGEST-VALUE", "small"),
                            words("ARSET", "small", "" + r.nextInt(50), value(r)));
            case 38 ->
                    r.nextInt(5) == 0
                            ? words("DEL", anyKey(r))
                            : words("PEXPIREAT", anyKey(r), "9999999999999");
            default ->
                    nonsense(
                            r,
                            "ARSET",
                            "ARMSET",
                            "ARDEL",
                            "ARDELRANGE",
                            "ARGET",
                            "ARMGET",
                            "ARSCAN",
                            "ARLASTITEMS",
                            "AROP",
                            "ARGREP",
                            "ARSEEK",
                            "ARINFO");
        };
    }

    private static String key(Random r) {
        return r.nextInt(40) == 0 ? "text" : "a" + r.nextInt(3);
    }

    private static String ring(Random r) {
        return r.nextInt(10) == 0 ? key(r) : "ring" + r.nextInt(2);
    }

    private static String anyKey(Random r) {
        return r.nextInt(3) == 0 ? ring(r) : key(r);
    }

    private static String size(Random r) {
        return r.nextInt(8) == 0
                ? pick(r, "0", "-1", "x", "1000000")
                : "" + r.nextInt(pick(r, 5, 300));
    }

    private static long number(Random r) {
        return switch (r.nextInt(12)) {
            case 0 -> r.nextInt(200_000);
            case 1 -> pick(r, 1L << 32, Long.MAX_VALUE - 50, -102L) + r.nextInt(100);
            case 2, 3 -> r.nextInt(20);
            default -> r.nextInt(700);
        };
    }

    private static String index(Random r) {
        return r.nextInt(40) == 0
                ? pick(
                        r,
                        "-1",
                        "x",
                        "",
                        "+5",
                        " 7",
                        "007",
                        "-0",
                        "5 ",
                        "18446744073709551614",
                        "18446744073709551615",
                        "18446744073709551616")
                : Long.toUnsignedString(number(r));
    }

    private static List<String> range(Random r) {
        return r.nextInt(4) == 0 ? words("0", "18446744073709551614") : words(index(r), index(r));
    }

    private static List<String> near(Random r) {
        long from = number(r);
        return words(
                Long.toUnsignedString(from), Long.toUnsignedString(from + r.nextInt(300) - 150));
    }

    private static List<String> values(Random r) {
        return many(r, pick(r, 2, 2, 40), () -> value(r));
    }

    private static String value(Random r) {
        return switch (r.nextInt(20)) {
            case 0 -> "long ".repeat(r.nextInt(pick(r, 100, 600)));
            case 1 ->
                    pick(
                            r,
                            "",
                            "inf",
                            "-inf",
                            "nan",
                            "0x10",
                            "1e3",
                            "+5",
                            " 1",
                            "1.",
                            ".5",
                            "007",
                            "1.0",
                            "9223372036854775807",
                            // In Redis, `$` also matches before a zero byte.
                            "\0\u00e9\u00c9",
                            "a\nb");
            case 2, 3, 4 -> r.nextInt(2000) / 8.0 - 100 + "";
            case 5 -> r.nextInt(pick(r, 100, Integer.MAX_VALUE)) + "." + r.nextInt(1000);
            case 6, 7, 8, 9, 10 -> "" + (r.nextInt(2000) - 100);
            default ->
                    String.join(
                            "",
                            many(
                                    r,
                                    4,
                                    () ->
                                            pick(
                                                    r, "a", "b", "ab", "A", "B", " ", "1", "_", ".",
                                                    "-")));
        };
    }

    private static List<String> armset(Random r) {
        List<String> command = new ArrayList<>(words("ARMSET", key(r)));
        for (int i = r.nextInt(8); i >= 0; i--) {
            command.addAll(words(index(r), value(r)));
        }
        return command;
    }

    private static List<String> operation(Random r) {
        return r.nextInt(6) == 0
                ? words("MATCH", value(r))
                : words(
                        pick(
                                r, "SUM", "sum", "MIN", "MAX", "AND", "OR", "XOR", "USED", "MATCH",
                                "x"));
    }

    private static List<String> argrep(Random r) {
        List<String> command =
                new ArrayList<>(
                        with(
                                words("ARGREP", anyKey(r)),
                                pick(r, words("-", "+"), words("+", "-"), range(r), near(r))));
        for (int i = r.nextInt(3); i >= 0; i--) {
            command.addAll(
                    switch (r.nextInt(6)) {
                        case 0 -> words("EXACT", value(r));
                        case 1 -> words("match", value(r));
                        case 2 ->
                                words(
                                        "GLOB",
                                        String.join(
                                                "",
                                                many(
                                                        r,
                                                        4,
                                                        () ->
                                                                pick(
                                                                        r, "*", "*", "?", "a", "B",
                                                                        "[a-b]", "[^A]", "[A-b]",
                                                                        "\\a", "1"))));
                        default ->
                                words(
                                        "RE",
                                        regex(r, 2)
                                                + (r.nextInt(20) == 0
                                                        ? pick(
                                                                r, "(", "[a", "\\", "a{2,1}", "a**",
                                                                "a{300}", "[b-a]", "[[:x:]]", "a{1")
                                                        : ""));
                    });
        }
        return with(
                command,
                options(
                        r,
                        3,
                        List.of(
                                words("AND"),
                                words("OR"),
                                words("NOCASE"),
                                words("nocase"),
                                words("WITHVALUES"),
                                words("LIMIT", "" + r.nextInt(20)))));
    }

    private static String regex(Random r, int depth) {
        String branch =
                String.join(
                        "",
                        many(
                                r,
                                3,
                                () ->
                                        atom(r, depth)
                                                + pick(
                                                        r, "", "", "", "*", "+", "?", "{2}",
                                                        "{1,2}", "{2,}")));
        // Redis misses empty matches in an expression with anchors, so anchors come only around
        // something that cannot be empty.
        boolean anchored = depth == 2 && r.nextBoolean();
        return (anchored ? pick(r, "^", "^", "") + atom(r, 0) + branch + pick(r, "$", "") : branch)
                + (depth > 0 && r.nextInt(5) == 0 ? "|" + regex(r, depth) : "");
    }

    private static String atom(Random r, int depth) {
        return depth > 0 && r.nextInt(6) == 0
                ? pick(r, "(", "(?:", "(?i:") + regex(r, depth - 1) + ")"
                : pick(
                        r,
                        "a",
                        "b",
                        "A",
                        "1",
                        ".",
                        "\\.",
                        "\\d",
                        "\\w",
                        "\\s",
                        "\\S",
                        "\\x31",
                        "[ab]",
                        "[^a]",
                        "[a-c1]",
                        "[]a]",
                        "[a-]",
                        "[[:upper:]]",
                        "[^[:alpha:]]",
                        "\u00e9");
    }
}
