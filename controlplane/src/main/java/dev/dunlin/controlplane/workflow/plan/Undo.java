// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.planner.PlannedMigration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Moves the slots that a workflow has moved back to their shards.
public final class Undo {
    private Undo() {}

    /// Slots that the workflow never moved, or that have moved on since, stay where they are.
    public static Plan plan(Topology topology, String workflowId, Plan original) throws Refused {
        if (original.moves().isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "workflow " + workflowId + " moves no slots, and only that can be undone",
                    clusterctl("workflow list"));
        }
        SlotChanges.requireNoOpenSlots(topology);
        var moves = new ArrayList<PlannedMigration>();
        var elsewhere = SlotSet.EMPTY;
        for (Step.MigrateSlots move : original.moves()) {
            Optional<ClusterNode> source = move.source().leader(topology);
            Optional<ClusterNode> target = move.target().leader(topology);
            SlotSet moved = slots(target).intersect(move.slots());
            elsewhere = elsewhere.union(move.slots().minus(moved).minus(slots(source)));
            if (moved.isEmpty() || source.equals(target)) {
                continue;
            }
            ClusterNode origin =
                    source.orElseThrow(() ->
                            new Refused(
                                    Refused.Code.PRECONDITION,
                                    move.source()
                                                    .dissolved(topology, move.sourceName())
                                                    .orElse(
                                                            "the shard of "
                                                                    + move.sourceName()
                                                                    + " has no primary that is up")
                                            + ", so slots cannot go back to it",
                                    clusterctl("status")));
            moves.add(new PlannedMigration(target.orElseThrow().id(), origin.id(), moved));
        }
        var steps = new ArrayList<>(SlotChanges.steps(topology, moves));
        if (!steps.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
        }
        List<String> warnings =
                elsewhere.isEmpty()
                        ? List.of()
                        : List.of(
                                "not moved back, because their shard is down or they have moved again: slots "
                                        + elsewhere);
        return Plan.of(
                        Plan.Kind.MIGRATE_SLOTS,
                        topology.fingerprint(),
                        steps,
                        SlotChanges.table(topology, moves),
                        warnings,
                        0)
                .about(workflowId);
    }

    private static SlotSet slots(Optional<ClusterNode> node) {
        return node.map(ClusterNode::slots).orElse(SlotSet.EMPTY);
    }
}
