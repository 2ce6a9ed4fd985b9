// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.planner.PlannedMigration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Empties a node, gives its replicas another primary, and lets everybody forget it.
public final class RemoveNode {
    /// How many other primaries have to be there to take the slots.
    private static final int PRIMARIES_WITH_SLOTS_MIN = 1;

    private RemoveNode() {}

    /// Plans to let `node` leave.
    public static Plan plan(ClusterSnapshot snapshot, ClusterNode node) throws Refused {
        Topology topology = snapshot.topology();
        Preconditions.requireRemovable(snapshot, node);
        boolean answers = snapshot.answerOf(node).isPresent();
        if (new Voting(snapshot).dependsOn(node)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "without " + node.name() + ", the nodes that answer are no majority",
                    Preconditions.whenDown(
                            snapshot,
                            node,
                            Advice.of(
                                    clusterctl("status"),
                                    " (start or remove the nodes that are down first)")));
        }
        var steps = new ArrayList<Step>();
        var warnings = new ArrayList<String>();
        List<PlannedMigration> moves = List.of();
        if (!node.slots().isEmpty()) {
            if (!answers) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name()
                                + " owns "
                                + node.slots().count()
                                + " slots and does not answer, so they cannot be moved away",
                        Preconditions.whenDown(
                                snapshot,
                                node,
                                clusterctl(
                                        "failover", node.name(), "--force", "--accept-data-loss")));
            }
            SlotChanges.requireNoOpenSlots(topology);
            moves = drain(topology, node);
            steps.addAll(SlotChanges.steps(topology, moves));
        }
        var orphans = topology.replicasOf(node.id());
        for (ClusterNode orphan : orphans) {
            steps.add(reattach(snapshot, node, orphan));
        }
        if (answers && node.isPrimary()) {
            steps.add(new Step.AwaitClients(List.of(SlotChanges.member(node)), 0));
        }
        if (!answers) {
            warnings.add(mayReturn(node));
        }
        steps.add(
                new Step.ForgetNode(
                        answers ? SlotChanges.member(node) : SlotChanges.departed(node),
                        node.isPrimary() ? 0 : Preconditions.copiesBeside(snapshot, node)));
        steps.add(new Step.AwaitAgreement());
        long others =
                topology.primaries().stream()
                        .filter(p -> !p.slots().isEmpty() && !p.id().equals(node.id()))
                        .count();
        if (others < PlacementPlanner.PRIMARIES_MIN
                && node.isPrimary()
                && !new Voting(snapshot).allVote()) {
            warnings.add(fewPrimaries(others));
        }
        return Plan.of(
                Plan.Kind.REMOVE_NODE,
                topology.fingerprint(),
                steps,
                SlotChanges.table(topology, moves),
                warnings,
                0);
    }

    static String mayReturn(ClusterNode node) {
        return node.name()
                + " does not answer and cannot be reset: it may come back and introduce itself again unless it stays down";
    }

    static String fewPrimaries(long count) {
        return "only "
                + count
                + " primaries remain: if one fails, there is no majority to elect a new primary";
    }

    private static List<PlannedMigration> drain(Topology topology, ClusterNode node)
            throws Refused {
        long takers =
                topology.primaries().stream()
                        .filter(other -> !other.id().equals(node.id()))
                        .filter(other -> other.isUsable() && !other.slots().isEmpty())
                        .count();
        if (takers < PRIMARIES_WITH_SLOTS_MIN) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "no other primary can take the slots of " + node.name(),
                    topology.replicasOf(node.id()).isEmpty()
                            ? clusterctl("add-node")
                            : Advice.of(
                                    clusterctl("failover", node.name()),
                                    ", then this command again"));
        }
        return RebalanceSlots.moves(topology, Map.of(node.id(), 0.0), 0, true);
    }

    private static Step reattach(ClusterSnapshot snapshot, ClusterNode leaving, ClusterNode orphan)
            throws Refused {
        Step.Member member = SlotChanges.member(orphan);
        ClusterNode primary =
                PlacementPlanner.primaryForReplica(
                                snapshot.topology(),
                                snapshot.placeOf(orphan),
                                snapshot::placeOf,
                                Optional.of(leaving.id()))
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.PRECONDITION,
                                        "no primary is left for replica " + orphan.name(),
                                        clusterctl("add-node")));
        return new Step.AttachReplica(member, SlotChanges.member(primary));
    }
}
