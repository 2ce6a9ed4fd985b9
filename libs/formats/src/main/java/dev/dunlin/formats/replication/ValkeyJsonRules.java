// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Valkey logs a JSON command as it was sent, but some leave other data there than in Redis and Dunlin (ADR 80).
///
/// A command is given as the number of its words, and a function that returns one. Documents are not asked for.
///
/// Thread: stateless.
public final class ValkeyJsonRules {
    /// A wildcard, filter, union, slice, negative index or descent; or a blank or escape, which they read differently.
    private static final Pattern NOT_PLAIN = Pattern.compile("[*?,\\\\\\s]|\\.\\.|\\[-|\\[\\d*:");

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

    private ValkeyJsonRules() {}

    /// {@return why a JSON write cannot be applied with Valkey's result, or null if it can} The text follows the
    /// command's name. [#keysLosingTtl] has the one difference that is not named here.
    public static @Nullable String refusal(int count, IntFunction<String> word) {
        String difference = difference(count, word);
        return difference == null ? null : "may leave other data in Valkey, which " + difference;
    }

    private static @Nullable String difference(int count, IntFunction<String> word) {
        if (paths(count, word).anyMatch(at -> NOT_PLAIN.matcher(word.apply(at)).find())) {
            return "has its own rules for paths other than plain names and indexes";
        }
        return switch (name(word)) {
            case "JSON.SET",
                    "JSON.MSET",
                    "JSON.TOGGLE",
                    "JSON.STRAPPEND",
                    "JSON.ARRAPPEND",
                    "JSON.ARRINSERT",
                    "JSON.ARRPOP",
                    "JSON.ARRTRIM" ->
                    null;
            case "JSON.DEL", "JSON.FORGET" ->
                    count < 3 || isRoot(word.apply(2))
                            ? null
                            : "keeps the order of members, and an empty document";
            case "JSON.NUMINCRBY" ->
                    INTEGER.matcher(word.apply(count - 1)).matches()
                            ? null
                            : "turns a whole result into an integer";
            case "JSON.NUMMULTBY" -> "turns a whole result into an integer";
            case "JSON.CLEAR" -> "also clears strings and booleans";
            default -> "has unknown rules for it";
        };
    }

    /// {@return the positions of the keys whose whole document is replaced} Valkey removes their TTL.
    public static List<Integer> keysLosingTtl(int count, IntFunction<String> word) {
        // NX replaces nothing.
        boolean replaces =
                name(word).equals("JSON.MSET")
                        || (name(word).equals("JSON.SET")
                                && !(count > 4 && word.apply(4).equalsIgnoreCase("NX")));
        return paths(count, word)
                .filter(at -> replaces && isRoot(word.apply(at)))
                .mapToObj(at -> at - 1)
                .toList();
    }

    private static IntStream paths(int count, IntFunction<String> word) {
        return switch (name(word)) {
            case "JSON.MSET" -> IntStream.iterate(2, at -> at < count, at -> at + 3);
            case "JSON.STRAPPEND" -> IntStream.range(2, Math.min(3, count - 1));
            default -> IntStream.range(2, Math.min(3, count));
        };
    }

    private static String name(IntFunction<String> word) {
        return word.apply(0).toUpperCase(Locale.ROOT);
    }

    private static boolean isRoot(String path) {
        return path.equals("$") || path.equals(".");
    }
}
