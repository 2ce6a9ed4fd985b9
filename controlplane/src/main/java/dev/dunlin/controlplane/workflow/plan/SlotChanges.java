// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.planner.PlannedMigration;
import dev.dunlin.controlplane.planner.ShardSlots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Turns the planner's migrations into steps, and into the table people see.
public final class SlotChanges {
    private SlotChanges() {}

    /// {@return the primaries as the planner wants them; weight 1 where `weights` names none}
    static List<ShardSlots> shards(Topology topology, Map<NodeId, Double> weights) {
        return topology.primaries().stream()
                .map(node ->
                        new ShardSlots(
                                node.id(), node.slots(), weights.getOrDefault(node.id(), 1.0)))
                .toList();
    }

    static List<Step> steps(Topology topology, List<PlannedMigration> moves) {
        var steps = new ArrayList<Step>();
        for (PlannedMigration move : moves) {
            steps.add(
                    new Step.MigrateSlots(
                            ShardRef.of(topology, move.source()),
                            name(topology, move.source()),
                            ShardRef.of(topology, move.target()),
                            name(topology, move.target()),
                            move.slots()));
        }
        return steps;
    }

    static List<Plan.ShardChange> table(Topology topology, List<PlannedMigration> moves) {
        var change = new HashMap<NodeId, Integer>();
        for (PlannedMigration move : moves) {
            change.merge(move.source(), -move.slots().count(), Integer::sum);
            change.merge(move.target(), move.slots().count(), Integer::sum);
        }
        return topology.primaries().stream()
                .map(node ->
                        new Plan.ShardChange(
                                node.id(),
                                node.name(),
                                node.slots().count(),
                                node.slots().count() + change.getOrDefault(node.id(), 0)))
                .toList();
    }

    /// Refuses while slots are open: the half-moved ones have to be settled first. A replica's
    /// marks have no effect.
    static void requireNoOpenSlots(Topology topology) throws Refused {
        for (ClusterNode node : topology.primaries()) {
            if (!node.openSlots().isEmpty()) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name()
                                + " has "
                                + node.openSlots().size()
                                + " open slots, such as "
                                + node.openSlots().getFirst(),
                        Advice.of(
                                clusterctl("check"), " (it prints the command that closes them)"));
            }
        }
    }

    /// Refuses unless the primary is up, so that slots can be taken from it or given to it.
    public static ClusterNode requirePrimary(ClusterNode node) throws Refused {
        if (!node.isPrimary()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    node.name() + " is a replica; slots belong to primaries",
                    clusterctl("status"));
        }
        if (!node.isUsable()) {
            throw new Refused(
                    Refused.Code.PRECONDITION, node.name() + " is down", clusterctl("check"));
        }
        return node;
    }

    static Step.Member member(ClusterNode node) throws Refused {
        if (node.address() == null) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "no node knows the address of " + node.id(),
                    clusterctl("check"));
        }
        return new Step.Member(node.id(), node.address(), node.busPort());
    }

    static List<Step.Member> members(List<ClusterNode> nodes) throws Refused {
        var members = new ArrayList<Step.Member>();
        for (ClusterNode node : nodes) {
            members.add(member(node));
        }
        return members;
    }

    /// {@return a member that is gone and is to be forgotten by its id}
    ///
    /// If another node has taken its address, no node knows the old one any more. The member then
    /// gets an address at which nothing answers.
    static Step.Member departed(ClusterNode node) {
        HostPort address = node.address();
        if (address == null) {
            String host = node.hostname() == null ? node.id().value() : node.hostname();
            address = new HostPort(host, Step.Member.NO_PORT);
        }
        return new Step.Member(node.id(), address, node.busPort());
    }

    private static String name(Topology topology, NodeId id) {
        return topology.node(id).map(ClusterNode::name).orElse(id.value());
    }
}
