// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// How new the data of a node is, compared with that of the other nodes of its shard.
///
/// Offsets alone are not enough: a former primary may have a high offset in a history that the
/// shard has left.
///
/// @param epoch that of the [HistoryStamp] of the data
public record DataPosition(long epoch, long offset) {
    /// The node has no data of this shard.
    public static final DataPosition NONE = new DataPosition(HistoryStamp.NONE.epoch(), 0);

    public boolean hasHistory() {
        return epoch != NONE.epoch;
    }

    public boolean isAheadOf(DataPosition other) {
        if (!hasHistory()) {
            return false;
        }
        if (!other.hasHistory()) {
            // Other servers report offset 0 when they have no data.
            return epoch >= 0 || offset > 0;
        }
        boolean stamped = epoch >= 0 && other.epoch >= 0;
        return (stamped && epoch != other.epoch) ? epoch > other.epoch : offset > other.offset;
    }

    @Override
    public String toString() {
        return !hasHistory() ? "none" : (epoch >= 0 ? epoch : "?") + ":" + offset;
    }
}
