// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The reply to INFO.
public record ServerInfo(Map<String, String> fields) {
    private static final Pattern KEYS = Pattern.compile("keys=(\\d{1,18}),");

    static ServerInfo parse(String text) {
        Map<String, String> fields = new HashMap<>();
        text.lines()
                .map(line -> line.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1]));
        return new ServerInfo(fields);
    }

    /// {@return a field, empty when it is missing}
    public String text(String name) {
        return fields.getOrDefault(name, "");
    }

    /// {@return a counter, 0 when it is missing}
    public long number(String name) {
        return text(name).matches("\\d{1,18}") ? Long.parseLong(text(name)) : 0;
    }

    /// {@return the number of keys of each database that has any}
    public Map<Integer, Long> databases() {
        Map<Integer, Long> keys = new TreeMap<>();
        fields.forEach((name, value) -> {
            Matcher count = KEYS.matcher(value);
            if (count.lookingAt() && name.matches("db\\d{1,9}")) {
                keys.put(Integer.parseInt(name.substring(2)), Long.parseLong(count.group(1)));
            }
        });
        return keys;
    }

    public long keys() {
        return databases().values().stream().mapToLong(Long::longValue).sum();
    }

    /// {@return how many bytes the server has written to its replication stream}
    public long offset() {
        return number("master_repl_offset");
    }
}
