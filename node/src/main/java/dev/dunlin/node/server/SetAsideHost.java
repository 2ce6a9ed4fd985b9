// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.persistence.SetAside;
import dev.dunlin.node.records.DataTime;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationId;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node, as [SetAside] sees it.
///
/// Thread: called on the node's loop.
record SetAsideHost(
        Supplier<@Nullable ClusterMember> cluster,
        Supplier<ClusterOrders> orders,
        Supplier<Replication> replication,
        CommandContext context,
        DataTime dataTime,
        InstantSource wallClock)
        implements SetAside.Host {
    @Override
    public boolean isLost() {
        ClusterMember member = cluster.get();
        return member != null && member.isLost();
    }

    @Override
    public boolean keepsAcknowledgedWrites() {
        ClusterMember member = cluster.get();
        ShardRecord record = member == null ? null : member.view().inSync().record();
        return record != null && record.lossless() && record.lossesAccepted() == 0;
    }

    @Override
    public boolean hasOwnWrites() {
        return orders.get().hasOwnWrites();
    }

    /// A node that leaves its shard writes no history to its files. Neither does Redis to an append-only file, in any shard.
    @Override
    public boolean hasFilesOfAnotherShard() {
        ClusterMember member = cluster.get();
        ShardId shard = member == null ? null : member.view().me().shardId();
        if (shard == null || hasOwnWrites()) {
            return false;
        }
        return replication.get().log().backlogActive()
                ? history().stamp().isForeignTo(shard)
                : dataTime.isStoredInFiles();
    }

    @Override
    public SlotSet shardSlots() {
        ClusterMember member = cluster.get();
        return member == null ? SlotSet.EMPTY : member.view().myShardSlots();
    }

    @Override
    public ReplicationId history() {
        return replication.get().historyId();
    }

    @Override
    public @Nullable LogPosition lastWrite() {
        return new DataLineage(replication.get().histories(), List.of())
                .positionAt(replication.get().log().effectsOffset());
    }

    @Override
    public long changes() {
        return context.dirty();
    }

    @Override
    public long dataMs() {
        long knownMs = dataTime.age().timeMs();
        return knownMs > 0 ? knownMs : wallClock.millis();
    }
}
