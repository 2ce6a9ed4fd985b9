// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.List;

/// Plans to switch every shard to lossless or async mode, or to change `min-copies`.
public final class SwitchDurability {
    /// A lossless shard stores its record on this many nodes.
    public static final int KEEPERS = 3;

    static final String WEAKENS = "this weakens durability: ";

    private SwitchDurability() {}

    /// `copiesMin` is 0 to keep the present value, which is 1 in an async cluster.
    public static Plan toLossless(ClusterSnapshot snapshot, int copiesMin, Strength asked)
            throws Refused {
        return toLossless(snapshot, ShardDurability.all(snapshot), copiesMin, asked);
    }

    /// Leaves out the async shards with a node that does not answer, unless no other shard needs a change. The nodes keep their strength.
    public static Plan whereComplete(ClusterSnapshot snapshot, int copiesMin) throws Refused {
        List<ShardDurability> complete =
                ShardDurability.all(snapshot).stream()
                        .filter(shard ->
                                shard.isLossless()
                                        || shard.nodes().stream()
                                                .allMatch(node ->
                                                        snapshot.answerOf(node).isPresent()))
                        .toList();
        Plan plan = toLossless(snapshot, complete, copiesMin, Strength.UNCHANGED);
        return plan.steps().isEmpty() ? toLossless(snapshot, copiesMin, Strength.UNCHANGED) : plan;
    }

    private static Plan toLossless(
            ClusterSnapshot snapshot, List<ShardDurability> shards, int copiesMin, Strength asked)
            throws Refused {
        Topology topology = snapshot.topology();
        int present =
                shards.stream()
                        .filter(ShardDurability::isLossless)
                        .mapToInt(shard -> shard.newest().copiesMin())
                        .max()
                        .orElse(1);
        var wanted = new Durability(true, copiesMin == 0 ? present : copiesMin);
        Strength strength = asked;
        if (asked == Strength.DEFAULT) {
            strength =
                    shards.stream()
                                    .filter(ShardDurability::hasSlots)
                                    .allMatch(ShardDurability::isLossless)
                            ? Strength.UNCHANGED
                            : Strength.DISK;
        }
        var changing = shards.stream().filter(shard -> !shard.has(wanted)).toList();
        for (ShardDurability shard : changing) {
            requirePossible(snapshot, shard, wanted);
        }
        var steps = new ArrayList<>(persistence(snapshot, shards, strength));
        var warnings = new ArrayList<String>();
        if (strength == Strength.MEMORY
                && topology.nodes().stream()
                        .anyMatch(node -> DurabilityStatus.of(snapshot, node).syncsToDisk())) {
            warnings.add(
                    WEAKENS
                            + "the strength goes from disk to memory, so acknowledged writes can be lost if all members of a shard crash together");
        }
        if (wanted.copiesMin() < present) {
            warnings.add(
                    WEAKENS
                            + "min-copies goes from "
                            + present
                            + " to "
                            + wanted.copiesMin()
                            + ", so a write can be acknowledged with fewer copies");
        }
        var later = new ArrayList<Step>();
        for (ShardDurability shard : changing) {
            ShardRef ref = ShardRef.of(topology, shard.primary().id());
            String name = shard.primary().name();
            // A shard would refuse writes if min-copies rose before its replicas are members.
            var first =
                    new Durability(
                            true,
                            Math.min(
                                    wanted.copiesMin(),
                                    shard.isLossless() ? shard.newest().copiesMin() : 1));
            if (!shard.has(first)) {
                steps.add(new Step.SetDurability(ref, name, first));
            }
            later.add(new Step.AwaitInSync(ref, name));
            if (!first.equals(wanted)) {
                later.add(new Step.SetDurability(ref, name, wanted));
            }
            if (shard.hasSlots()
                    && wanted.copiesMin() > 1
                    && shard.nodes().size() == wanted.copiesMin()) {
                warnings.add(
                        "the shard of "
                                + name
                                + " refuses writes whenever one of its nodes is down");
            }
        }
        steps.addAll(later);
        return plan(topology, steps, warnings);
    }

    public static Plan toAsync(ClusterSnapshot snapshot) throws Refused {
        var steps = new ArrayList<Step>();
        if (ShardDurability.anyHasRecord(snapshot)) {
            for (ShardDurability shard : ShardDurability.all(snapshot)) {
                if (shard.isUnknown() || shard.newest().hasRecord()) {
                    requireWorkingPrimary(shard);
                    steps.add(
                            new Step.SetDurability(
                                    ShardRef.of(snapshot.topology(), shard.primary().id()),
                                    shard.primary().name(),
                                    Durability.ASYNC));
                }
            }
        }
        return plan(
                snapshot.topology(), steps, steps.isEmpty() ? List.of() : asyncWarnings(snapshot));
    }

    private static List<Advice> asyncWarnings(ClusterSnapshot snapshot) {
        var warnings =
                new ArrayList<>(
                        List.of(
                                Advice.of(
                                        WEAKENS
                                                + "a failover can lose acknowledged writes from then on")));
        if (snapshot.topology().nodes().stream()
                .anyMatch(node -> DurabilityStatus.of(snapshot, node).syncsToDisk())) {
            warnings.add(
                    Advice.of(
                            "writes still wait for the primary's disk; to end that too: ",
                            clusterctl("config set appendfsync=everysec")));
        }
        return warnings;
    }

    private static Plan plan(Topology topology, List<Step> steps, List<?> warnings) {
        return Plan.of(
                Plan.Kind.SET_DURABILITY, topology.fingerprint(), steps, List.of(), warnings, 0);
    }

    private static List<Step> persistence(
            ClusterSnapshot snapshot, List<ShardDurability> shards, Strength strength)
            throws Refused {
        var steps = new ArrayList<Step>();
        for (ShardDurability shard : shards) {
            for (ClusterNode node : shard.nodes()) {
                DurabilityStatus status = DurabilityStatus.of(snapshot, node);
                boolean hasAof =
                        snapshot.answerOf(node)
                                .filter(answer -> answer.number("aof_enabled", 0) == 1)
                                .isPresent();
                if (strength == Strength.UNCHANGED) {
                    if (!hasAof && !shard.isLossless()) {
                        throw impossible(
                                node.name() + " has appendonly no",
                                clusterctl("durability lossless --strength disk"));
                    }
                } else if (!hasAof
                        || !status.hasRecord()
                        || status.syncsToDisk() != (strength == Strength.DISK)) {
                    requireAnswer(snapshot, node);
                    steps.add(
                            new Step.EnableAof(
                                    SlotChanges.member(node),
                                    strength == Strength.DISK ? "always" : "everysec"));
                }
            }
        }
        return steps;
    }

    private static void requirePossible(
            ClusterSnapshot snapshot, ShardDurability shard, Durability wanted) throws Refused {
        if (!shard.isLossless()) {
            for (ClusterNode node : snapshot.topology().nodes()) {
                requireSupport(node.name(), DurabilityStatus.of(snapshot, node));
            }
            for (ClusterNode node : shard.nodes()) {
                requireAnswer(snapshot, node);
            }
            if (snapshot.topology().nodes().size() < KEEPERS) {
                throw impossible(
                        "it needs " + KEEPERS + " nodes as keepers", clusterctl("add-node"));
            }
            SlotChanges.requireNoOpenSlots(snapshot.topology());
        }
        requireWorkingPrimary(shard);
        if (shard.hasSlots() && shard.nodes().size() < wanted.copiesMin()) {
            throw tooFewNodes(shard.primary().name(), shard.nodes().size(), wanted.copiesMin());
        }
    }

    static void requireSupport(String name, DurabilityStatus status) throws Refused {
        if (status.mode() == DurabilityStatus.Mode.UNSUPPORTED) {
            throw impossible(
                    name
                            + " runs Redis or Valkey, which cannot be a member or keeper of an in-sync set",
                    Advice.of(
                            "replace that node with a Dunlin node; a mixed cluster needs ",
                            clusterctl("durability async")));
        }
    }

    static Refused tooFewNodes(String primary, int nodes, int copiesMin) {
        return new Refused(
                Refused.Code.PRECONDITION,
                "the shard of "
                        + primary
                        + " would refuse all writes: min-copies is "
                        + copiesMin
                        + ", and it would have "
                        + nodes
                        + (nodes == 1 ? " node" : " nodes"),
                Advice.of(
                        clusterctl("add-node --replica --primary", primary),
                        " (once that primary is in the cluster), or lower --min-copies"));
    }

    private static void requireAnswer(ClusterSnapshot snapshot, ClusterNode node) throws Refused {
        if (snapshot.answerOf(node).isEmpty()) {
            throw impossible(
                    node.name() + " does not answer",
                    Advice.of("start it, or ", clusterctl("remove-node", node.name())));
        }
    }

    private static void requireWorkingPrimary(ShardDurability shard) throws Refused {
        if ((shard.isUnknown() || shard.isLossless()) && !shard.atPrimary().holdsTerm()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the shard of "
                            + shard.primary().name()
                            + " is stopped, so its durability cannot be changed",
                    clusterctl("check"));
        }
    }

    static Refused impossible(String cause, String next) {
        return impossible(cause, Advice.of(next));
    }

    static Refused impossible(String cause, Advice next) {
        return new Refused(
                Refused.Code.PRECONDITION, "lossless mode is not possible: " + cause, next);
    }
}
