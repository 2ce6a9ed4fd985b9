// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.BusHistory.Absence;
import dev.dunlin.base.cluster.BusHistory.Outage;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [BusHistory] of all nodes that have answered one poll, with the times of the control plane's clock. Pure.
final class BusReports {
    /// The detail that names some of the entries which an event was made of. See [#loggedUntilMs].
    static final String SEEN_BY = "seenBy";

    private static final int SEEN_BY_MAX = 3;
    private static final int RUN_CHARS = 12;

    /// @param id names the entry among those of all nodes and all their runs
    record Reported<T>(String id, T entry) {}

    private final long pollMs;
    private final Map<NodeId, List<Reported<Absence>>> absences = new HashMap<>();
    private final List<Reported<Outage>> outages = new ArrayList<>();
    private final Set<NodeId> restarted = new HashSet<>();

    /// When each entry has ended, by id.
    private final Map<String, Long> ends = new HashMap<>();

    BusReports(ClusterSnapshot snapshot, long pollMs) {
        this.pollMs = pollMs;
        for (ClusterNode node : snapshot.topology().nodes()) {
            Map<String, String> info = snapshot.infoOf(node);
            var history = BusHistory.of(info, snapshot.receivedMs(node, pollMs));
            String run = info.getOrDefault("run_id", "");
            String prefix = run.substring(0, Math.min(run.length(), RUN_CHARS)) + "-";
            if (history.restarted()) {
                restarted.add(node.id());
            }
            for (Absence absence : history.absences()) {
                absences.computeIfAbsent(absence.node(), _ -> new ArrayList<>())
                        .add(new Reported<>(prefix + absence.number(), absence));
                ends.put(prefix + absence.number(), absence.backMs());
            }
            for (Outage outage : history.outages()) {
                outages.add(new Reported<>(prefix + outage.number(), outage));
                ends.put(prefix + outage.number(), outage.untilMs());
            }
        }
    }

    long pollMs() {
        return pollMs;
    }

    /// {@return what the other nodes report of this one}
    List<Reported<Absence>> absencesOf(NodeId node) {
        return absences.getOrDefault(node, List.of());
    }

    List<Reported<Outage>> outages() {
        return outages;
    }

    boolean hasRestarted(NodeId node) {
        return restarted.contains(node);
    }

    /// {@return the time before which an entry must have begun to be in the log already}
    ///
    /// The event's own time is not enough, because the control plane's clock may have been set since, or be that of another machine.
    ///
    /// @param lastEnd the latest event that has ended an absence of the node, or an outage; null if there is none
    long loggedUntilMs(@Nullable Event lastEnd) {
        if (lastEnd == null) {
            return Long.MIN_VALUE;
        }
        OptionalLong byEntries =
                Stream.of(lastEnd.details().getOrDefault(SEEN_BY, "").split(" ", -1))
                        .mapToLong(id -> ends.getOrDefault(id, BusHistory.NEVER))
                        .filter(endMs -> endMs != BusHistory.NEVER)
                        .min();
        return lastEnd.unixMs() > pollMs
                ? byEntries.orElse(pollMs)
                : Math.max(lastEnd.unixMs(), byEntries.orElse(Long.MIN_VALUE));
    }

    /// {@return the details of an event that ends these entries; without any, it inherits those of `lastEnd`}
    static Map<String, String> seenBy(
            List<? extends Reported<?>> entries, @Nullable Event lastEnd) {
        String ids =
                entries.isEmpty() && lastEnd != null
                        ? lastEnd.details().getOrDefault(SEEN_BY, "")
                        : entries.stream()
                                .limit(SEEN_BY_MAX)
                                .map(Reported::id)
                                .collect(Collectors.joining(" "));
        return ids.isEmpty() ? Map.of() : Map.of(SEEN_BY, ids);
    }
}
