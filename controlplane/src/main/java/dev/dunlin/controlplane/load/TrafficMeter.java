// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.HostPort;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns the counters of successive polls into rates. A node counts from its second poll on, and not in the poll after its counters were reset.
///
/// Thread: one at a time.
public final class TrafficMeter {
    private static final double PERCENTILE = 0.99;

    /// What one node has counted since it started.
    ///
    /// @param durations how many commands took up to so many microseconds, and more than the bound before
    public record Counters(long commands, Map<Long, Long> durations) {}

    /// @param p99Microseconds the bound of the bucket with the 99th percentile; empty if no command was timed
    public record Traffic(double commandsPerSecond, OptionalLong p99Microseconds) {}

    private Map<HostPort, Counters> previous = Map.of();

    /// {@return the traffic since the previous call, which was `seconds` ago}
    public Traffic advance(Map<HostPort, Counters> now, double seconds) {
        long commands = 0;
        var durations = new TreeMap<Long, Long>();
        for (var node : now.entrySet()) {
            Counters before = previous.get(node.getKey());
            Counters after = node.getValue();
            if (before == null || after.commands() < before.commands()) {
                continue;
            }
            commands += after.commands() - before.commands();
            if (!before.durations().isEmpty()) {
                after.durations()
                        .forEach((bound, count) ->
                                durations.merge(
                                        bound,
                                        Math.max(
                                                0,
                                                count - before.durations().getOrDefault(bound, 0L)),
                                        Long::sum));
            }
        }
        previous = now;
        return new Traffic(commands / seconds, percentile(durations));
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
