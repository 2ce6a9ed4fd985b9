// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns the counters of successive polls into what was counted between them. A node counts from its second poll on, and not in the poll after its counters were reset.
///
/// Thread: one at a time.
public final class TrafficMeter {
    private static final double PERCENTILE = 0.99;

    /// What nodes have counted.
    ///
    /// @param durations how many commands took up to so many microseconds, and more than the bound before
    public record Counters(
            long commands,
            long errors,
            long evictions,
            long hits,
            long misses,
            Map<Long, Long> durations) {
        public static final Counters NONE = new Counters(0, 0, 0, 0, 0, Map.of());

        /// {@return what a node has counted since it started}
        public static Counters of(Map<String, String> info, Map<Long, Long> durations) {
            return new Counters(
                    Info.number(info, "total_commands_processed", 0),
                    Info.number(info, "total_error_replies", 0),
                    Info.number(info, "evicted_keys", 0),
                    Info.number(info, "keyspace_hits", 0),
                    Info.number(info, "keyspace_misses", 0),
                    durations);
        }

        public Counters plus(Counters other) {
            var sum = new TreeMap<>(durations);
            other.durations.forEach((bound, count) -> sum.merge(bound, count, Long::sum));
            return new Counters(
                    commands + other.commands,
                    errors + other.errors,
                    evictions + other.evictions,
                    hits + other.hits,
                    misses + other.misses,
                    sum);
        }

        private Counters since(Counters before) {
            var added = new TreeMap<Long, Long>();
            if (!before.durations.isEmpty()) {
                durations.forEach((bound, count) ->
                        added.put(
                                bound,
                                Math.max(0, count - before.durations.getOrDefault(bound, 0L))));
            }
            return new Counters(
                    commands - before.commands,
                    Math.max(0, errors - before.errors),
                    Math.max(0, evictions - before.evictions),
                    Math.max(0, hits - before.hits),
                    Math.max(0, misses - before.misses),
                    added);
        }

        /// {@return the bound of the bucket with the 99th percentile; empty if no command was timed}
        public OptionalLong p99Microseconds() {
            return percentile(new TreeMap<>(durations));
        }
    }

    private Map<HostPort, Counters> previous = Map.of();

    /// {@return what each node has counted since the previous call}
    public Map<HostPort, Counters> advance(Map<HostPort, Counters> now) {
        var counted = new TreeMap<HostPort, Counters>();
        for (var node : now.entrySet()) {
            Counters before = previous.get(node.getKey());
            if (before != null && node.getValue().commands() >= before.commands()) {
                counted.put(node.getKey(), node.getValue().since(before));
            }
        }
        previous = now;
        return counted;
    }

    private static OptionalLong percentile(SortedMap<Long, Long> durations) {
        double wanted = PERCENTILE * durations.values().stream().mapToLong(Long::longValue).sum();
        long seen = 0;
        for (var bucket : durations.entrySet()) {
            seen += bucket.getValue();
            if (seen > 0 && seen >= wanted) {
                return OptionalLong.of(bucket.getKey());
            }
        }
        return OptionalLong.empty();
    }
}
