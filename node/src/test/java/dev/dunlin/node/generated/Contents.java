// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.stream.Collectors.joining;

import dev.dunlin.node.command.DataSetText;
import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.command.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reads what clients can see of a node's data, as a line for each key. Equal data gives equal lines.
///
/// A type that has no case here counts by its digest.
final class Contents {
    private Contents() {}

    /// {@return the lines by database and key}
    static Map<String, String> of(Server server, Detail detail) {
        return of(server, detail, "*");
    }

    static Map<String, String> of(Server server, Detail detail, String pattern) {
        // Each node drops old idempotent ids in its own ticks.
        server.onLoop(ctx -> {
            ctx.keyspace().idempotentIds().expire(server.clockMs.get(), Integer.MAX_VALUE);
            return true;
        });
        Map<String, String> lines = new TreeMap<>();
        for (int database = 0; database < Server.DATABASES; database++) {
            List<String> keys = select(server, database, pattern);
            List<Reply> types =
                    ask(server, keys.stream().map(key -> List.of("TYPE", key)).toList());
            List<List<List<String>>> reads =
                    IntStream.range(0, keys.size())
                            .mapToObj(i -> reads(keys.get(i), types.get(i).text()))
                            .toList();
            Iterator<Reply> replies =
                    ask(server, reads.stream().flatMap(List::stream).toList()).iterator();
            for (int i = 0; i < keys.size(); i++) {
                String type = types.get(i).text();
                List<Reply> own = reads.get(i).stream().map(_ -> replies.next()).toList();
                String value =
                        switch (type) {
                            case "none" -> "";
                            case "zset" -> scores(own.getLast().strings());
                            case "set" ->
                                    own.getLast().strings().stream().sorted().toList().toString();
                            case "hash" -> fields(server, keys.get(i), own.getLast().strings());
                            case "stream" -> stream(own.getLast(), detail);
                            default -> own.subList(1, own.size()).toString();
                        };
                if (!value.isEmpty()) {
                    lines.put(
                            database + " " + keys.get(i),
                            type + " " + own.getFirst() + " " + value);
                }
            }
        }
        return lines;
    }

    /// Selects a database, and lists its keys.
    static List<String> select(Server server, int database, String pattern) {
        Reply keys =
                server.admin
                        .callAll(
                                List.of(List.of("SELECT", "" + database), List.of("KEYS", pattern)))
                        .getLast();
        Violation.Kind.INTERNAL_ERROR.unlessOk(keys);
        return keys.strings().stream().sorted().toList();
    }

    private static List<List<String>> reads(String key, String type) {
        List<String> expiry = List.of("PEXPIRETIME", key);

        return switch (type) {
            case "hash" -> List.of(expiry, List.of("HGETALL", key));
            case "stream" -> List.of(expiry, List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0"));
            case "string" -> List.of(expiry, List.of("GET", key));
            case "list" -> List.of(expiry, List.of("LRANGE", key, "0", "-1"));
            case "set" -> List.of(expiry, List.of("SMEMBERS", key));
            case "zset" -> List.of(expiry, List.of("ZRANGE", key, "0", "-1", "WITHSCORES"));
            case "array" ->
                    List.of(
                            expiry,
                            List.of("ARSCAN", key, "0", "18446744073709551614"),
                            List.of("ARNEXT", key));
            case "ReJSON-RL" -> List.of(expiry, List.of("JSON.GET", key));
            default -> List.of(expiry, List.of("DEBUG", "DIGEST-VALUE", key));
        };
    }

    /// A stream without idempotent ids is saved in an older format, which lacks the count of its earlier ones.
    private static String stream(Reply info, Detail detail) {
        String text = DataSetText.stream(info, detail);
        return detail == Detail.EXACT ? text : withoutCounts(text, "iids-added");
    }

    /// Removes the numbers of XINFO whose names match a regular expression.
    static String withoutCounts(String line, String names) {
        return line.replaceAll("\\$\"" + names + "\", :\\d+, ", "");
    }

    /// The small encoding stores -0 as 0, as in Redis.
    private static String scores(List<String> pairs) {
        return IntStream.range(0, pairs.size())
                .mapToObj(i -> i % 2 == 1 && pairs.get(i).equals("-0") ? "0" : pairs.get(i))
                .collect(joining(" "));
    }

    private static String fields(Server server, String key, List<String> pairs) {
        if (pairs.isEmpty()) {
            return "";
        }
        int count = pairs.size() / 2;
        List<String> request = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "" + count));
        IntStream.range(0, count).forEach(i -> request.add(pairs.get(2 * i)));
        List<Reply> times = ask(server, List.of(request)).getFirst().elements();
        return IntStream.range(0, count)
                .mapToObj(i -> pairs.get(2 * i) + "=" + pairs.get(2 * i + 1) + times.get(i))
                .sorted()
                .collect(joining(" "));
    }

    /// With ASKING, a node also answers for a slot that it imports.
    private static List<Reply> ask(Server server, List<List<String>> requests) {
        if (!server.clustered()) {
            return server.admin.callAll(requests);
        }
        List<Reply> replies =
                server.admin.callAll(
                        requests.stream()
                                .flatMap(request -> Stream.of(List.of("ASKING"), request))
                                .toList());
        return IntStream.range(0, requests.size()).mapToObj(i -> replies.get(2 * i + 1)).toList();
    }
}
