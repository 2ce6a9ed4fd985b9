// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.node.replication.log.ReplicationId;

/// Judges which writes a node of a cluster loses in a full sync from a primary of its own shard.
///
/// Pure.
public final class SyncLossRules {
    /// What the primary's data set lacks.
    public enum Loss {
        NONE,

        /// It lacks the node's last writes, because another node was promoted without them.
        LAST_WRITES,

        /// The primary does not know the node's history, as after two failovers, or the node has diverged.
        UNKNOWN,

        /// It lacks writes that no failover explains: the primary has restarted empty, or from older files.
        PRIMARY_WENT_BACK,
        /// It lacks writes that were committed in lossless mode: a member has started from an old copy of its directory.
        COMMITTED_WRITES
    }

    private SyncLossRules() {}

    /// @param own the history of the node's data
    /// @param committedOffset up to where the node knows its log to be committed
    public static Loss of(
            ReplicationId own,
            long ownOffset,
            long committedOffset,
            PsyncHandshake.Action.FullSync offer) {
        if (own.equals(ReplicationId.DIVERGED)) {
            return Loss.UNKNOWN;
        }
        ReplicationId offered = offer.id().orElse(ReplicationId.NONE);
        long shared = offered.equals(own) ? offer.offset() : offer.sharedOffset().orElse(-1);
        if (shared >= ownOffset) {
            return Loss.NONE;
        }
        if ((shared >= 0 ? shared : offer.offset()) < Math.min(ownOffset, committedOffset)) {
            return Loss.COMMITTED_WRITES;
        }
        long epoch = offered.stamp().epoch();
        // A failover raises the epoch and continues the offset. Other servers name no epoch.
        boolean wentBack =
                epoch >= 0
                        && (epoch <= own.stamp().epoch()
                                || (shared < 0 && offer.offset() < ownOffset));
        if (wentBack) {
            return Loss.PRIMARY_WENT_BACK;
        }
        return shared < 0 ? Loss.UNKNOWN : Loss.LAST_WRITES;
    }
}
