// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The cluster that a step asks for.
///
/// Pure.
///
/// @param shards   how many shards share the slots
/// @param replicas how many replicas each of them has
record DesiredLayout(int shards, int replicas) {
    /// {@return the number of nodes}
    int nodes() {
        return shards * (1 + replicas);
    }

    /// Compares this with the cluster as a node sees it.
    ///
    /// @param clusterNodes its reply to CLUSTER NODES
    /// @return what does not match yet, in words; empty when nothing is left to do
    List<String> missing(String clusterNodes) {
        List<String> missing = new ArrayList<>();
        List<NodeLine> nodes = NodeLine.parse(clusterNodes);
        if (nodes.size() != nodes()) {
            missing.add("the cluster has " + nodes.size() + " nodes, not " + nodes());
        }
        nodes.stream()
                .filter(node -> !node.isHealthy())
                .forEach(node -> missing.add(node.host() + " is " + node.flags()));
        List<NodeLine> leaders = nodes.stream().filter(NodeLine::leads).toList();
        if (leaders.size() != shards) {
            missing.add(leaders.size() + " primaries have slots, not " + shards);
        }
        int slots = leaders.stream().mapToInt(NodeLine::slots).sum();
        if (slots != HashSlot.COUNT) {
            missing.add((HashSlot.COUNT - slots) + " slots have no owner");
        }
        if (clusterNodes.contains("->-") || clusterNodes.contains("-<-")) {
            missing.add("a slot is being moved");
        }
        Map<String, Integer> followers = new HashMap<>();
        nodes.stream()
                .filter(node -> !node.isPrimary())
                .forEach(node -> followers.merge(node.primaryId(), 1, Integer::sum));
        for (NodeLine leader : leaders) {
            int count = followers.getOrDefault(leader.id(), 0);
            if (count != replicas) {
                missing.add(leader.host() + " has " + count + " replicas, not " + replicas);
            }
            // A new shard with less than half of a fair share is still being filled.
            if (leader.slots() < HashSlot.COUNT / shards / 2) {
                missing.add(leader.host() + " has only " + leader.slots() + " slots");
            }
        }
        return missing;
    }
}
