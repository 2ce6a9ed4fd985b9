// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds out how members, roles and slots have changed between two polls of the cluster.
///
/// A Dunlin node reports its latest promotion itself, with cause and duration. So such a failover is found even without an earlier poll.
///
/// Thread: the caller's.
final class SnapshotEvents {
    /// The detail that identifies a promotion, so that it is logged once.
    static final String PROMOTION = "promotion";

    /// Null before the first poll.
    private @Nullable ClusterSnapshot before;

    /// How many accepted losses each member has last reported for its lossless shard.
    private final Map<NodeId, Long> losses = new HashMap<>();

    /// {@return the events since the last call, oldest first}
    ///
    /// @param changing whether a workflow has run since then; it has an event of its own for the slots that it moves
    List<Event> next(ClusterSnapshot now, long unixMs, boolean changing) {
        var events = new ArrayList<Event>();
        ClusterSnapshot earlier = before;
        if (earlier != null && now.isOfNoCluster()) {
            // Such a node says nothing about the members.
            return events;
        }
        for (ClusterNode node : now.topology().nodes()) {
            if (earlier != null && earlier.topology().node(node.id()).isEmpty()) {
                events.add(
                        event(
                                EventTime.polled(unixMs),
                                Event.Kind.NODE_JOINED,
                                node,
                                "has joined the cluster",
                                Map.of()));
            }
            failover(earlier, now, node, unixMs)
                    .or(() ->
                            earlier == null
                                    ? Optional.empty()
                                    : lossWithoutFailover(earlier, now, node, unixMs))
                    .ifPresent(events::add);
            DurabilityStatus durability = DurabilityStatus.of(now, node);
            if (durability.hasRecord()) {
                losses.put(node.id(), durability.lossesAccepted());
            }
        }
        if (earlier != null) {
            for (ClusterNode node : earlier.topology().nodes()) {
                if (now.topology().node(node.id()).isEmpty()) {
                    losses.remove(node.id());
                    events.add(
                            event(
                                    EventTime.polled(unixMs),
                                    Event.Kind.NODE_LEFT,
                                    node,
                                    "has left the cluster",
                                    Map.of()));
                }
            }
            if (!changing) {
                List<String> explained =
                        events.stream()
                                .filter(event ->
                                        event.kind() == Event.Kind.FAILOVER
                                                || event.kind() == Event.Kind.LOSS_ACCEPTED)
                                .map(Event::object)
                                .toList();
                movedSlots(earlier.topology(), now.topology(), unixMs).stream()
                        .filter(event -> !explained.contains(event.object()))
                        .forEach(events::add);
            }
        }
        before = now;
        events.sort(Comparator.comparingLong(Event::unixMs));
        return events;
    }

    private static String promotion(Map<String, String> info) {
        return info.containsKey("promotions")
                ? info.get("run_id") + "-" + info.get("promotions")
                : "";
    }

    private static Optional<Event> failover(
            @Nullable ClusterSnapshot earlier, ClusterSnapshot now, ClusterNode node, long unixMs) {
        Map<String, String> info = now.infoOf(node);
        Optional<ClusterNode> was =
                earlier == null ? Optional.empty() : earlier.topology().node(node.id());
        String known =
                earlier == null
                        ? ""
                        : was.map(earlier::infoOf).map(SnapshotEvents::promotion).orElse("");
        boolean reported = !promotion(info).isEmpty() && !promotion(info).equals(known);
        NodeId former =
                reported
                        ? NodeId.parse(info.getOrDefault("promotion_replaced", ""))
                        : was.map(ClusterNode::primary).orElse(null);
        // A Dunlin node reports its promotion a moment after the others know of it, unless it has
        // restarted since.
        Map<String, String> old =
                earlier == null ? Map.of() : was.map(earlier::infoOf).orElse(Map.of());
        boolean willReport =
                Info.configurationVersion(old) >= 0
                        && (now.isLate(node)
                                || Objects.equals(old.get("run_id"), info.get("run_id")));
        if (former == null || !(reported || (!node.slots().isEmpty() && !willReport))) {
            return Optional.empty();
        }
        String cause = reported ? info.getOrDefault("promotion_cause", "unknown") : "unknown";
        long durationMs = reported ? Info.number(info, "promotion_duration_ms", -1) : -1;
        WriteLoss loss = reported ? WriteLoss.ofPromotion(info) : WriteLoss.UNKNOWN;
        String formerName =
                now.topology()
                        .node(former)
                        .or(() ->
                                earlier == null
                                        ? Optional.empty()
                                        : earlier.topology().node(former))
                        .map(ClusterNode::name)
                        .orElse(former.value());
        var details = new HashMap<>(loss.details());
        details.put("replaced", formerName);
        details.put("cause", cause);
        if (reported) {
            details.put(PROMOTION, promotion(info));
        }
        if (durationMs >= 0) {
            details.put("durationMs", Long.toString(durationMs));
        }
        String text =
                "took over from " + formerName + describe(cause, durationMs) + "; " + loss.text();
        return Optional.of(
                event(
                        reported
                                ? EventTime.reported(
                                        now.receivedMs(node, unixMs)
                                                - Info.number(info, "promotion_ms_ago", 0))
                                : EventTime.polled(unixMs),
                        Event.Kind.FAILOVER,
                        node,
                        text,
                        details));
    }

    /// A recovery also lets a restarted primary go on with its files, and gives the slots of a lost shard to another.
    private Optional<Event> lossWithoutFailover(
            ClusterSnapshot earlier, ClusterSnapshot now, ClusterNode node, long unixMs) {
        Optional<ClusterNode> was = earlier.topology().node(node.id());
        SlotSet kept = was.map(ClusterNode::slots).orElse(SlotSet.EMPTY).intersect(node.slots());
        SlotSet slots;
        long dataMs;
        if (!kept.isEmpty()
                && DurabilityStatus.of(now, node).lossesAccepted()
                        > losses.getOrDefault(node.id(), Long.MAX_VALUE)) {
            CopyAge age = CopyAge.of(earlier.infoOf(was.orElseThrow()));
            slots = kept;
            dataMs = age.fromFiles() ? age.timeMs() : -1;
        } else {
            slots =
                    was.map(ClusterNode::isPrimary).orElse(true)
                            ? ofLostShards(earlier, now, node.slots().minus(kept))
                            : SlotSet.EMPTY;
            dataMs = 0;
        }
        if (slots.isEmpty()) {
            return Optional.empty();
        }
        var loss = new WriteLoss(WriteLoss.Kind.ACCEPTED, dataMs);
        var details = new HashMap<>(loss.details());
        details.put("slots", slots.toString());
        return Optional.of(
                event(
                        EventTime.polled(unixMs),
                        Event.Kind.LOSS_ACCEPTED,
                        node,
                        "has recovered " + slots.count() + " slots; " + loss.text(),
                        details));
    }

    /// {@return those of the slots whose nodes were all down, and have not returned}
    private static SlotSet ofLostShards(
            ClusterSnapshot earlier, ClusterSnapshot now, SlotSet slots) {
        if (slots.isEmpty()) {
            return slots;
        }
        return new Survivors(earlier)
                .shards().stream()
                        .filter(shard -> shard.need() == Survivors.Need.DATA)
                        .filter(shard ->
                                shard.durability().nodes().stream()
                                        .flatMap(node -> now.topology().node(node.id()).stream())
                                        .allMatch(node -> now.answerOf(node).isEmpty()))
                        .map(shard -> shard.primary().slots().intersect(slots))
                        .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    private static String describe(String cause, long durationMs) {
        return switch (cause) {
            case "failure" ->
                    ", which had failed"
                            + (durationMs < 0
                                    ? ""
                                    : ", " + durationMs + " ms after their last contact");
            case "planned", "forced" ->
                    " in a "
                            + cause
                            + " failover"
                            + (durationMs < 0 ? "" : " of " + durationMs + " ms");
            default -> " for an unknown reason";
        };
    }

    /// Finds slots that another tool has moved between shards.
    private static List<Event> movedSlots(Topology earlier, Topology now, long unixMs) {
        var events = new ArrayList<Event>();
        for (ClusterNode node : now.primaries()) {
            Optional<ClusterNode> was = earlier.node(node.id()).filter(ClusterNode::isPrimary);
            SlotSet gained = was.map(old -> node.slots().minus(old.slots())).orElse(SlotSet.EMPTY);
            if (!gained.isEmpty()) {
                events.add(
                        event(
                                EventTime.polled(unixMs),
                                Event.Kind.SLOTS_MOVED,
                                node,
                                "got "
                                        + gained.count()
                                        + " slots without a workflow of this control plane",
                                Map.of("slots", gained.toString())));
            }
        }
        return events;
    }

    private static Event event(
            EventTime time,
            Event.Kind kind,
            ClusterNode node,
            String text,
            Map<String, String> details) {
        var all = new HashMap<>(details);
        all.put("id", node.id().value());
        return time.event(kind, node.name(), text, all);
    }
}
