// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.ClusterNode;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Adapts the plans for nodes and slots to a cluster with lossless shards. In an async cluster it changes nothing.
final class LosslessPlans {
    private LosslessPlans() {}

    /// {@return the plan, with the steps that give a joining node the durability of the cluster}
    ///
    /// @param status what the joining node reports
    static Plan joining(
            Plan plan, ClusterSnapshot snapshot, NodeProbe node, DurabilityStatus status)
            throws Refused {
        SwitchDurability.requireSupport(node.address().toString(), status);
        var steps = new ArrayList<>(plan.steps());
        for (Step step : plan.steps()) {
            if (step instanceof Step.AttachReplica(_, Step.Member primary)) {
                ShardDurability shard = shard(snapshot, primary.id()).orElseThrow();
                if (shard.isLossless()) {
                    steps.addFirst(enableAof(node.member(), shard));
                    steps.add(
                            new Step.AwaitInSync(
                                    ShardRef.of(snapshot.topology(), primary.id()),
                                    shard.primary().name()));
                }
                return plan.withSteps(steps);
            }
        }
        var model =
                ShardDurability.all(snapshot).stream()
                        .filter(shard -> shard.isLossless() && shard.hasSlots())
                        .findFirst();
        if (model.isPresent() && plan.moves().isEmpty()) {
            steps.addAll(switchOn(List.of(node.member()), model.get()));
        }
        return plan.withSteps(steps);
    }

    /// {@return the plan, in which a shard without slots is switched on before it gets those of a lossless shard}
    ///
    /// Throws [Refused] if slots would move between a lossless and an async shard, or to a shard that would refuse writes.
    static Plan moving(Plan plan, ClusterSnapshot snapshot) throws Refused {
        if (!ShardDurability.anyHasRecord(snapshot)) {
            return plan;
        }
        var steps = new ArrayList<Step>();
        var switched = new TreeSet<NodeId>();
        for (Step step : plan.steps()) {
            if (step instanceof Step.MigrateSlots move) {
                ShardDurability source = shard(snapshot, move.source().primary()).orElseThrow();
                // It is empty if the target joins in this plan.
                Optional<ShardDurability> target = shard(snapshot, move.target().primary());
                boolean targetIsLossless = target.filter(ShardDurability::isLossless).isPresent();
                boolean switches =
                        source.isLossless()
                                && !targetIsLossless
                                && target.filter(ShardDurability::hasSlots).isEmpty();
                if (source.isLossless() != targetIsLossless && !switches) {
                    throw new Refused(
                            Refused.Code.PRECONDITION,
                            "slots cannot move from "
                                    + move.sourceName()
                                    + " to "
                                    + move.targetName()
                                    + ": only one of the two shards is lossless",
                            "clusterctl durability lossless (or async)");
                }
                int copiesMin = (switches ? source : target.orElse(source)).newest().copiesMin();
                if (source.isLossless() && move.target().members().size() < copiesMin) {
                    throw SwitchDurability.tooFewNodes(
                            move.targetName(), move.target().members().size(), copiesMin);
                }
                if (switches && switched.add(move.target().primary())) {
                    steps.addAll(
                            switchOn(
                                    target.isPresent()
                                            ? members(snapshot, target.get())
                                            : joiners(plan),
                                    source));
                }
            }
            steps.add(step);
        }
        return plan.withSteps(steps);
    }

    /// Throws [Refused] if a lossless shard cannot do without `node`.
    static void requireDispensable(ClusterSnapshot snapshot, ClusterNode node) throws Refused {
        if (!ShardDurability.anyHasRecord(snapshot)) {
            return;
        }
        if (snapshot.topology().nodes().size() <= SwitchDurability.KEEPERS) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "lossless mode needs " + SwitchDurability.KEEPERS + " nodes as keepers",
                    "clusterctl add-node");
        }
        ShardDurability shard = ShardDurability.of(snapshot, node);
        if (!shard.isLossless() || !shard.hasSlots()) {
            return;
        }
        if (!shard.atPrimary().holdsTerm() && shard.newest().members().contains(node.id())) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    node.name()
                            + " is in the in-sync set of a stopped shard, and may have the only copy of its data",
                    "clusterctl check");
        }
        if (!node.isPrimary()
                && shard.inSync().contains(node)
                && shard.inSync().size() <= shard.newest().copiesMin()) {
            throw SwitchDurability.tooFewNodes(
                    shard.primary().name(), shard.inSync().size() - 1, shard.newest().copiesMin());
        }
    }

    /// The first of `nodes` is the primary. The shard gets the strength and `min-copies` of `model`.
    private static List<Step> switchOn(List<Step.Member> nodes, ShardDurability model) {
        var steps = new ArrayList<Step>();
        nodes.forEach(node -> steps.add(enableAof(node, model)));
        var shard =
                new ShardRef(nodes.getFirst().id(), nodes.stream().map(Step.Member::id).toList());
        String name = nodes.getFirst().address().toString();
        steps.add(
                new Step.SetDurability(
                        shard, name, new Durability(true, model.newest().copiesMin())));
        steps.add(new Step.AwaitInSync(shard, name));
        return steps;
    }

    private static Step enableAof(Step.Member node, ShardDurability model) {
        return new Step.EnableAof(node, model.newest().syncsToDisk() ? "always" : "");
    }

    private static List<Step.Member> members(ClusterSnapshot snapshot, ShardDurability shard)
            throws Refused {
        var members = new ArrayList<Step.Member>();
        for (ClusterNode node : shard.nodes()) {
            SwitchDurability.requireSupport(node.name(), DurabilityStatus.of(snapshot, node));
            members.add(SlotChanges.member(node));
        }
        return members;
    }

    private static List<Step.Member> joiners(Plan plan) {
        return plan.steps().stream()
                .flatMap(step ->
                        step instanceof Step.JoinNodes join
                                ? join.nodes().stream()
                                : Stream.empty())
                .toList();
    }

    private static Optional<ShardDurability> shard(ClusterSnapshot snapshot, NodeId node) {
        return snapshot.topology().node(node).map(found -> ShardDurability.of(snapshot, found));
    }
}
