// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.planner.PlannedMigration;
import dev.dunlin.controlplane.planner.ShardSlots;
import dev.dunlin.controlplane.planner.SlotPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Gives each primary its share of the slots.
public final class RebalanceSlots {
    private RebalanceSlots() {}

    public static Plan plan(
            Topology topology, Map<NodeId, Double> weights, double threshold, boolean skipEmpty)
            throws Refused {
        requireSettled(topology);
        return plan(topology, moves(topology, weights, threshold, skipEmpty));
    }

    /// Refuses while slots are open, or an owner of slots is down.
    public static void requireSettled(Topology topology) throws Refused {
        SlotChanges.requireNoOpenSlots(topology);
        for (ClusterNode node : topology.primaries()) {
            if (!node.slots().isEmpty()) {
                SlotChanges.requirePrimary(node);
            }
        }
    }

    static Plan plan(Topology topology, List<PlannedMigration> moves) {
        return plan(topology, moves, SlotChanges.table(topology, moves));
    }

    static Plan plan(
            Topology topology, List<PlannedMigration> moves, List<Plan.ShardChange> table) {
        var steps = new ArrayList<>(SlotChanges.steps(topology, moves));
        if (!steps.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
        }
        return Plan.of(
                Plan.Kind.REBALANCE_SLOTS, topology.fingerprint(), steps, table, List.of(), 0);
    }

    /// {@return the weight 0 for each drained primary without slots, so that it gets none}
    public static Map<NodeId, Double> withoutDrained(Topology topology, Set<NodeId> drained) {
        return topology.primaries().stream()
                .filter(node -> node.slots().isEmpty() && drained.contains(node.id()))
                .collect(Collectors.toMap(ClusterNode::id, _ -> 0.0));
    }

    /// Plans to give a slot a shard of its own: one without slots if there is one, or else its present shard.
    public static Plan isolate(Topology topology, int slot, Set<NodeId> drained) throws Refused {
        requireSettled(topology);
        ClusterNode owner =
                topology.ownerOf(slot)
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.PRECONDITION,
                                        "slot " + slot + " has no owner",
                                        clusterctl("check")));
        if (owner.slots().count() == 1) {
            return plan(topology, List.of());
        }
        Optional<ClusterNode> empty =
                topology.primaries().stream()
                        .filter(node ->
                                node.slots().isEmpty()
                                        && node.isUsable()
                                        && !drained.contains(node.id()))
                        .findFirst();
        if (empty.isPresent()) {
            return plan(
                    topology,
                    List.of(new PlannedMigration(owner.id(), empty.get().id(), SlotSet.of(slot))));
        }
        // A shard with a single slot has been isolated before, and stays so.
        List<ShardSlots> shards =
                topology.primaries().stream()
                        .filter(node -> node.slots().count() > 1)
                        .map(node ->
                                new ShardSlots(
                                        node.id(),
                                        node.slots().without(slot),
                                        node.equals(owner) ? 0 : 1))
                        .toList();
        if (shards.size() < 2) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "no other shard can take the remaining slots of " + owner.name(),
                    clusterctl("add-node"));
        }
        return plan(topology, SlotPlanner.rebalance(shards, 0));
    }

    static List<PlannedMigration> moves(
            Topology topology, Map<NodeId, Double> weights, double threshold, boolean skipEmpty)
            throws Refused {
        try {
            return SlotPlanner.rebalance(takingPart(topology, weights, skipEmpty), threshold);
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    static Refused invalid(IllegalArgumentException e) {
        return new Refused(
                Refused.Code.INVALID,
                String.valueOf(e.getMessage()),
                clusterctl("rebalance --help"));
    }

    /// All primaries with slots take part, and those without only if they are up and `skipEmpty` is false.
    public static List<ShardSlots> takingPart(
            Topology topology, Map<NodeId, Double> weights, boolean skipEmpty) {
        return SlotChanges.shards(topology, weights).stream()
                .filter(shard ->
                        !shard.slots().isEmpty()
                                || (!skipEmpty
                                        && topology.node(shard.primary())
                                                .filter(ClusterNode::isUsable)
                                                .isPresent()))
                .toList();
    }
}
