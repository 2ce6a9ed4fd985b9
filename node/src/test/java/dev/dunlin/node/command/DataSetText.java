// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Everything that a server holds in its selected database, as text that is the same for equal data on any server.
public final class DataSetText {
    /// How much of the consumers of streams is compared.
    public enum Detail {
        /// Everything, for a copy of a data set.
        EXACT,
        /// Not the times at which they were seen and active, nor the number of duplicates. A log does not have those.
        OF_LOG,
        /// Nor the times of deliveries, which a replica of Redis or Valkey lowers to its own clock.
        OF_REDIS_REPLICA,
        /// Nor `entries-read` and `lag`, which Valkey counts in another way.
        OF_VALKEY_REPLICA
    }

    /// Between a key and its element. No byte is this char, so two lines cannot get the same name.
    private static final String PART = " \u2192 ";

    private DataSetText() {}

    /// {@return a line for each key, for each element of a hash, set or sorted set, and for the functions}
    static Map<String, String> of(RespConnection server, Detail detail) throws IOException {
        Map<String, String> lines = new TreeMap<>();
        for (Reply name : server.call("KEYS", "*").elements()) {
            String key = name.string();
            String type = server.call("TYPE", key).text();
            lines.put(
                    key,
                    type
                            + " "
                            + server.call("PEXPIRETIME", key)
                            + " "
                            + value(server, key, type, detail, lines));
        }
        lines.put(" functions", server.call("FUNCTION", "LIST", "WITHCODE").toString());
        return lines;
    }

    private static Object value(
            RespConnection server,
            String key,
            String type,
            Detail detail,
            Map<String, String> lines)
            throws IOException {
        if (type.equals("vectorset")) {
            for (Reply element : server.call("VRANGE", key, "-", "+").elements()) {
                String name = element.string();
                lines.put(
                        key + PART + name,
                        server.call("VGETATTR", key, name)
                                + " "
                                + server.call("VEMB", key, name, "RAW").elements().get(1));
            }
            return "";
        }
        Reply value = server.call(DifferentialRun.content(type, key));
        switch (type) {
            case "stream" -> {
                return stream(value, detail);
            }
            case "array" -> {
                return value + " " + server.call("ARNEXT", key);
            }
            case "hash", "set", "zset" -> {}
            default -> {
                return value;
            }
        }
        List<Reply> elements = value.elements();
        for (int i = 0; i < elements.size(); i += type.equals("set") ? 1 : 2) {
            String element = elements.get(i).string();
            lines.put(
                    key + PART + element,
                    switch (type) {
                        case "hash" ->
                                elements.get(i + 1)
                                        + " "
                                        + server.call("HPEXPIRETIME", key, "FIELDS", "1", element);
                        // The servers print scores in different ways, and some keep no -0.
                        case "zset" ->
                                ""
                                        + (Double.parseDouble(
                                                        elements.get(i + 1)
                                                                .string()
                                                                .replace("inf", "Infinity"))
                                                + 0.0);
                        default -> "";
                    });
        }
        return "";
    }

    public static String stream(Reply info, Detail detail) {
        Reply kept = StreamDifferences.without(info, Set.of("radix-tree-nodes", "radix-tree-keys"));
        if (detail != Detail.EXACT) {
            kept =
                    StreamDifferences.without(
                            kept, Set.of("seen-time", "active-time", "iids-duplicates"));
        }
        if (detail == Detail.OF_VALKEY_REPLICA) {
            kept = StreamDifferences.without(kept, Set.of("entries-read", "lag"));
        }
        String text =
                StreamDifferences.withoutUnused(kept, new Reply('*', "", List.of())).toString();
        text = detail == Detail.EXACT ? text : withPossibleCounts(text);
        return detail.compareTo(Detail.OF_LOG) > 0
                ? text.replaceAll(":\\d{13},", ":<time>,")
                : text;
    }

    /// After a wrong ENTRIESREAD or ENTRIESADDED, Redis and Valkey can count more entries as read than were added. Their copies lower that count.
    static String withPossibleCounts(String stream) {
        Matcher added = Pattern.compile("\"entries-added\", :(\\d+)").matcher(stream);
        long readMax = added.find() ? Long.parseLong(added.group(1)) : Long.MAX_VALUE;
        return Pattern.compile("(?<=\"entries-read\", :)\\d+")
                .matcher(stream)
                .replaceAll(read -> "" + Math.min(readMax, Long.parseLong(read.group())))
                .replaceAll("(?<=\"lag\", :)-\\d+", "0");
    }

    /// Fails with the first few lines that differ.
    static void assertSame(String what, Map<String, String> actual, Map<String, String> expected) {
        assertThat(expected).as(what).hasSizeGreaterThan(2);
        assertThat(differences(actual, expected))
                .as("%s, -Dseed=%d", what, Seeds.LONG_RUN)
                .isEmpty();
    }

    /// {@return the first few lines that differ}
    public static List<String> differences(
            Map<String, String> actual, Map<String, String> expected) {
        return Stream.concat(actual.keySet().stream(), expected.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(actual.get(key), expected.get(key)))
                .limit(4)
                .map(key -> difference(key, "" + actual.get(key), "" + expected.get(key)))
                .toList();
    }

    private static String difference(String key, String actual, String expected) {
        int from = Math.max(0, Arrays.mismatch(actual.toCharArray(), expected.toCharArray()) - 200);
        return "%n%s%n is       %.400s%n expected %.400s"
                .formatted(key, actual.substring(from), expected.substring(from));
    }
}
