// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A client that follows redirects, and reads all data with the commands of an application. It uses neither DUMP nor DEBUG.
///
/// Thread: one.
final class PlainClient implements Closeable {
    private final Map<Integer, RespClient> nodes = new LinkedHashMap<>();

    /// @param ports of all nodes
    PlainClient(int... ports) throws IOException {
        for (int port : ports) {
            nodes.put(port, new RespClient(port));
        }
    }

    /// {@return the reply, as [RespClient#ask] gives it} During a failover, two nodes may redirect to each other.
    String ask(Object... command) throws IOException {
        String[] words = Programs.words(command);
        long endMs = System.currentTimeMillis() + TestServers.DEADLINE_MS;
        String reply = nodes.values().iterator().next().ask(words);
        while (reply.matches("-(MOVED|ASK) .*") && System.currentTimeMillis() < endMs) {
            int port = Integer.parseInt(reply.substring(reply.lastIndexOf(':') + 1));
            RespClient node = Objects.requireNonNull(nodes.get(port));
            if (reply.startsWith("-ASK")) {
                node.ask("ASKING");
            }
            reply = node.ask(words);
        }
        return reply;
    }

    /// {@return the replies of all primaries}
    List<String> each(String... command) throws IOException {
        List<String> replies = new ArrayList<>();
        for (RespClient node : nodes.values()) {
            if (node.ask("ROLE").startsWith("master")) {
                replies.add(node.ask(command));
            }
        }
        return replies;
    }

    /// {@return the type, expiry time and value of each key that matches} Names and elements must have no spaces.
    ///
    /// @param groups whether a stream includes its consumer groups and its last id
    Map<String, String> contents(String pattern, boolean groups) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (String key :
                each("KEYS", pattern).stream().flatMap(keys -> split(keys).stream()).toList()) {
            String type = ask("TYPE", key);
            contents.put(
                    key, type + " " + ask("PEXPIRETIME", key) + " " + value(key, type, groups));
        }
        return contents;
    }

    private Object value(String key, String type, boolean groups) throws IOException {
        Map<String, String> parts = new TreeMap<>();
        switch (type) {
            case "none" -> {}
            case "string" -> parts.put("", ask("GET", key));
            case "list" -> parts.put("", ask("LRANGE", key, 0, -1));
            case "array" -> parts.put(ask("ARNEXT", key), ask("ARGETRANGE", key, 0, 30));
            case "set" -> split(ask("SMEMBERS", key)).forEach(member -> parts.put(member, ""));
            case "zset" -> {
                List<String> pairs = split(ask("ZRANGE", key, 0, -1, "WITHSCORES"));
                for (int i = 0; i < pairs.size(); i += 2) {
                    parts.put(pairs.get(i), "" + Double.parseDouble(pairs.get(i + 1)));
                }
            }
            case "hash" -> {
                for (String field : split(ask("HKEYS", key))) {
                    String time = ask("HPEXPIRETIME", key, "FIELDS", 1, field);
                    parts.put(
                            field,
                            ask("HGET", key, field) + (time.startsWith("-") ? "" : " " + time));
                }
            }
            case "vectorset" -> {
                for (String element : split(ask("VRANGE", key, "-", "+"))) {
                    // An import may have removed the element meanwhile.
                    List<String> raw = split(ask("VEMB", key, element, "RAW"));
                    parts.put(
                            element,
                            ask("VGETATTR", key, element) + (raw.size() > 1 ? raw.get(1) : ""));
                }
            }
            case "stream" -> {
                parts.put("", ask("XRANGE", key, "-", "+"));
                if (groups) {
                    addGroups(key, parts);
                }
            }
            default -> throw new AssertionError(key + " has the type " + type);
        }
        return parts;
    }

    private void addGroups(String key, Map<String, String> parts) throws IOException {
        List<String> stream = split(ask("XINFO", "STREAM", key));
        for (String name : List.of("last-generated-id", "entries-added")) {
            parts.put(name, after(name, stream).toString());
        }
        List<String> groups = split(ask("XINFO", "GROUPS", key));
        parts.put("delivered", after("last-delivered-id", groups).toString());
        for (String group : after("name", groups)) {
            // Each entry has an id, a consumer, an idle time and a count of deliveries.
            List<String> pending =
                    new ArrayList<>(split(ask("XPENDING", key, group, "-", "+", 100)));
            for (int idle = 2; idle < pending.size(); idle += 4) {
                pending.set(idle, "");
            }
            parts.put(
                    "group " + group,
                    after("name", split(ask("XINFO", "CONSUMERS", key, group))) + " " + pending);
        }
    }

    /// {@return the values of all fields with this name}
    private static List<String> after(String name, List<String> words) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i < words.size(); i++) {
            if (words.get(i - 1).equals(name)) {
                values.add(words.get(i));
            }
        }
        return values;
    }

    static List<String> split(String reply) {
        return reply.isBlank() ? List.of() : List.of(reply.strip().split(" ", -1));
    }

    @Override
    public void close() throws IOException {
        for (RespClient node : nodes.values()) {
            node.close();
        }
    }
}
