// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Commands that are sent together: one, or a transaction.
///
/// In the text of a step, ` ; ` separates commands, and the first word with a colon is the key that selects the shard.
///
/// | Text | Stands for |
/// |---|---|
/// | `<user>` | the request's user; a few users are much more active than the others |
/// | `<group>` | one of a few queues or boards, chosen by that user |
/// | `<id>` | a number that no other request has |
/// | `<n>` | a random number below 1,000 |
/// | `<ms>` | the Unix time |
/// | `<text=20-300>` | from 20 to 300 characters |
/// | `@NAME`, `%NAME` | the SHA-1 and the text of a [LuaScript] |
///
/// @param commands the words of each command
/// @param key the word that selects the shard; it has no random part outside its hash tag
/// @param scripts those that the server must have loaded
record Step(List<List<List<Part>>> commands, List<Part> key, List<LuaScript> scripts) {
    private static final Pattern VARIABLE = Pattern.compile("<([a-z]+)(?:=(\\d+)-(\\d+))?>");

    private static final Set<String> READS =
            Set.of(
                    "EXISTS",
                    "GET",
                    "HGETALL",
                    "HLEN",
                    "HMGET",
                    "LLEN",
                    "LRANGE",
                    "MGET",
                    "SINTERCARD",
                    "SISMEMBER",
                    "SMEMBERS",
                    "SPUBLISH",
                    "TTL",
                    "ZRANGE",
                    "ZRANGEBYSCORE",
                    "ZREVRANGEBYSCORE",
                    "ZREVRANK");

    /// A piece of a word.
    sealed interface Part {}

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Literal(byte[] bytes) implements Part {}

    record Text(int bytesMin, int bytesMax) implements Part {}

    enum Variable implements Part {
        USER,
        GROUP,
        ID,
        N,
        MS
    }

    /// @param afterWrites a command that follows the step if that writes, or no words
    static Step parse(String text, List<String> afterWrites) {
        List<List<List<Part>>> commands = new ArrayList<>();
        List<LuaScript> scripts = new ArrayList<>();
        List<Part> key = List.of();
        for (String command : text.split(" ; ", -1)) {
            List<List<Part>> words = new ArrayList<>();
            for (String word : command.split(" ", -1)) {
                words.add(
                        switch (word.charAt(0)) {
                            case '@' -> {
                                scripts.add(LuaScript.valueOf(word.substring(1)));
                                yield literal(scripts.getLast().sha());
                            }
                            case '%' -> literal(LuaScript.valueOf(word.substring(1)).text());
                            default -> parts(word);
                        });
                if (key.isEmpty() && word.contains(":")) {
                    key = words.getLast();
                }
            }
            commands.add(words);
        }
        if (!afterWrites.isEmpty() && !READS.contains(text.substring(0, text.indexOf(' ')))) {
            commands.add(afterWrites.stream().map(Step::literal).toList());
        }
        return new Step(commands, key, scripts);
    }

    /// {@return commands without variables or a key}
    static Step verbatim(List<List<String>> commands) {
        return new Step(
                commands.stream().map(words -> words.stream().map(Step::literal).toList()).toList(),
                List.of(),
                List.of());
    }

    private static List<Part> literal(String text) {
        return List.of(new Literal(text.getBytes(US_ASCII)));
    }

    private static List<Part> parts(String word) {
        List<Part> parts = new ArrayList<>();
        Matcher variable = VARIABLE.matcher(word);
        int at = 0;
        while (variable.find()) {
            parts.addAll(literal(word.substring(at, variable.start())));
            parts.add(
                    variable.group(2) == null
                            ? Variable.valueOf(variable.group(1).toUpperCase(Locale.ROOT))
                            : new Text(
                                    Integer.parseInt(variable.group(2)),
                                    Integer.parseInt(variable.group(3))));
            at = variable.end();
        }
        parts.addAll(literal(word.substring(at)));
        return parts;
    }
}
