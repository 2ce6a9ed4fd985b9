// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Says when the rest of a plan is stale. A retry shows no preview, so it may continue only on the cluster that its workflow has left.
public final class RetryRules {
    private RetryRules() {}

    /// {@return whether a workflow with the plan `later` makes the rest of `earlier` stale}
    ///
    /// A repair does not, because a failed workflow may be waiting for it. A change of the configuration compares versions by itself.
    public static boolean supersedes(Plan later, Plan earlier) {
        return later.kind() != Plan.Kind.CHANGE_CONFIGURATION
                && earlier.kind() != Plan.Kind.CHANGE_CONFIGURATION
                && (!isRepair(later) || isRepair(earlier));
    }

    private static boolean isRepair(Plan plan) {
        return plan.moves().isEmpty()
                && List.of(Plan.Kind.ADD_NODE, Plan.Kind.REMOVE_NODE, Plan.Kind.REPLACE_NODE)
                        .contains(plan.kind());
    }

    /// {@return a primary in the plan's moves that has gained or lost slots which the plan does not move}
    ///
    /// This finds what the journal cannot know, such as the work of `redis-cli` or of another control plane.
    public static Optional<ClusterNode> reshardedPrimary(Plan plan, Topology now) {
        SlotSet moving = slots(plan.moves().stream());
        return plan.moves().stream()
                .flatMap(move -> Stream.of(move.source(), move.target()))
                .distinct()
                .flatMap(shard ->
                        shard
                                .leader(now)
                                .filter(leader ->
                                        !keeps(plan, shard, leader.slots().minus(moving).count()))
                                .stream())
                .findFirst();
    }

    private static boolean keeps(Plan plan, ShardRef shard, int slotCount) {
        int leaving =
                slots(plan.moves().stream().filter(move -> move.source().equals(shard))).count();
        int arriving =
                slots(plan.moves().stream().filter(move -> move.target().equals(shard))).count();
        return plan.shards().stream()
                .filter(change -> change.primary().equals(shard.primary()))
                // Otherwise a move only closes slots that have arrived, and the counts say nothing.
                .filter(change -> change.slotsBefore() - leaving == change.slotsAfter() - arriving)
                .allMatch(change -> change.slotsBefore() - leaving == slotCount);
    }

    private static SlotSet slots(Stream<Step.MigrateSlots> moves) {
        return moves.map(Step.MigrateSlots::slots).reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// @param reason what has changed the cluster since
    public static Refused stale(String workflowId, String reason) {
        return new Refused(
                Refused.Code.STALE_PLAN,
                "workflow " + workflowId + " is stale, because " + reason,
                "run its command again to plan for the cluster as it is now");
    }
}
