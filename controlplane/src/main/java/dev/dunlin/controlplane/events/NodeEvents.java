// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Keeps a [NodeTimeline] for each member.
///
/// Thread: the caller's.
final class NodeEvents {
    private final EventLog log;
    private final Map<NodeId, NodeTimeline> members = new TreeMap<>();

    NodeEvents(EventLog log) {
        this.log = log;
    }

    /// {@return the events since the last call; those of one member are in order}
    ///
    /// @param changes what [SnapshotEvents] has found in this poll
    List<Event> next(ClusterSnapshot now, BusReports bus, List<Event> changes) {
        if (now.isOfNoCluster() && !members.isEmpty()) {
            // Such a node says nothing about the members.
            return List.of();
        }
        members.keySet().removeIf(id -> now.topology().node(id).isEmpty());
        var events = new ArrayList<Event>();
        for (ClusterNode node : now.topology().nodes()) {
            Event failover =
                    changes.stream()
                            .filter(event -> isFailureOf(node, event))
                            .findFirst()
                            .orElse(null);
            events.addAll(
                    members.computeIfAbsent(node.id(), _ -> new NodeTimeline(node, log))
                            .next(node, now, bus, failover));
        }
        return events;
    }

    private static boolean isFailureOf(ClusterNode node, Event event) {
        return event.kind() == Event.Kind.FAILOVER
                && node.name().equals(event.details().get("replaced"))
                && "failure".equals(event.details().get("cause"));
    }

    /// {@return the events of a poll that no node has answered}
    List<Event> unanswered(long pollMs) {
        return members.values().stream()
                .flatMap(member -> member.unanswered(pollMs).stream())
                .toList();
    }

    /// {@return the NODE_DOWN of a member that has not returned since}
    Optional<Event> down(NodeId member) {
        return Optional.ofNullable(members.get(member)).map(NodeTimeline::down);
    }
}
