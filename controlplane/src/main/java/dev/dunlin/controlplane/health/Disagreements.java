// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tells the disagreements of a change in progress from those that last.
///
/// Nodes are asked at slightly different moments, and hear of a change one after the other. So during any migration, a snapshot may show a slot
/// with two owners. Every snapshot may show that, but for other slots, so a disagreement lasts only if it stays about the same ones.
///
/// Thread: any. Polls and requests share one instance, so that they give the same verdict.
public final class Disagreements {
    /// How long a running workflow explains a disagreement. Gossip needs up to half a node timeout.
    static final Duration WORKFLOW_PATIENCE = Duration.ofSeconds(30);

    /// The same without a workflow, because another tool or control plane may be migrating slots.
    public static final Duration PATIENCE = Duration.ofSeconds(1);

    /// @param node whose view or open slot it is
    private record Subject(Check check, String node) {}

    /// @param slots those that every snapshot since then has shown
    private record Seen(long sinceNs, SlotSet slots) {}

    private Map<Subject, Seen> seen = Map.of();

    /// Takes note of a snapshot. {@return the checks that would report only what has not lasted yet}
    ///
    /// @param moving whether a workflow is running
    public synchronized Set<Check> passing(ClusterSnapshot snapshot, boolean moving, long nowNs) {
        long patienceNs = patience(snapshot, moving).toNanos();
        var next = new HashMap<Subject, Seen>();
        var passing = EnumSet.noneOf(Check.class);
        var lasting = EnumSet.noneOf(Check.class);
        find(snapshot)
                .forEach((subject, slots) -> {
                    Seen before = seen.get(subject);
                    Seen now =
                            before != null && before.slots.intersects(slots)
                                    ? new Seen(before.sinceNs, before.slots.intersect(slots))
                                    : new Seen(nowNs, slots);
                    next.put(subject, now);
                    (Math.max(0, nowNs - now.sinceNs) < patienceNs ? passing : lasting)
                            .add(subject.check);
                });
        seen = next;
        passing.removeAll(lasting);
        return passing;
    }

    /// A member that is silent is a likelier cause than a migration, and makes a second snapshot slow.
    private static Duration patience(ClusterSnapshot snapshot, boolean moving) {
        if (moving) {
            return WORKFLOW_PATIENCE;
        }
        return snapshot.reports().values().stream().allMatch(Report.Answered.class::isInstance)
                ? PATIENCE
                : Duration.ZERO;
    }

    private static Map<Subject, SlotSet> find(ClusterSnapshot snapshot) {
        var found = new HashMap<Subject, SlotSet>();
        contested(snapshot)
                .forEach(slots ->
                        found.merge(new Subject(Check.OWNER_CONFLICT, ""), slots, SlotSet::union));
        snapshot.openSlots()
                .forEach((holder, open) -> {
                    var slots = SlotSet.builder();
                    open.forEach(one -> slots.add(one.slot()));
                    found.put(new Subject(Check.OPEN_SLOT, holder.value()), slots.build());
                });
        for (HostPort address : snapshot.disagreeing()) {
            SlotSet slots =
                    differentOwners(
                            snapshot.topology().nodes(),
                            snapshot.answered(address).orElseThrow().view());
            // Otherwise it is about members or roles, and lasts for as long as any of those differ.
            found.put(
                    new Subject(
                            Check.VIEWS_DIFFER,
                            address + (slots.isEmpty() ? " members" : " slots")),
                    slots.isEmpty() ? SlotSet.ALL : slots);
        }
        return found;
    }

    /// {@return for each node that claims slots of an earlier one, those slots}
    static List<SlotSet> contested(ClusterSnapshot snapshot) {
        var contested = new ArrayList<SlotSet>();
        var claimed = SlotSet.EMPTY;
        for (Report report : snapshot.reports().values()) {
            if (report instanceof Report.Answered answered && answered.self().isPresent()) {
                SlotSet own = answered.self().get().slots();
                if (own.intersects(claimed)) {
                    contested.add(own.intersect(claimed));
                }
                claimed = claimed.union(own);
            }
        }
        return contested;
    }

    private static SlotSet differentOwners(List<ClusterNode> one, List<ClusterNode> other) {
        var differences = new HashMap<NodeId, SlotSet>();
        for (List<ClusterNode> view : List.of(one, other)) {
            for (ClusterNode node : view) {
                differences.merge(node.id(), node.slots(), (a, b) -> a.minus(b).union(b.minus(a)));
            }
        }
        return differences.values().stream().reduce(SlotSet.EMPTY, SlotSet::union);
    }
}
