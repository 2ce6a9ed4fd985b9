// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.health.ConfigurationChecks;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The metrics about findings, slots and nodes. Counts are left out while no node answers, because
/// zero would be wrong.
public final class ClusterMetrics {
    private ClusterMetrics() {}

    public static void register(Gauges gauges, ClusterPoller poller) {
        gauges.flag(
                "cluster_reachable",
                "1 if a node answered the last poll.",
                () -> poller.last().snapshot() != null);
        gauges.flag(
                "cluster_healthy",
                "1 if the cluster is reachable and no finding is an error.",
                () -> isHealthy(poller.last()));
        gauges.single(
                "last_look_timestamp_seconds",
                "When the cluster was last polled.",
                () -> poller.last().unixMs() / 1000.0);
        gauges.series(
                "findings",
                "What " + commandName("check") + " would report.",
                List.of("check", "severity"),
                out -> findings(poller.last(), out));
        gauges.series(
                "slots",
                "Slots with and without an owner.",
                List.of("state"),
                ifSeen(poller, ClusterMetrics::slots));
        gauges.series(
                "open_slots",
                "Slots that are marked as migrating or importing.",
                List.of(),
                ifSeen(poller, ClusterMetrics::openSlots));
        gauges.series(
                "nodes",
                "Members of the cluster; up if they answer and have not failed.",
                List.of("role", "state"),
                ifSeen(poller, ClusterMetrics::nodes));
    }

    private static Consumer<GaugeWithCallback.Callback> ifSeen(
            ClusterPoller poller, BiConsumer<ClusterSnapshot, GaugeWithCallback.Callback> values) {
        return out ->
                Optional.ofNullable(poller.last().snapshot())
                        .ifPresent(snapshot -> values.accept(snapshot, out));
    }

    private static boolean isHealthy(ClusterPoller.Poll poll) {
        return poll.snapshot() != null
                && poll.findings().stream()
                        .noneMatch(finding -> finding.severity() == Finding.Severity.ERROR);
    }

    private static void findings(ClusterPoller.Poll poll, GaugeWithCallback.Callback out) {
        if (poll.snapshot() == null) {
            return;
        }
        for (var check : EnumSet.complementOf(EnumSet.copyOf(ConfigurationChecks.CHECKS))) {
            for (var severity : Finding.Severity.values()) {
                long count =
                        poll.findings().stream()
                                .filter(each ->
                                        each.check() == check && each.severity() == severity)
                                .count();
                out.call((double) count, Gauges.label(check), Gauges.label(severity));
            }
        }
    }

    private static void slots(ClusterSnapshot snapshot, GaugeWithCallback.Callback out) {
        int assigned = snapshot.topology().assigned().count();
        out.call(assigned, "assigned");
        out.call(Slot.COUNT - assigned, "unassigned");
    }

    private static void openSlots(ClusterSnapshot snapshot, GaugeWithCallback.Callback out) {
        long count =
                snapshot.openSlots().values().stream()
                        .flatMap(List::stream)
                        .map(OpenSlot::slot)
                        .distinct()
                        .count();
        out.call((double) count);
    }

    private static void nodes(ClusterSnapshot snapshot, GaugeWithCallback.Callback out) {
        for (boolean primary : List.of(true, false)) {
            var nodes =
                    snapshot.topology().nodes().stream()
                            .filter(node -> node.isPrimary() == primary)
                            .toList();
            long up =
                    nodes.stream()
                            .filter(node -> node.isUsable() && snapshot.answerOf(node).isPresent())
                            .count();
            String role = primary ? "primary" : "replica";
            out.call((double) up, role, "up");
            out.call((double) (nodes.size() - up), role, "down");
        }
    }
}
