// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.persistence.SetAside;
import dev.dunlin.node.replication.ReplicationId;

/// The node, as [SetAside] sees it.
///
/// Thread: called on the node's loop.
record SetAsideHost(NodeParts parts) implements SetAside.Host {
    @Override
    public boolean isLost() {
        ClusterMember member = parts.membership.member();
        return member != null && member.isLost();
    }

    @Override
    public boolean keepsAcknowledgedWrites() {
        ClusterMember member = parts.membership.member();
        ShardRecord record = member == null ? null : member.view().inSync().record();
        return record != null && record.lossless() && record.lossesAccepted() == 0;
    }

    @Override
    public boolean hasOwnWrites() {
        return parts.clusterOrders.hasOwnWrites();
    }

    @Override
    public SlotSet shardSlots() {
        ClusterMember member = parts.membership.member();
        return member == null ? SlotSet.EMPTY : member.view().myShardSlots();
    }

    @Override
    public ReplicationId history() {
        return parts.replication.historyId();
    }

    @Override
    public long changes() {
        return parts.context.dirty();
    }

    @Override
    public long dataMs() {
        long knownMs = parts.dataTime.age().timeMs();
        return knownMs > 0 ? knownMs : parts.wallClock.millis();
    }
}
