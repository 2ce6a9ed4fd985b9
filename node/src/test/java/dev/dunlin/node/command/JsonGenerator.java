// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.many;
import static dev.dunlin.node.command.CommandGenerator.pick;
import static dev.dunlin.node.command.CommandGenerator.with;
import static dev.dunlin.node.command.CommandGenerator.words;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Random JSON commands. They avoid what RedisJSON 2.8 does differently from Redis 8.8, which recorded replies check:
/// no deletion empties the root, no integer overflows, and no path has a filter. Nor does a command fail after some of
/// its matches. Nor does a result depend on the order in which the matches are changed.
final class JsonGenerator {
    private JsonGenerator() {}

    static List<String> next(Random r) {
        String key = key(r);
        return switch (r.nextInt(32)) {
            case 0, 1, 2, 3 ->
                    with(words("JSON.SET", key, pick(r, "$", "."), document(r)), condition(r));
            case 4, 5, 6 -> with(placing(r, "JSON.SET", key), condition(r));
            case 7 -> placing(r, "JSON.MERGE", key);
            case 8 -> words("JSON.MERGE", key, "$", document(r));
            case 9 ->
                    with(with(words("JSON.MSET"), triple(r, key)), triple(r, pick(r, key, key(r))));
            case 10, 11 -> words(pick(r, "JSON.DEL", "JSON.FORGET", "JSON.CLEAR"), key, path(r));
            case 12, 13 ->
                    words("JSON.NUMINCRBY", key, path(r), r.nextInt(9) == 0 ? text(r) : number(r));
            case 14 -> words("JSON.NUMMULTBY", key, path(r), pick(r, "2", "-1", "0.5", "1.1", "0"));
            case 15 -> words("JSON.NUMPOWBY", key, path(r), pick(r, "0", "1", "1.0"));
            case 16 -> words("JSON.TOGGLE", key, path(r));
            case 17 -> words("JSON.STRAPPEND", key, path(r), pick(r, string(r), string(r), "1"));
            case 18, 19, 20, 21 -> ofArray(r, key);
            case 22 ->
                    r.nextInt(4) > 0
                            ? words("TYPE", key)
                            : pick(r, words("JSON.DEL", key), words("SET", "text", "1"));
            default -> read(r, key);
        };
    }

    private static List<String> read(Random r, String key) {
        return switch (r.nextInt(10)) {
            case 0, 1, 2 -> words("JSON.GET", key);
            case 3 -> words("JSON.GET", key, path(r));
            case 4 -> words("JSON.GET", key, "INDENT", "_", "NEWLINE", "/", path(r), "SPACE", "~");
            case 5 -> words("JSON.MGET", key, key(r), path(r));
            case 6 ->
                    with(
                            words("JSON.ARRINDEX", key, path(r), value(r, 1)),
                            words(index(r), index(r)).subList(0, r.nextInt(3)));
            default ->
                    words(
                            "JSON."
                                    + pick(
                                            r, "TYPE", "STRLEN", "ARRLEN", "OBJLEN", "OBJKEYS",
                                            "RESP"),
                            key,
                            pick(r, path(r), path(r), "$..*", "."));
        };
    }

    private static List<String> ofArray(Random r, String key) {
        // RedisJSON fails if a change to an outer array puts another kind of value in the place of
        // an inner one.
        String flat = path(r).replace("..", ".").replaceFirst("^\\.?(\\w.*[*,:])", "\\$.$1");
        return switch (r.nextInt(6)) {
            case 0, 1 -> with(words("JSON.ARRAPPEND", key, path(r)), many(r, 3, () -> text(r)));
            case 2 -> words("JSON.ARRINSERT", key, flat, "0", text(r));
            case 3 -> words("JSON.ARRINSERT", key, pick(r, "$.b", "b"), index(r), text(r), text(r));
            case 4 -> with(words("JSON.ARRPOP", key, flat), pick(r, words(), words(index(r))));
            default -> words("JSON.ARRTRIM", key, flat, index(r), index(r));
        };
    }

    private static String key(Random r) {
        return r.nextInt(40) == 0 ? "text" : "j" + r.nextInt(3);
    }

    private static List<String> triple(Random r, String key) {
        return r.nextInt(3) == 0
                ? words(key, "$", withoutArrays(() -> "{\"id\":1,\"a\":" + object(r, 2) + "}"))
                : words(key, path(r).replace("..", "."), withoutArrays(() -> text(r)));
    }

    private static List<String> placing(Random r, String command, String key) {
        String path = path(r);
        if (command.equals("JSON.SET") && path.contains("..")) {
            return words(command, key, path, value(r, 0));
        }
        return words(
                command, key, path, path.contains("..") ? withoutArrays(() -> text(r)) : text(r));
    }

    /// RedisJSON 2.8 ends its server if one command replaces an object by an array, and then one of its members.
    private static String withoutArrays(Supplier<String> texts) {
        return Stream.generate(texts).filter(text -> !text.contains("[")).findFirst().orElseThrow();
    }

    private static List<String> condition(Random r) {
        return r.nextInt(5) > 0 ? words() : words(pick(r, "NX", "XX", "xx", "other"));
    }

    private static String index(Random r) {
        return "" + r.nextInt(-5, 6);
    }

    /// {@return a path that never selects the root or its member `id`}
    private static String path(Random r) {
        var path =
                new StringBuilder(pick(r, "$.", "$.", "$..", "$..", ".", ""))
                        .append(pick(r, "a", "b", "c"));
        for (int i = pick(r, 0, 0, 1, 1, 1, 2); i > 0; i--) {
            boolean descends = path.indexOf("..") >= 0;
            path.append(
                    pick(
                            r,
                            ".a",
                            ".b",
                            "[\"d\"]",
                            ".*",
                            "[*]",
                            "[0]",
                            "[-1]",
                            "[2,0]",
                            "[1:]",
                            "[\"c\",\"a\"]",
                            descends ? ".*" : "..*"));
        }
        return path.toString();
    }

    private static String document(Random r) {
        return "{\"id\":1,\"a\":%s,\"b\":%s,\"c\":%s}"
                .formatted(object(r, 2), array(r, 2), value(r, 1));
    }

    private static String text(Random r) {
        return r.nextInt(30) == 0
                ? pick(r, "{", "[1,]", "01", "tru", "1e400", "\"\\x\"")
                : value(r, 2);
    }

    private static String value(Random r, int levels) {
        return switch (r.nextInt(levels > 0 ? 7 : 4)) {
            case 0, 1 -> number(r);
            case 2 -> string(r);
            case 3 -> pick(r, "true", "false", "null");
            case 4 -> array(r, levels);
            default -> object(r, levels);
        };
    }

    private static String array(Random r, int levels) {
        return Stream.generate(() -> value(r, levels - 1))
                .limit(r.nextInt(5))
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String object(Random r, int levels) {
        return Stream.generate(() ->
                        "\""
                                + pick(r, "a", "b", "c", "d", "9", "10")
                                + "\":"
                                + value(r, levels - 1))
                .limit(r.nextInt(7))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String number(Random r) {
        return r.nextBoolean()
                ? "" + r.nextInt(4)
                : pick(r, "2.0", "-0.5", "10.50", "1E2", "0.000001", "268435455", "-5000000000");
    }

    private static String string(Random r) {
        return "\"" + pick(r, "", "s", "two words", "\\n\\\"", "\\u00e9\\ud83d\\udc26") + "\"";
    }
}
