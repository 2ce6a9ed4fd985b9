// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Warns of every slot that is on fewer nodes after a plan than before, whether the slot moves or a node leaves its shard (ADR 129).
///
/// Pure.
public record FewerCopies(ClusterSnapshot snapshot) {
    private static final int SHARDS_NAMED_MAX = 5;

    private record Drop(long before, long after) {}

    /// {@return one warning for each pair of numbers, the fewest copies first}
    public List<String> warnings(Plan plan) {
        Topology topology = snapshot.topology();
        Map<NodeId, ShardSize> after =
                ShardSize.after(plan, topology).stream()
                        .collect(Collectors.toMap(ShardSize::primary, shard -> shard));
        var drops =
                new TreeMap<Drop, Map<String, Integer>>(
                        Comparator.comparingLong(Drop::after).thenComparingLong(Drop::before));
        for (ClusterNode owner : topology.primaries()) {
            List<NodeId> before = ShardRef.of(topology, owner.id()).members();
            destinations(plan, owner)
                    .forEach((primary, slots) -> {
                        ShardSize shard = after.get(primary);
                        if (shard != null && slots > 0) {
                            drop(before, shard.members())
                                    .ifPresent(drop ->
                                            drops.computeIfAbsent(drop, _ -> new TreeMap<>())
                                                    .merge(
                                                            shard.name(plan, topology),
                                                            slots,
                                                            Integer::sum));
                        }
                    });
        }
        return drops.entrySet().stream().map(each -> text(each.getKey(), each.getValue())).toList();
    }

    /// {@return how many of this primary's slots each shard has after the plan}
    private static Map<NodeId, Integer> destinations(Plan plan, ClusterNode owner) {
        var counts = new HashMap<NodeId, Integer>();
        SlotSet staying = owner.slots();
        for (Step.MigrateSlots move : plan.moves().reversed()) {
            if (staying.intersects(move.slots())) {
                counts.merge(
                        move.target().primary(),
                        staying.intersect(move.slots()).count(),
                        Integer::sum);
                staying = staying.minus(move.slots());
            }
        }
        counts.merge(owner.id(), staying.count(), Integer::sum);
        return counts;
    }

    /// A node that is down is no copy now. But it may return with its data, so its removal counts too.
    private Optional<Drop> drop(List<NodeId> before, List<NodeId> after) {
        if (up(after) < up(before)) {
            return Optional.of(new Drop(up(before), up(after)));
        }
        return after.size() < before.size()
                ? Optional.of(new Drop(before.size(), after.size()))
                : Optional.empty();
    }

    /// A node that is no member yet has just been probed.
    private long up(List<NodeId> nodes) {
        return nodes.stream()
                .map(snapshot.topology()::node)
                .filter(member -> member.isEmpty() || snapshot.answerOf(member.get()).isPresent())
                .count();
    }

    private static String text(Drop drop, Map<String, Integer> slotsByShard) {
        int slots = slotsByShard.values().stream().mapToInt(Integer::intValue).sum();
        int unnamed = slotsByShard.size() - SHARDS_NAMED_MAX;
        return "%d %s will have %d %s instead of %d, in the %s of %s%s%s"
                .formatted(
                        slots,
                        slots == 1 ? "slot" : "slots",
                        drop.after(),
                        drop.after() == 1 ? "copy" : "copies",
                        drop.before(),
                        slotsByShard.size() == 1 ? "shard" : "shards",
                        slotsByShard.keySet().stream()
                                .limit(SHARDS_NAMED_MAX)
                                .collect(Collectors.joining(", ")),
                        unnamed > 0 ? " and " + unnamed + " more" : "",
                        drop.after() > 1 ? "" : ": no replica can take over if the primary fails");
    }
}
