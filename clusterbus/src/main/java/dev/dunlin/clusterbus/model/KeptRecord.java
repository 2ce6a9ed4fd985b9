// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.ShardId;
import org.jspecify.annotations.Nullable;

/// What one node stores about one shard in lossless mode. Every node stores this, but only that of the shard's keepers counts for a majority.
///
/// @param promisedTerm the node counts for no record of a lower term
/// @param record the newest record that the node has seen, or null
/// @param written whether the node knows that `record` is written
public record KeptRecord(
        ShardId shard, long promisedTerm, @Nullable ShardRecord record, boolean written) {
    /// {@return the state of a node that has never heard of `shard`}
    public static KeptRecord none(ShardId shard) {
        return new KeptRecord(shard, 0, null, false);
    }

    /// {@return the record if it is written, or else null}
    public @Nullable ShardRecord writtenRecord() {
        return written ? record : null;
    }

    /// {@return the record if the shard is lossless or may be; null if it is certainly asynchronous}
    public @Nullable ShardRecord activeRecord() {
        return record != null && (record.lossless() || !written) ? record : null;
    }
}
