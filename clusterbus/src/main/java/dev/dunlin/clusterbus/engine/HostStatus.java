// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import org.jspecify.annotations.Nullable;

/// What the data node knows and the engine does not: the replication status.
///
/// @param offset replication offset: produced by a primary, processed (not merely received) by a
///     replica
/// @param primary the primary that `link` and `sinceMs` are about, null when the node does not
///     replicate; a report about a former primary is ignored
/// @param link state of the replication link
/// @param sinceMs time of the last byte from the primary when the link is up, of its loss when it
///     is down
/// @param movingSlots whether a replica's data set says that its primary is in an atomic slot
///     migration
/// @param stamp of the history that `offset` belongs to
/// @param keys how many a primary has while it serves; otherwise -1
public record HostStatus(
        long offset,
        @Nullable NodeId primary,
        Link link,
        long sinceMs,
        boolean movingSlots,
        HistoryStamp stamp,
        long keys) {

    /// For a node that does not serve as a primary.
    public HostStatus(
            long offset,
            @Nullable NodeId primary,
            Link link,
            long sinceMs,
            boolean movingSlots,
            HistoryStamp stamp) {
        this(offset, primary, link, sinceMs, movingSlots, stamp, -1);
    }

    public HostStatus(long offset, @Nullable NodeId primary, Link link, long sinceMs) {
        this(offset, primary, link, sinceMs, false, HistoryStamp.UNKNOWN);
    }

    /// State of a replication link.
    public enum Link {
        /// There is none, or it was not up since the node started. The data may be of any age.
        NEVER_SYNCED,
        /// There is none, and no data set of this shard: the first one has not arrived, or one is
        /// being loaded, or that failed.
        NO_DATA,
        UP,
        DOWN
    }

    /// {@return the status of a primary that has produced `offset` bytes}
    public static HostStatus primary(long offset) {
        return primary(offset, HistoryStamp.UNKNOWN);
    }

    /// {@return the same in a history with this stamp} It is also the status of a node that has
    /// loaded its files and has no role yet.
    public static HostStatus primary(long offset, HistoryStamp stamp) {
        return new HostStatus(offset, null, Link.NEVER_SYNCED, 0, false, stamp);
    }

    public HostStatus withOffset(long newOffset) {
        return new HostStatus(newOffset, primary, link, sinceMs, movingSlots, stamp, keys);
    }

    /// {@return the status of a primary that serves so many keys}
    public HostStatus serving(long count) {
        return new HostStatus(offset, primary, link, sinceMs, movingSlots, stamp, count);
    }

    /// {@return how new the data is} Files may be those of another shard than `shard`, which this node has left.
    public DataPosition position(ShardId shard) {
        boolean unusable =
                switch (link) {
                    case NO_DATA -> true;
                    case NEVER_SYNCED ->
                            stamp.equals(HistoryStamp.NONE) || stamp.isForeignTo(shard);
                    case UP, DOWN -> false;
                };
        return unusable ? DataPosition.NONE : new DataPosition(stamp.epoch(), offset);
    }
}
