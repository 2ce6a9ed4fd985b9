// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// Reads the fields of `INFO`.
public final class Info {
    private static final Pattern DATABASE = Pattern.compile("db\\d{1,9}");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

    private static final String LOGIN_REQUIRED = "login_required";

    /// A node warms up for a minute at most. Nobody waits for it longer than this.
    public static final long WARM_UP_SECONDS_MAX = 75;

    private Info() {}

    /// {@return whether planned work should wait for the node} Redis and Valkey count as warm.
    public static boolean isWarmingUp(Map<String, String> info) {
        long uptimeSeconds = number(info, "uptime_in_seconds", -1);
        return number(info, "warming_up", 0) == 1
                && uptimeSeconds >= 0
                && uptimeSeconds < WARM_UP_SECONDS_MAX;
    }

    /// {@return whether the node says that its clients must log in} Redis and Valkey do not say.
    public static boolean requiresLogin(Map<String, String> info) {
        return number(info, LOGIN_REQUIRED, -1) == 1;
    }

    /// {@return whether the node says that it serves clients without a login} Redis and Valkey do not say.
    public static boolean isOpen(Map<String, String> info) {
        return number(info, LOGIN_REQUIRED, -1) == 0;
    }

    /// {@return the fields in a reply to `INFO` or `CLUSTER INFO`}
    public static Map<String, String> parse(String text) {
        var fields = new HashMap<String, String>();
        for (String line : text.lines().toList()) {
            int colon = line.indexOf(':');
            if (colon > 0 && !line.startsWith("#")) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return fields;
    }

    /// {@return the whole number in a field, or `otherwise`}
    public static long number(Map<String, String> info, String field, long otherwise) {
        String text = info.getOrDefault(field, "").strip();
        return !text.isEmpty() && NUMBER.matcher(text).matches() ? Long.parseLong(text) : otherwise;
    }

    /// {@return the records in the fields whose names have a prefix, in no order} Those that cannot be read are left out.
    ///
    /// @param reader gets the name without the prefix, and the value
    static <T> List<T> records(
            Map<String, String> info, String prefix, BiFunction<String, Fields, T> reader) {
        var records = new ArrayList<T>();
        info.forEach((name, value) -> {
            try {
                if (name.startsWith(prefix)) {
                    records.add(
                            reader.apply(
                                    name.substring(prefix.length()), Fields.parse(value.strip())));
                }
            } catch (IllegalArgumentException _) {
                // These are statistics, so the others are still useful.
            }
        });
        return records;
    }

    /// {@return the keys in all databases}
    public static long keys(Map<String, String> info) {
        return ofDatabases(info, "keys").sum();
    }

    /// {@return a number, such as `keys` or `avg_ttl`, of each database that has keys}
    public static LongStream ofDatabases(Map<String, String> info, String name) {
        var wanted = Pattern.compile("(?:^|,)" + name + "=(\\d{1,18})");
        return info.entrySet().stream()
                .filter(field -> DATABASE.matcher(field.getKey()).matches())
                .flatMap(field -> wanted.matcher(field.getValue()).results())
                .mapToLong(found -> Long.parseLong(found.group(1)));
    }

    /// {@return the version of the node's stored configuration; negative if it cannot store one}
    public static long configurationVersion(Map<String, String> info) {
        return number(info, "stored_configuration_version", -1);
    }

    /// {@return the program and its version, for people}
    public static String version(Map<String, String> info) {
        if (info.containsKey("dunlin_version")) {
            return "Dunlin "
                    + info.get("dunlin_version")
                    + (info.containsKey("dunlin_commit")
                            ? " (" + info.get("dunlin_commit") + ")"
                            : "");
        }
        return info.containsKey("valkey_version")
                ? "Valkey " + info.get("valkey_version")
                : "Redis " + info.getOrDefault("redis_version", "unknown");
    }
}
