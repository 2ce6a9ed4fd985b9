// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import org.jspecify.annotations.Nullable;

/// One node as this node sees it: a line of `CLUSTER NODES` and more.
///
/// @param shardId null when none is known: Redis 7.0 does not announce one
/// @param primary null for a primary, or when a replica's primary is not known
/// @param pingSentMs Unix time of our unanswered ping, 0 when there is none
/// @param pongReceivedMs Unix time of the last PONG, 0 when there was none
/// @param configEpoch for a replica, that of its primary
/// @param slots owned by this node itself; empty for a replica
/// @param offset last announced replication offset; for this node itself, the last one the host
///     reported
/// @param failureReports how many primaries suspect it at present, not counting this node
/// @param outboundSinceMs when our link to it was opened, 0 when there is none
/// @param inboundSinceMs when its link to us was opened, 0 when there is none
/// @param internalSecret null unless it is a Redis 8 node
/// @param endpoints [ClientEndpoints#NONE] until it has announced some
/// @param configuration the version of its stored configuration; null until it has announced one, and for other servers
/// @param announcedMs when its last heartbeat arrived that would have named that version; 0 if none has since this node started
/// @param replicates whether it is another replica of this shard, and its last heartbeat said that its replication link is up
/// @param size null unless it has served as a primary since this node started
/// @param lostAddress where it was before it became `noaddr`; null if it has an address, or lost it before this node started
/// @param comparedPosition its data when it was our replica, and this node compared the two after a restart; null if it has not
/// @param offsetIsCommitted whether it is another node, and `offset` is what it has committed as a lossless primary
/// @param log what its last heartbeat said about its log; null if there was none
public record NodeView(
        NodeId id,
        NodeAddress address,
        @Nullable String humanNodename,
        @Nullable ShardId shardId,
        NodeFlags flags,
        @Nullable NodeId primary,
        long pingSentMs,
        long pongReceivedMs,
        long configEpoch,
        SlotSet slots,
        long offset,
        int failureReports,
        long outboundSinceMs,
        long inboundSinceMs,
        @Nullable InternalSecret internalSecret,
        ClientEndpoints endpoints,
        @Nullable ConfigurationStamp configuration,
        long announcedMs,
        boolean replicates,
        @Nullable AnnouncedSize size,
        @Nullable NodeAddress lostAddress,
        @Nullable DataPosition comparedPosition,
        boolean offsetIsCommitted,
        @Nullable CommittedLog log) {
    /// {@return whether `CLUSTER NODES` calls the node connected}
    public boolean connected() {
        return flags.isMyself() || outboundSinceMs != 0;
    }

    public boolean isPrimary() {
        return flags.isPrimary();
    }

    /// {@return whether it is suspected, or has failed}
    public boolean isDown() {
        return flags.has(NodeFlags.PFAIL | NodeFlags.FAIL);
    }

    public NodeView withConfigEpoch(long epoch) {
        return new NodeView(
                id,
                address,
                humanNodename,
                shardId,
                flags,
                primary,
                pingSentMs,
                pongReceivedMs,
                epoch,
                slots,
                offset,
                failureReports,
                outboundSinceMs,
                inboundSinceMs,
                internalSecret,
                endpoints,
                configuration,
                announcedMs,
                replicates,
                size,
                lostAddress,
                comparedPosition,
                offsetIsCommitted,
                log);
    }
}
