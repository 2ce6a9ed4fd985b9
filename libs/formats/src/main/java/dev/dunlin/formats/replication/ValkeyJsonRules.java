// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Some JSON commands leave other data in Valkey than in Redis and Dunlin (ADR 80). These rules hold for both directions.
///
/// A command is given as the number of its words, and a function that returns one. Documents are not asked for.
///
/// Thread: stateless.
public final class ValkeyJsonRules {
    /// Valkey reads `/` and `~` in the name of a new member as in a JSON Pointer. The servers read escapes and blanks
    /// differently.
    private static final String QUOTED_NAME = "[^'\"\\\\/~*?,\\x00-\\x20]++";

    private static final String NAME = "[^'\"\\\\/~*?,\\x00-\\x20.\\[\\]()<>=!|&]++";
    private static final String BRACKETS =
            "\\[(?:0|[1-9]\\d{0,8}|'" + QUOTED_NAME + "'|\"" + QUOTED_NAME + "\")]";

    /// The paths that both servers read alike: single names, and indexes from the start. Valkey reads `$a` as `$.a`.
    private static final Pattern PLAIN =
            Pattern.compile(
                    "\\.|(?:\\$|\\.?(?!\\$)%1$s|\\.?%2$s)(?:\\.%1$s|%2$s)*+"
                            .formatted(NAME, BRACKETS));

    /// One name or index of a plain path.
    private static final Pattern STEP =
            Pattern.compile("(?<=\\[['\"])" + QUOTED_NAME + "|(?!^\\$)" + NAME);

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

    private ValkeyJsonRules() {}

    /// {@return why a JSON write cannot be applied with Valkey's result, or null if it can} The text follows the
    /// command's name. [#keysLosingTtl] has the one difference that is not named here.
    public static @Nullable String refusal(int count, IntFunction<String> word) {
        String difference = difference(count, word);
        return difference == null ? null : "may leave other data in Valkey, which " + difference;
    }

    private static @Nullable String difference(int count, IntFunction<String> word) {
        if (paths(count, word).anyMatch(at -> !PLAIN.matcher(word.apply(at)).matches())) {
            return "has its own rules for paths other than plain names and indexes";
        }
        return switch (name(word)) {
            case "JSON.SET", "JSON.TOGGLE", "JSON.ARRAPPEND", "JSON.ARRINSERT", "JSON.ARRPOP" ->
                    null;
            case "JSON.MSET" ->
                    pathsOverlap(count, word)
                            ? "lets a path see the earlier changes of the command"
                            : null;
            case "JSON.ARRTRIM" ->
                    IntStream.range(3, count).anyMatch(at -> word.apply(at).startsWith("-"))
                            ? "does not count negative indexes from the end"
                            : null;
            case "JSON.STRAPPEND" ->
                    word.apply(count - 1).contains("\\u0000")
                            ? "ends a string at a zero byte"
                            : null;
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

    /// {@return whether one plain path of a key equals another, or leads through it}
    private static boolean pathsOverlap(int count, IntFunction<String> word) {
        Map<String, TreeSet<String>> byKey = new HashMap<>();
        for (int at = 2; at < count; at += 3) {
            String steps =
                    STEP.matcher(word.apply(at))
                            .results()
                            .map(step -> step.group() + "/")
                            .collect(joining());
            TreeSet<String> others =
                    byKey.computeIfAbsent(word.apply(at - 1), _ -> new TreeSet<>());
            String before = others.floor(steps);
            String after = others.ceiling(steps);
            if ((before != null && steps.startsWith(before))
                    || (after != null && after.startsWith(steps))) {
                return true;
            }
            others.add(steps);
        }
        return false;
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
