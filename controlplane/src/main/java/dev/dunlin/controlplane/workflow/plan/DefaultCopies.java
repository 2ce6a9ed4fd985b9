// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lets a `min-copies` that nobody has chosen follow the size of the shards (ADR 129). It goes from 2 to 1 before a plan leaves a shard
/// fewer than two replicas, because that shard would refuse writes whenever one of its nodes is down. It returns to 2 after a plan that
/// leaves every shard two replicas in sync.
///
/// Pure.
///
/// @param applies whether nobody has chosen the cluster's `min-copies`
public record DefaultCopies(ClusterSnapshot snapshot, boolean applies) {
    private static final int RAISED = 2;
    private static final Durability LOWERED = new Durability(true, 1);

    public static DefaultCopies of(ClusterSnapshot snapshot) {
        return new DefaultCopies(snapshot, snapshot.declares(Declaration.DEFAULT_COPIES));
    }

    /// {@return the `min-copies` of this shard after a plan that leaves a shard with this many nodes}
    int after(ShardDurability shard, int nodes) {
        int now = shard.newest().copiesMin();
        return applies && now == RAISED ? Durability.defaultCopies(nodes) : now;
    }

    /// {@return the plan, which first lowers `min-copies` in every shard if one needs that}
    public Plan lowerIn(Plan plan) {
        List<ShardDurability> raised =
                ShardDurability.all(snapshot).stream()
                        .filter(shard -> shard.isLossless() && shard.newest().copiesMin() == RAISED)
                        .toList();
        if (!applies || raised.isEmpty() || !leavesSmallShard(plan)) {
            return plan;
        }
        var steps = new ArrayList<Step>();
        for (ShardDurability shard : raised) {
            steps.add(
                    new Step.SetDurability(
                            ShardRef.of(snapshot.topology(), shard.primary().id()),
                            shard.primary().name(),
                            LOWERED));
        }
        for (Step step : plan.steps()) {
            steps.add(
                    step instanceof Step.SetDurability set
                            ? new Step.SetDurability(set.shard(), set.name(), LOWERED)
                            : step);
        }
        return plan.withSteps(steps)
                .withWarnings(
                        List.of(
                                SwitchDurability.WEAKENS
                                        + "min-copies goes from its default of 2 to 1, because a shard is left with fewer than two replicas"));
    }

    /// {@return whether a shard with slots is too small after the plan, which takes a node from it or gives it its first slots}
    private boolean leavesSmallShard(Plan plan) {
        return ShardSize.after(plan, snapshot.topology()).stream()
                .anyMatch(shard ->
                        shard.isNewOrSmaller() && Durability.defaultCopies(shard.nodes()) < RAISED);
    }

    /// {@return a plan that only takes `min-copies` back to 2} It has no steps unless that is due.
    public Plan raising() {
        return raiseIn(
                Plan.of(
                        Plan.Kind.SET_DURABILITY,
                        snapshot.topology().fingerprint(),
                        List.of(),
                        List.of(),
                        List.of(),
                        0));
    }

    /// {@return whether `min-copies` is still lowered, although every shard has two replicas in sync}
    public boolean isOverdue() {
        return applies && !raising().steps().isEmpty();
    }

    /// {@return the plan, which ends with taking `min-copies` back to 2 if every shard has two replicas in sync by then}
    public Plan raiseIn(Plan plan) {
        if (!applies) {
            return plan;
        }
        var waits = new ArrayList<Step>();
        var raises = new ArrayList<Step>();
        for (ShardSize shard : ShardSize.allAfter(plan, snapshot.topology())) {
            int copies = copiesAfter(plan, shard);
            if (shard.hasSlots()
                    && (copies == 0
                            || Durability.defaultCopies(inSyncAfter(plan, shard)) < RAISED)) {
                return plan;
            }
            if (copies == LOWERED.copiesMin()) {
                var ref = new ShardRef(shard.primary(), shard.members());
                String name = shard.name(plan, snapshot.topology());
                if (shard.hasSlots()) {
                    waits.add(new Step.AwaitInSync(ref, name));
                }
                raises.add(new Step.SetDurability(ref, name, new Durability(true, RAISED)));
            }
        }
        // A shard without slots follows the others, but is no reason for a change.
        if (waits.isEmpty()) {
            return plan;
        }
        // The steps say so. A warning would make `add-node` ask, although nothing is at risk.
        return plan.withSteps(
                Stream.of(plan.steps(), waits, raises).flatMap(List::stream).toList());
    }

    /// {@return the shard's `min-copies` after the plan; 0 if it is async or stopped}
    private int copiesAfter(Plan plan, ShardSize shard) {
        return plan.stepsOf(Step.SetDurability.class).reversed().stream()
                .filter(set -> set.shard().primary().equals(shard.primary()))
                .map(set -> set.durability().lossless() ? set.durability().copiesMin() : 0)
                .findFirst()
                .or(() ->
                        now(shard)
                                .filter(now -> now.isLossless() && !now.isStopped())
                                .map(now -> now.newest().copiesMin()))
                .orElse(0);
    }

    /// A node counts if it is in sync now, or if it is up and the plan waits for it.
    private int inSyncAfter(Plan plan, ShardSize shard) {
        List<ClusterNode> inSync = now(shard).map(ShardDurability::inSync).orElse(List.of());
        boolean waits =
                plan.stepsOf(Step.AwaitInSync.class).stream()
                        .anyMatch(await -> await.shard().primary().equals(shard.primary()));
        return (int)
                shard.members().stream()
                        .filter(id ->
                                snapshot.topology()
                                        .node(id)
                                        .map(node ->
                                                inSync.contains(node)
                                                        || (waits
                                                                && snapshot.answerOf(node)
                                                                        .isPresent()))
                                        .orElse(waits))
                        .count();
    }

    private Optional<ShardDurability> now(ShardSize shard) {
        return snapshot.topology()
                .node(shard.primary())
                .map(primary -> ShardDurability.of(snapshot, primary));
    }
}
