// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Adapts the plans for nodes and slots to a cluster with lossless shards. In an async cluster it changes nothing.
public final class LosslessPlans {
    private LosslessPlans() {}

    /// {@return the plan, with the steps that give joining nodes the durability of the cluster} A new shard that gets slots in the plan
    /// is left to [#moving].
    public static Plan joining(Plan plan, ClusterSnapshot snapshot, List<NodeProbe> nodes)
            throws Refused {
        if (!ShardDurability.anyHasRecord(snapshot)) {
            return plan;
        }
        for (NodeProbe node : nodes) {
            SwitchDurability.requireSupport(
                    node.address().toString(), DurabilityStatus.of(node.info()));
        }
        var first = new ArrayList<Step>();
        var inSync = new LinkedHashSet<Step>();
        List<Step.AttachReplica> replicas = plan.stepsOf(Step.AttachReplica.class);
        for (Step.AttachReplica attach : replicas) {
            shard(snapshot, attach.primary().id())
                    .filter(ShardDurability::isLossless)
                    .ifPresent(shard -> {
                        first.add(enableAof(attach.replica(), shard));
                        inSync.add(
                                new Step.AwaitInSync(
                                        ShardRef.of(snapshot.topology(), attach.primary().id()),
                                        shard.primary().name()));
                    });
        }
        var steps = new ArrayList<>(first);
        for (Step step : plan.steps()) {
            steps.add(step);
            if (step instanceof Step.AwaitReplicas) {
                steps.addAll(inSync);
            }
        }
        var model =
                ShardDurability.all(snapshot).stream()
                        .filter(shard -> shard.isLossless() && shard.hasSlots())
                        .findFirst();
        if (model.isPresent() && replicas.isEmpty() && plan.moves().isEmpty()) {
            nodes.forEach(node -> steps.addAll(switchOn(List.of(node.member()), model.get())));
        }
        return plan.withSteps(steps);
    }

    /// {@return the plan, in which a shard without slots is switched on before it gets those of a lossless shard}
    ///
    /// Throws [Refused] if slots would move between a lossless and an async shard, or to a shard that would refuse writes.
    public static Plan moving(Plan plan, ClusterSnapshot snapshot, DefaultCopies copies)
            throws Refused {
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
                            Advice.of(clusterctl("durability lossless"), " (or async)"));
                }
                int copiesMin =
                        copies.after(
                                switches ? source : target.orElse(source),
                                move.target().members().size());
                if (source.isLossless() && move.target().members().size() < copiesMin) {
                    throw SwitchDurability.tooFewNodes(
                            move.targetName(), move.target().members().size(), copiesMin);
                }
                if (switches && switched.add(move.target().primary())) {
                    steps.addAll(switchOn(members(snapshot, plan, move.target()), source));
                }
            }
            steps.add(step);
        }
        return plan.withSteps(steps);
    }

    /// Throws [Refused] if a lossless shard cannot do without `node`.
    public static void requireDispensable(
            ClusterSnapshot snapshot, ClusterNode node, DefaultCopies copies) throws Refused {
        if (!ShardDurability.anyHasRecord(snapshot)) {
            return;
        }
        if (snapshot.topology().nodes().size() <= SwitchDurability.KEEPERS) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "lossless mode needs " + SwitchDurability.KEEPERS + " nodes as keepers",
                    clusterctl("add-node"));
        }
        ShardDurability shard = ShardDurability.of(snapshot, node);
        if (!shard.isLossless() || !shard.hasSlots()) {
            return;
        }
        requireNotOnlyCopy(snapshot, node);
        int copiesMin = copies.after(shard, shard.nodes().size() - 1);
        if (!node.isPrimary()
                && shard.inSync().contains(node)
                && shard.inSync().size() <= copiesMin) {
            throw SwitchDurability.tooFewNodes(
                    shard.primary().name(), shard.inSync().size() - 1, copiesMin);
        }
    }

    /// Throws [Refused] if `node` may have the only copy of acknowledged writes.
    public static void requireNotOnlyCopy(ClusterSnapshot snapshot, ClusterNode node)
            throws Refused {
        ShardDurability shard = ShardDurability.of(snapshot, node);
        if (shard.isLossless()
                && shard.hasSlots()
                && !shard.atPrimary().holdsTerm()
                && shard.newest().members().contains(node.id())) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    node.name()
                            + " is in the in-sync set of a stopped shard, and may have the only copy of its data",
                    clusterctl("check"));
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

    /// Some or all of them may join in the plan.
    private static List<Step.Member> members(ClusterSnapshot snapshot, Plan plan, ShardRef shard)
            throws Refused {
        var members = new ArrayList<Step.Member>();
        for (NodeId id : shard.members()) {
            Optional<ClusterNode> node = snapshot.topology().node(id);
            if (node.isPresent()) {
                SwitchDurability.requireSupport(
                        node.get().name(), DurabilityStatus.of(snapshot, node.get()));
            }
            members.add(
                    node.isPresent()
                            ? SlotChanges.member(node.get())
                            : plan.joining(id).orElseThrow());
        }
        return members;
    }

    private static Optional<ShardDurability> shard(ClusterSnapshot snapshot, NodeId node) {
        return snapshot.topology().node(node).map(found -> ShardDurability.of(snapshot, found));
    }
}
