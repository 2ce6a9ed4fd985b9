// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import java.util.ArrayList;
import java.util.List;

/// Puts a node where a shard needs one: a new copy, the first node of a new shard, or the
/// replacement for a node that lost its data.
///
/// None of these plans waits until the node has its data: that can take any amount of time, and
/// nothing here depends on it.
public final class FillPlace {
    private FillPlace() {}

    /// Plans to forget the members that were there before, and to let the blank node join in this
    /// role.
    public static Plan join(Topology topology, NodeProbe node, List<NodeId> gone, AddNode.Role role)
            throws Refused {
        node.requireEmpty();
        var steps = new ArrayList<Step>();
        for (NodeId id : gone) {
            steps.add(new Step.ForgetNode(departed(topology, id)));
        }
        steps.add(new Step.JoinNodes(List.of(node.member()), peer(topology)));
        if (role instanceof AddNode.Role.Replica replica && replica.primary().isPresent()) {
            steps.add(
                    new Step.AttachReplica(
                            node.member(),
                            SlotChanges.member(
                                    SlotChanges.requirePrimary(replica.primary().get()))));
        }
        steps.add(new Step.AwaitAgreement());
        return plan(Plan.Kind.ADD_NODE, topology, steps, List.of());
    }

    /// Plans to let the blank node serve the slots of `lost`, whose data is gone with all copies.
    public static Plan takeOver(Topology topology, NodeProbe node, ClusterNode lost)
            throws Refused {
        Step.Member owner = SlotChanges.departed(lost);
        var steps = new ArrayList<Step>();
        steps.add(new Step.JoinNodes(List.of(node.member()), peer(topology)));
        steps.add(new Step.AttachReplica(node.member(), owner));
        steps.add(new Step.Promote(node.member(), owner, true));
        steps.add(new Step.AwaitAgreement());
        return plan(
                Plan.Kind.ADD_NODE,
                topology,
                steps,
                List.of(
                        "the data of "
                                + lost.slots().count()
                                + " slots is lost: no node with a copy has come back"));
    }

    /// Plans to make a member a replica of another one.
    public static Plan attach(Topology topology, ClusterNode replica, ClusterNode primary)
            throws Refused {
        return plan(
                Plan.Kind.ADD_NODE,
                topology,
                List.of(
                        new Step.AttachReplica(
                                SlotChanges.member(replica), SlotChanges.member(primary)),
                        new Step.AwaitAgreement()),
                List.of());
    }

    private static Plan plan(
            Plan.Kind kind, Topology topology, List<Step> steps, List<String> warnings) {
        return Plan.of(
                kind,
                topology.fingerprint(),
                steps,
                SlotChanges.table(topology, List.of()),
                warnings,
                0);
    }

    static Step.Member peer(Topology topology) throws Refused {
        return SlotChanges.member(
                topology.primaries().stream()
                        .filter(ClusterNode::isUsablePrimary)
                        .filter(primary -> !primary.slots().isEmpty())
                        .findFirst()
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.PRECONDITION,
                                        "no primary is up to introduce the node to",
                                        clusterctl("check"))));
    }

    private static Step.Member departed(Topology topology, NodeId id) throws Refused {
        return SlotChanges.departed(
                topology.node(id)
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.STALE_PLAN,
                                        id + " has left the cluster",
                                        clusterctl("status"))));
    }
}
