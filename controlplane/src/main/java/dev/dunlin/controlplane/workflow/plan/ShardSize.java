// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Which nodes a shard has after a plan.
///
/// @param primary its primary before any failover of the plan, which may have left by then
/// @param isNewOrSmaller whether the plan gives it its first slots, or takes a node from it
record ShardSize(NodeId primary, List<NodeId> members, boolean hasSlots, boolean isNewOrSmaller) {
    /// {@return the shards that have slots after the plan}
    static List<ShardSize> after(Plan plan, Topology topology) {
        return allAfter(plan, topology).stream().filter(ShardSize::hasSlots).toList();
    }

    static List<ShardSize> allAfter(Plan plan, Topology topology) {
        var shardOf = new TreeMap<NodeId, NodeId>();
        var slots = new HashMap<NodeId, Integer>();
        for (ClusterNode node : topology.nodes()) {
            shardOf.put(node.id(), Objects.requireNonNullElse(node.primary(), node.id()));
            slots.put(node.id(), node.slots().count());
        }
        var before = new HashMap<NodeId, Integer>();
        topology.primaries().stream()
                .filter(primary -> !primary.slots().isEmpty())
                .forEach(primary -> before.put(primary.id(), topology.shardOf(primary).size()));
        plan.shards().forEach(change -> slots.put(change.primary(), change.slotsAfter()));
        for (Step step : plan.steps()) {
            switch (step) {
                case Step.JoinNodes join ->
                        join.nodes().forEach(node -> shardOf.put(node.id(), node.id()));
                case Step.AttachReplica attach ->
                        shardOf.put(
                                attach.replica().id(),
                                shardOf.getOrDefault(attach.primary().id(), attach.primary().id()));
                case Step.ForgetNode forget -> shardOf.remove(forget.node().id());
                default -> {}
            }
        }
        var members = new TreeMap<NodeId, List<NodeId>>();
        shardOf.forEach(
                (node, shard) -> members.computeIfAbsent(shard, _ -> new ArrayList<>()).add(node));
        return members.entrySet().stream()
                .map(shard ->
                        new ShardSize(
                                shard.getKey(),
                                List.copyOf(shard.getValue()),
                                slots.getOrDefault(shard.getKey(), 0) > 0,
                                shard.getValue().size()
                                        < before.getOrDefault(shard.getKey(), Integer.MAX_VALUE)))
                .toList();
    }

    int nodes() {
        return members.size();
    }

    /// {@return the address of [#primary], which may join in the plan}
    String name(Plan plan, Topology topology) {
        return topology.node(primary)
                .map(ClusterNode::name)
                .or(() -> plan.joining(primary).map(Step.Member::name))
                .orElse(primary.value());
    }
}
