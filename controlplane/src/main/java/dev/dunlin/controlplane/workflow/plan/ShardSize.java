// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/// How many nodes a shard with slots has after a plan.
///
/// @param primary its primary before any failover of the plan
/// @param isNewOrSmaller whether the plan gives it its first slots, or takes a node from it
record ShardSize(NodeId primary, int nodes, boolean isNewOrSmaller) {
    static List<ShardSize> after(Plan plan, Topology topology) {
        var shardOf = new HashMap<NodeId, NodeId>();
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
        return shardOf.values().stream()
                .distinct()
                .sorted()
                .filter(shard -> slots.getOrDefault(shard, 0) > 0)
                .map(shard -> {
                    int nodes = Collections.frequency(shardOf.values(), shard);
                    return new ShardSize(
                            shard, nodes, nodes < before.getOrDefault(shard, Integer.MAX_VALUE));
                })
                .toList();
    }
}
