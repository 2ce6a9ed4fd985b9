// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.base.cluster.Info;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The reply to INFO.
public record ServerInfo(Map<String, String> fields) {
    private static final Pattern KEYS = Pattern.compile("keys=(\\d{1,18}),");

    static ServerInfo parse(String text) {
        return new ServerInfo(Info.parse(text));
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

    /// {@return how far the server's clock was ahead of this Unix time} It is 0 for Redis 5, which does not show its time.
    public long clockAheadOfMs(long unixMs) {
        long serverMs = number("server_time_usec") / 1000;
        return serverMs == 0 ? 0 : serverMs - unixMs;
    }

    /// {@return whether the server has evicted keys since an earlier INFO} Its statistics may have been reset in between.
    public boolean hasEvictedSince(ServerInfo before) {
        long evicted = number("evicted_keys");
        return evicted > 0 && evicted != before.number("evicted_keys");
    }

    /// {@return how many bytes the server has written to its replication stream}
    public long offset() {
        return number("master_repl_offset");
    }
}
