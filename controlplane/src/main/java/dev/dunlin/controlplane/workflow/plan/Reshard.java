// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.planner.PlannedMigration;
import dev.dunlin.controlplane.planner.ShardSlots;
import dev.dunlin.controlplane.planner.SlotPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Plans the migration of a number of slots, or of exactly these slots, to one shard.
public final class Reshard {
    private Reshard() {}

    /// What to migrate.
    public sealed interface Amount {
        record Count(int slots) implements Amount {}

        record Exactly(SlotSet slots) implements Amount {}
    }

    /// Plans the migration from `sources`, or from every other primary when there are none.
    public static Plan plan(
            Topology topology, List<ClusterNode> sources, ClusterNode target, Amount amount)
            throws Refused {
        SlotChanges.requirePrimary(target);
        for (ClusterNode source : sources) {
            SlotChanges.requirePrimary(source);
            if (source.id().equals(target.id())) {
                throw new Refused(
                        Refused.Code.INVALID,
                        target.name() + " is both source and target",
                        clusterctl("reshard --help"));
            }
        }
        var from =
                SlotChanges.shards(topology, Map.of()).stream()
                        .filter(shard -> !shard.primary().equals(target.id()))
                        .filter(shard -> isSource(sources, shard))
                        .toList();
        var moves =
                switch (amount) {
                    case Amount.Count(int count) -> byCount(topology, from, target, count);
                    case Amount.Exactly(SlotSet slots) -> exactly(topology, from, target, slots);
                };
        var steps = new ArrayList<>(SlotChanges.steps(topology, moves));
        var warnings = new ArrayList<String>();
        if (amount instanceof Amount.Exactly(SlotSet slots)) {
            for (Step.DropOldKeys drop : leftOver(topology, target, slots)) {
                steps.add(drop);
                warnings.add(
                        drop.holder().address()
                                + " has loaded old keys of "
                                + drop.slots().count()
                                + " of these slots; they are deleted there, and what "
                                + target.name()
                                + " has stays");
            }
            steps.addAll(SlotChanges.steps(topology, leftOpen(topology, from, target, slots)));
        }
        if (!steps.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
        }
        return Plan.of(
                Plan.Kind.MIGRATE_SLOTS,
                topology.fingerprint(),
                steps,
                SlotChanges.table(topology, moves),
                warnings,
                0);
    }

    private static boolean isSource(List<ClusterNode> sources, ShardSlots shard) {
        return sources.isEmpty()
                || sources.stream().anyMatch(source -> source.id().equals(shard.primary()));
    }

    private static List<PlannedMigration> byCount(
            Topology topology, List<ShardSlots> from, ClusterNode target, int count)
            throws Refused {
        SlotChanges.requireNoOpenSlots(topology);
        if (count < 1) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the number of slots must be 1 or more",
                    clusterctl("reshard --help"));
        }
        try {
            return SlotPlanner.reshard(from, new ShardSlots(target.id(), target.slots(), 1), count);
        } catch (IllegalArgumentException e) {
            throw new Refused(
                    Refused.Code.INVALID, String.valueOf(e.getMessage()), clusterctl("status"));
        }
    }

    /// `slots` may contain open ones if they are open towards this target: that is how an
    /// interrupted migration is finished.
    private static List<PlannedMigration> exactly(
            Topology topology, List<ShardSlots> from, ClusterNode target, SlotSet slots)
            throws Refused {
        var missing = slots.minus(topology.assigned());
        if (!missing.isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "no node owns slots " + missing,
                    clusterctl("check"));
        }
        for (ClusterNode node : topology.primaries()) {
            for (OpenSlot open : node.openSlots()) {
                boolean elsewhere =
                        open instanceof OpenSlot.Migrating(int slot, _)
                                && slots.contains(slot)
                                && node.slots().contains(slot)
                                && !topology.destination(node, slot).equals(target.id());
                if (elsewhere) {
                    throw new Refused(
                            Refused.Code.PRECONDITION,
                            "slot " + open.slot() + " is being migrated to another node: " + open,
                            clusterctl("check"));
                }
                if (slots.contains(open.slot())
                        && !target.slots().contains(open.slot())
                        && topology.isLeftOver(node, open)) {
                    throw new Refused(
                            Refused.Code.PRECONDITION,
                            node.name()
                                    + " may have stale keys of slot "
                                    + open.slot()
                                    + ", which a migration would bring back",
                            Advice.of(
                                    clusterctl("check"),
                                    " (it prints the command that deletes them)"));
                }
            }
        }
        return SlotPlanner.moveExactly(from, target.id(), slots);
    }

    /// {@return a step for each node that has only old keys of slots that the target owns}
    private static List<Step.DropOldKeys> leftOver(
            Topology topology, ClusterNode target, SlotSet slots) throws Refused {
        var steps = new ArrayList<Step.DropOldKeys>();
        var arrived = slots.intersect(target.slots());
        for (ClusterNode node : topology.primaries()) {
            var old = SlotSet.builder();
            for (OpenSlot open : node.openSlots()) {
                if (arrived.contains(open.slot()) && topology.isLeftOver(node, open)) {
                    old.add(open.slot());
                }
            }
            SlotSet found = old.build();
            if (!found.isEmpty()) {
                steps.add(
                        new Step.DropOldKeys(
                                SlotChanges.member(node), SlotChanges.member(target), found));
            }
        }
        return steps;
    }

    /// {@return migrations for slots that have arrived at the target but are still open at some
    /// node, in order to close them}
    private static List<PlannedMigration> leftOpen(
            Topology topology, List<ShardSlots> from, ClusterNode target, SlotSet slots) {
        var arrived = slots.intersect(target.slots());
        var bySource = new TreeMap<NodeId, SlotSet>();
        for (ClusterNode node : topology.primaries()) {
            // A slot that the target itself has open can be closed with any source.
            var source =
                    from.stream()
                            .map(ShardSlots::primary)
                            .filter(id -> id.equals(node.id()) || node.id().equals(target.id()))
                            .findFirst();
            for (OpenSlot open : node.openSlots()) {
                if (source.isPresent()
                        && arrived.contains(open.slot())
                        && !topology.isLeftOver(node, open)) {
                    bySource.merge(source.get(), SlotSet.of(open.slot()), SlotSet::union);
                }
            }
        }
        var moves = new ArrayList<PlannedMigration>();
        bySource.forEach(
                (source, open) -> moves.add(new PlannedMigration(source, target.id(), open)));
        return moves;
    }
}
