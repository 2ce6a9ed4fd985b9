// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Says how a new value of a setting would harm one node: it would evict data, refuse writes, lock clients out or weaken durability.
///
/// @param after its `maxmemory` and `maxmemory-policy` after the change
record SettingEffects(NodeUsage usage, Map<String, String> after) {
    private static final Pattern SIZE = Pattern.compile("(-?\\d{1,18})([kmg]?)(b?)");

    /// From the weakest to the strongest.
    private static final List<String> FSYNC = List.of("no", "everysec", "always");

    private static final long NODE_TIMEOUT_MS_MIN = 1000;
    private static final long CLIENT_MEMORY_BYTES_MIN = 16 << 20;

    /// Nodes and tools need connections too.
    private static final int SPARE_CLIENTS = 10;

    /// For a switch: the value that does harm, and the harm.
    private static final Map<String, String> OF_VALUES =
            Map.of(
                    "appendonly no", "turns the append-only file off, so a restart loses writes",
                    "save ", "turns snapshots off",
                    "no-appendfsync-on-rewrite yes",
                            "stops fsync during saves, so a power failure loses more writes",
                    "stop-writes-on-bgsave-error no", "accepts writes that cannot be saved",
                    "min-replicas-max-lag 0", "turns min-replicas-to-write off",
                    "replica-serve-stale-data no",
                            "refuses clients on a replica whose link is down",
                    "replica-ignore-maxmemory no",
                            "lets replicas evict keys that their primary has",
                    "cluster-require-full-coverage yes", "refuses all keys while one shard is down",
                    "cluster-allow-reads-when-down no", "refuses reads while the cluster is down");

    /// For a limit, of which 0 is none: what a lower one does.
    private static final Map<String, String> OF_LOWER_LIMITS =
            Map.of(
                    "timeout", "disconnects clients that are idle for that many seconds",
                    "proto-max-bulk-len", "refuses longer values",
                    "client-query-buffer-limit", "disconnects clients with longer requests",
                    "min-replicas-max-lag",
                            "refuses writes sooner when replicas lag, if min-replicas-to-write is set",
                    "repl-timeout", "disconnects replicas sooner");

    /// {@return the harm, as the rest of a sentence that begins with the setting}
    Optional<String> of(String name, String old, String value) {
        long before = number(old);
        long wanted = number(value);
        String effect =
                switch (name) {
                    case "maxmemory" -> ofMemory(false);
                    case "maxmemory-policy" -> ofMemory(evicts(old) != evicts(value));
                    case "min-replicas-to-write" -> ofReplicas(before, wanted);
                    case "maxclients" ->
                            when(
                                    wanted < before && wanted < usage.clients() + SPARE_CLIENTS,
                                    "refuses new clients, and may lock clusterctl out");
                    case "maxmemory-clients" ->
                            when(
                                    wanted > 0 && wanted < CLIENT_MEMORY_BYTES_MIN,
                                    "disconnects clients whose buffers exceed it together");
                    case "client-output-buffer-limit" ->
                            when(
                                    lowersALimit(old, value),
                                    "disconnects clients or replicas that read slowly");
                    case "cluster-node-timeout" ->
                            when(
                                    wanted < before && wanted < NODE_TIMEOUT_MS_MIN,
                                    "is in milliseconds, so healthy nodes may count as failed and shards refuse writes");
                    case "appendfsync" ->
                            when(
                                    FSYNC.indexOf(value) < FSYNC.indexOf(old),
                                    "syncs less often, so a power failure loses acknowledged writes");
                    case "shutdown-on-sigterm", "shutdown-on-sigint" ->
                            when(value.contains("nosave"), "ends nodes without saving their data");
                    default ->
                            OF_VALUES.getOrDefault(
                                    name + " " + value,
                                    when(
                                            isLower(before, wanted),
                                            OF_LOWER_LIMITS.getOrDefault(name, "")));
                };
        return Optional.of(effect).filter(text -> !text.isEmpty());
    }

    private static String when(boolean harms, String effect) {
        return harms ? effect : "";
    }

    private static boolean isLower(long before, long limit) {
        return limit > 0 && (before == 0 || limit < before);
    }

    /// Each class has its name, a hard limit, a soft limit and seconds.
    private static boolean lowersALimit(String old, String value) {
        String[] before = old.split(" ", -1);
        String[] limits = value.split(" ", -1);
        boolean lowers = before.length != limits.length;
        for (int i = 0; i < limits.length && !lowers; i++) {
            lowers = isLower(number(before[i]), number(limits[i]));
        }
        return lowers;
    }

    private static boolean evicts(String policy) {
        return !policy.equals("noeviction");
    }

    private String ofMemory(boolean switchesEviction) {
        long limit = number(after.getOrDefault("maxmemory", "0"));
        long used = usage.usedBytes();
        String policy = after.getOrDefault("maxmemory-policy", "noeviction");
        String effect =
                !evicts(policy)
                        ? "refuses writes"
                        : policy.startsWith("volatile")
                                ? "evicts keys with a TTL and then refuses writes"
                                : "evicts keys";
        if (limit <= 0) {
            return "";
        }
        if (used > limit) {
            return effect + " at once, because more than " + limit + " bytes are in use";
        }
        if (used > limit - limit / 10) {
            return effect + " soon, because over 90% of " + limit + " bytes are in use";
        }
        return when(switchesEviction, effect + " when maxmemory is reached");
    }

    private String ofReplicas(long before, long wanted) {
        long replicas = usage.replicas();
        if (wanted < before) {
            return "accepts writes with fewer replicas, so a failover can lose more of them";
        }
        if (!usage.ownsSlots() || wanted < replicas) {
            return "";
        }
        return wanted > replicas
                ? "refuses all writes, because fewer replicas are connected"
                : "refuses writes as soon as one replica is down";
    }

    /// {@return a number, which may have a unit as in redis.conf; -1 for any other text}
    private static long number(String text) {
        var size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return -1;
        }
        int power = size.group(2).isEmpty() ? 0 : "kmg".indexOf(size.group(2)) + 1;
        return (long)
                (Long.parseLong(size.group(1))
                        * Math.pow(size.group(3).isEmpty() ? 1000 : 1024, power));
    }
}
