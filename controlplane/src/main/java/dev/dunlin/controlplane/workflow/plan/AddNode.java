// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Lets an empty node join, as a replica or as a primary with or without its share of the slots.
public final class AddNode {
    private AddNode() {}

    /// What the new node is to be.
    public sealed interface Role {
        /// It owns slots, now or later.
        ///
        /// @param rebalance whether it gets its share of the slots at once
        record Primary(boolean rebalance, double threshold) implements Role {}

        /// It follows a primary.
        ///
        /// @param primary the one to follow; if empty, one is chosen
        record Replica(Optional<ClusterNode> primary) implements Role {}
    }

    /// @param weights of the primaries, for a rebalance
    public static Plan plan(
            ClusterSnapshot snapshot, NodeProbe node, Role role, Map<NodeId, Double> weights)
            throws Refused {
        Topology topology = snapshot.topology();
        node.requireNew(topology);
        ClusterNode peer =
                topology.primaries().stream()
                        .filter(ClusterNode::isUsablePrimary)
                        .findFirst()
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.PRECONDITION,
                                        "no primary is up to introduce the node to",
                                        clusterctl("check")));
        var steps = new ArrayList<Step>();
        steps.add(new Step.JoinNodes(List.of(node.member()), SlotChanges.member(peer)));
        var shards = SlotChanges.table(topology, List.of());
        switch (role) {
            case Role.Replica(Optional<ClusterNode> wanted) -> {
                ClusterNode primary = primaryFor(snapshot, node, wanted);
                steps.add(new Step.AttachReplica(node.member(), SlotChanges.member(primary)));
                steps.add(new Step.AwaitAgreement());
                steps.add(new Step.AwaitReplicas(List.of(node.member())));
            }
            case Role.Primary(boolean rebalance, double threshold) -> {
                var joined = with(topology, node);
                if (rebalance) {
                    SlotChanges.requireNoOpenSlots(topology);
                    var moves = RebalanceSlots.moves(joined, weights, threshold, false);
                    steps.addAll(SlotChanges.steps(joined, moves));
                    shards = SlotChanges.table(joined, moves);
                } else {
                    shards = SlotChanges.table(joined, List.of());
                }
                steps.add(new Step.AwaitAgreement());
            }
        }
        return Plan.of(Plan.Kind.ADD_NODE, topology.fingerprint(), steps, shards, List.of(), 0);
    }

    static ClusterNode primaryFor(
            ClusterSnapshot snapshot, NodeProbe node, Optional<ClusterNode> wanted) throws Refused {
        if (wanted.isPresent()) {
            return SlotChanges.requirePrimary(wanted.get());
        }
        return PlacementPlanner.primaryForReplica(
                        snapshot.topology(), node.place(), snapshot::placeOf, Optional.empty())
                .orElseThrow(() ->
                        new Refused(
                                Refused.Code.PRECONDITION,
                                "no primary with slots is up",
                                clusterctl("check")));
    }

    private static Topology with(Topology topology, NodeProbe node) {
        var nodes = new ArrayList<>(topology.nodes());
        nodes.add(node.asMember(null));
        return new Topology(nodes);
    }
}
