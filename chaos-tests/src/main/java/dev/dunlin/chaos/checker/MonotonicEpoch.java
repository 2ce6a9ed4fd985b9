// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Checks that the config epoch a node reports never goes back, not even over a
/// restart, and that no two primaries end up with the same one.
///
/// A replica reports the epoch of its primary, as in Redis. A primary without slots has an epoch of its own, which may be higher than that
/// of the shard that it joins. So a node has two series: its own epochs, and those that it reports as a node of a shard.
///
/// Only what the observer recorded is judged. A node whose nodes.conf was replaced by a fault starts a new count.
public final class MonotonicEpoch {
    private static final Set<String> REPLACE_CONFIGURATION =
            Set.of(
                    "restart-old-dir",
                    "restart-empty-dir",
                    "remove-node",
                    "clusterctl-replace-node",
                    "clusterctl-remove-node",
                    "clusterctl-scale");

    private MonotonicEpoch() {}

    public static List<Violation> check(History history) {
        Map<String, Event> latest = new TreeMap<>();
        Map<String, Event> latestOwn = new HashMap<>();
        Map<String, Event> latestInShard = new HashMap<>();
        Set<String> silent = new HashSet<>();
        List<Violation> violations = new ArrayList<>();
        for (Event event : history.observed(Event.ROLE)) {
            if (Event.SILENT.equals(event.value())) {
                silent.add(event.key());
                continue;
            }
            silent.remove(event.key());
            Event previous = latest.put(event.key(), event);
            Stream<Event> earlier =
                    hasRole(event, "replica")
                            ? Stream.ofNullable(latestInShard.get(event.key()))
                            : Stream.concat(
                                    Stream.ofNullable(previous),
                                    Stream.ofNullable(latestOwn.put(event.key(), event)));
            earlier.filter(before ->
                            epoch(event) < epoch(before) && !wasReplaced(history, before, event))
                    .findFirst()
                    .ifPresent(before -> violations.add(goesBack(before, event)));
            if (!hasRole(event, "empty")) {
                latestInShard.put(event.key(), event);
            }
        }
        Map<Long, String> owners = new HashMap<>();
        latest.forEach((node, event) -> {
            boolean leads = !silent.contains(node) && hasRole(event, "primary");
            String other = leads ? owners.put(epoch(event), node) : null;
            if (other != null) {
                violations.add(
                        new Violation(
                                Operation.OPEN,
                                other + " and " + node + " end in epoch " + epoch(event)));
            }
        });
        return violations;
    }

    private static Violation goesBack(Event before, Event after) {
        return new Violation(
                after.timeNs(),
                String.format(
                        Locale.ROOT,
                        "%.3f s %s goes from %s back to %s",
                        after.timeNs() / 1e9,
                        after.key(),
                        before.value(),
                        after.value()));
    }

    private static boolean hasRole(Event event, String role) {
        return String.valueOf(event.value()).startsWith(role);
    }

    private static boolean wasReplaced(History history, Event before, Event after) {
        return history.faults().stream()
                .anyMatch(fault ->
                        REPLACE_CONFIGURATION.contains(fault.name())
                                && fault.nodes().contains(after.key())
                                && fault.overlaps(before.timeNs(), after.timeNs()));
    }

    private static long epoch(Event role) {
        String value = String.valueOf(role.value());
        return Long.parseLong(value.substring(value.indexOf(':') + 1));
    }
}
