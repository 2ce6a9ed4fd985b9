// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.List;

/// Takes a `min-copies` of 2 that nobody has chosen back to 1, when a plan leaves a shard fewer than two replicas (ADR 129). The shard
/// would otherwise refuse writes whenever one of its nodes is down.
///
/// Pure.
///
/// @param applies whether nobody has chosen the cluster's `min-copies`
public record DefaultCopies(ClusterSnapshot snapshot, boolean applies) {
    private static final int RAISED = 2;
    private static final Durability LOWERED = new Durability(true, 1);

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
}
