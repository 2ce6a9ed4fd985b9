// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Plans to let an empty node take the role of a member. The new node has all data before the old one leaves.
public final class ReplaceNode {
    private ReplaceNode() {}

    public static Plan plan(
            ClusterSnapshot snapshot, ClusterNode old, NodeProbe fresh, int settleMs)
            throws Refused {
        Topology topology = snapshot.topology();
        fresh.requireNew(topology);
        Preconditions.requireRemovable(snapshot, old);
        boolean answers = snapshot.answerOf(old).isPresent();
        if (!answers && !old.slots().isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    old.name() + " owns slots and does not answer, so its data cannot be copied",
                    Preconditions.whenDown(
                            snapshot,
                            old,
                            Advice.of(
                                    clusterctl("status --watch"),
                                    " (run the command again when a replica has taken over; if none does: ",
                                    clusterctl("check"),
                                    ")")));
        }
        if (answers && old.isPrimary() && old.slots().isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    old.name() + " has no slots, so there is nothing to take over",
                    clusterctl("remove-node", old.name()));
        }
        Step.Member leaving = answers ? SlotChanges.member(old) : SlotChanges.departed(old);
        // A failed primary still counts as one after a replica has taken over. Its shard is then
        // the one that lacks a replica.
        Optional<ClusterNode> known =
                old.slots().isEmpty()
                        ? Optional.ofNullable(old.primary()).flatMap(topology::node)
                        : Optional.of(old);
        Step.Member primary = SlotChanges.member(AddNode.primaryFor(snapshot, fresh, known));
        var steps = new ArrayList<Step>();
        steps.add(new Step.JoinNodes(List.of(fresh.member()), FillPlace.peer(topology)));
        steps.add(new Step.AttachReplica(fresh.member(), primary));
        steps.add(new Step.AwaitAgreement());
        steps.add(new Step.AwaitReplicas(List.of(fresh.member())));
        if (!old.slots().isEmpty()) {
            steps.addAll(Failover.steps(fresh.member(), leaving));
            steps.add(new Step.AwaitClients(List.of(leaving), settleMs));
        }
        steps.add(new Step.ForgetNode(leaving, Preconditions.copiesBeside(snapshot, old) + 1));
        steps.add(new Step.AwaitAgreement());
        return Plan.of(
                Plan.Kind.REPLACE_NODE,
                topology.fingerprint(),
                steps,
                List.of(),
                answers ? List.of() : List.of(RemoveNode.mayReturn(old)),
                0);
    }
}
