// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.topology.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/// Makes one cluster out of empty nodes: first slots, then epochs, introductions and replicas.
///
/// Slots and epochs come first, while each node is still alone: once nodes know each other, a claim
/// needs agreement.
///
/// A lossless cluster gets its slots last, so that it accepts no write before it is lossless (ADR 37).
public final class CreateCluster {
    private CreateCluster() {}

    /// Chooses the roles of the nodes.
    public static PlacementPlanner.Placement place(List<NodeProbe> nodes, int replicas)
            throws Refused {
        var places = new HashMap<HostPort, Place>();
        nodes.forEach(node -> places.put(node.address(), node.place()));
        try {
            return PlacementPlanner.place(
                    nodes.stream().map(NodeProbe::address).toList(),
                    replicas,
                    address -> places.getOrDefault(address, Place.of(address)));
        } catch (IllegalArgumentException e) {
            throw new Refused(
                    Refused.Code.INVALID,
                    String.valueOf(e.getMessage()),
                    clusterctl("create --help"));
        }
    }

    public static Plan plan(
            List<NodeProbe> nodes, PlacementPlanner.Placement placement, Durability durability)
            throws Refused {
        for (NodeProbe node : nodes) {
            node.requireEmpty();
        }
        boolean lossless = durability.lossless();
        for (var shard : placement.shards()) {
            if (1 + shard.replicas().size() < durability.copiesMin()) {
                throw SwitchDurability.tooFewNodes(
                        shard.primary().toString(),
                        1 + shard.replicas().size(),
                        durability.copiesMin());
            }
        }
        var steps = new ArrayList<Step>();
        var replicas = new ArrayList<Step.Member>();
        long epoch = 0;
        for (var shard : placement.shards()) {
            Step.Member primary = member(nodes, shard.primary());
            if (!lossless) {
                steps.add(new Step.AssignSlots(primary, SlotSet.of(shard.slots())));
            }
            steps.add(new Step.SetEpoch(primary, ++epoch));
            shard.replicas().forEach(replica -> replicas.add(member(nodes, replica)));
        }
        var members = nodes.stream().map(NodeProbe::member).toList();
        steps.add(new Step.JoinNodes(members.subList(1, members.size()), members.getFirst()));
        nodes.stream()
                .filter(node -> lossless && !node.hasAof())
                .forEach(node -> steps.add(new Step.EnableAof(node.member(), "")));
        steps.addAll(
                lossless
                        ? losslessShards(nodes, placement.shards(), durability)
                        : attachments(nodes, placement.shards()));
        steps.add(new Step.AwaitAgreement());
        if (!replicas.isEmpty()) {
            steps.add(new Step.AwaitReplicas(replicas));
        }
        return BusSecretPlans.atCreation(
                plan(steps, nodes, placement.shards(), placement.warnings()), nodes);
    }

    /// Plans what is left to do for these lossless shards, which have no slots yet. Each of `nodes` is a member or blank.
    public static Plan finish(
            ClusterSnapshot snapshot,
            List<NodeProbe> nodes,
            List<PlacementPlanner.Shard> shards,
            Durability durability)
            throws Refused {
        Topology topology = snapshot.topology();
        var joining = new ArrayList<Step.Member>();
        for (NodeProbe node : nodes) {
            // A member with keys is not part of a creation.
            if (topology.node(node.id()).isEmpty() || node.keys() > 0) {
                node.requireEmpty();
                joining.add(node.member());
            }
            if (!node.hasAof()) {
                throw DurabilityChoice.lacksAof(node);
            }
        }
        var steps = new ArrayList<Step>();
        if (!joining.isEmpty()) {
            ClusterNode peer =
                    topology.nodes().stream()
                            .filter(node -> snapshot.answerOf(node).isPresent())
                            .findFirst()
                            .orElseThrow(() ->
                                    new Refused(
                                            Refused.Code.UNREACHABLE,
                                            "no member is up to introduce the nodes to",
                                            clusterctl("check")));
            steps.add(new Step.JoinNodes(joining, SlotChanges.member(peer)));
        }
        steps.addAll(losslessShards(nodes, shards, durability));
        return plan(steps, nodes, shards, List.of());
    }

    /// A primary is switched before it has replicas, because a switch waits for every node of its shard.
    private static List<Step> losslessShards(
            List<NodeProbe> nodes, List<PlacementPlanner.Shard> shards, Durability durability) {
        var switches = new ArrayList<Step>();
        var waits = new ArrayList<Step>();
        var assignments = new ArrayList<Step>();
        for (var shard : shards) {
            Step.Member primary = member(nodes, shard.primary());
            var ref = new ShardRef(primary.id(), List.of(primary.id()));
            String name = primary.address().toString();
            switches.add(new Step.SetDurability(ref, name, durability));
            waits.add(new Step.AwaitInSync(ref, name));
            assignments.add(new Step.AssignSlots(primary, SlotSet.of(shard.slots())));
        }
        return Stream.of(switches, attachments(nodes, shards), waits, assignments)
                .flatMap(List::stream)
                .toList();
    }

    private static List<Step> attachments(
            List<NodeProbe> nodes, List<PlacementPlanner.Shard> shards) {
        var steps = new ArrayList<Step>();
        for (var shard : shards) {
            for (HostPort replica : shard.replicas()) {
                steps.add(
                        new Step.AttachReplica(
                                member(nodes, replica), member(nodes, shard.primary())));
            }
        }
        return steps;
    }

    private static Plan plan(
            List<Step> steps,
            List<NodeProbe> nodes,
            List<PlacementPlanner.Shard> shards,
            List<String> warnings) {
        return Plan.of(
                Plan.Kind.CREATE_CLUSTER,
                Topology.EMPTY.fingerprint(),
                steps,
                shards.stream()
                        .map(shard ->
                                new Plan.ShardChange(
                                        member(nodes, shard.primary()).id(),
                                        shard.primary().toString(),
                                        0,
                                        shard.slots().count()))
                        .toList(),
                warnings,
                0);
    }

    private static Step.Member member(List<NodeProbe> nodes, HostPort address) {
        return nodes.stream()
                .filter(node -> node.address().equals(address))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("the planner placed a node it was not given"))
                .member();
    }
}
