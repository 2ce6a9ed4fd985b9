// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes the cluster that this node is in, or is joining.
public final class OwnCluster {
    private OwnCluster() {}

    /// {@return null without an id} An empty node belongs to the cluster of its first handshake, before it has learned the id and the
    /// slots. Otherwise it could join a second cluster meanwhile, and connect the two.
    public static @Nullable ClusterSummaryExt summary(Core core) {
        IdentityRecord record = core.identity;
        SlotSet slots = core.table.ownedSlots();
        for (Node node : core.table.nodes()) {
            ClusterSummaryExt met = node.gossip.clusterAtHandshake;
            if (met != null) {
                record = record == null ? met.record() : record;
                slots = slots.union(met.slots());
            }
        }
        if (record == null) {
            return null;
        }
        List<NodeId> members =
                core.table.nodes().stream()
                        .filter(node -> !node.isMyself() && node.head().slotCount() > 0)
                        .limit(ClusterSummaryExt.MEMBERS_MAX)
                        .map(Node::id)
                        .toList();
        return new ClusterSummaryExt(record, slots, members);
    }
}
