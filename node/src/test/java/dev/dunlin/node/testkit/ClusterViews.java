// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.MessageCounts;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.SlotOwners;
import dev.dunlin.clusterbus.model.WriteLeaseView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a node sees of its cluster, for tests of rules that need no running bus.
public final class ClusterViews {
    public static final NodeId MYSELF = new NodeId("a".repeat(40));

    private ClusterViews() {}

    /// {@return a primary with one slot, or a replica of [#MYSELF]}
    public static NodeView node(NodeId id, String ip, int flags, long offset) {
        boolean primary = (flags & NodeFlags.PRIMARY) != 0;
        return new NodeView(
                id,
                NodeAddress.of(ip, 6379, 16379),
                null,
                null,
                NodeFlags.of(flags),
                primary ? null : MYSELF,
                0,
                0,
                1,
                primary ? SlotSet.of(7) : SlotSet.EMPTY,
                offset,
                0,
                1,
                1,
                null,
                ClientEndpoints.NONE,
                null,
                0,
                false,
                null,
                null,
                null,
                false,
                null);
    }

    public static ClusterView of(
            long nowMs, ClusterHealth health, NodeView me, NodeView... others) {
        var nodes = new TreeMap<>(Map.of(me.id(), me));
        List.of(others).forEach(node -> nodes.put(node.id(), node));
        return new ClusterView(
                nowMs,
                me.id(),
                nodes,
                SlotOwners.NONE,
                Map.of(),
                Map.of(),
                health,
                1,
                WriteLeaseView.NONE,
                0,
                MessageCounts.ZERO,
                InSyncView.ASYNC,
                null,
                RoleRecord.NONE,
                BusHistory.NONE);
    }
}
