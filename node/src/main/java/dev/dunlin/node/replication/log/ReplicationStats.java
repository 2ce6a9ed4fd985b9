// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import dev.dunlin.node.observe.InfoText;

/// Counters that INFO shows under `stats`.
///
/// Thread: the node's loop.
public final class ReplicationStats {
    public long fullSyncs;
    public long partialSyncs;

    /// How often a replica wanted to continue, but got the whole data set.
    public long refusedPartialSyncs;

    public long divergences;
    public long olderPrimaries;
    public long droppedReplicas;
    public long bytesReceived;
    public long bytesSent;

    ReplicationStats() {}

    /// {@return how often a replica got the whole data set}
    public long fullSyncs() {
        return fullSyncs;
    }

    /// {@return how often a replica continued where it had been}
    public long partialSyncs() {
        return partialSyncs;
    }

    /// {@return how often this node could not apply a write of its primary, or started from files that lack a write}
    public long divergences() {
        return divergences;
    }

    /// {@return how often this node's primary came back without writes that this node had}
    public long olderPrimaries() {
        return olderPrimaries;
    }

    /// {@return how often this node has dropped a receiver because of a `SyncFailure`}
    public long droppedReplicas() {
        return droppedReplicas;
    }

    /// {@return bytes that the primary has sent}
    public long bytesReceived() {
        return bytesReceived;
    }

    /// {@return bytes that replicas were sent}
    public long bytesSent() {
        return bytesSent;
    }

    /// Sets the counters to zero, for CONFIG RESETSTAT.
    public void reset() {
        fullSyncs = 0;
        partialSyncs = 0;
        refusedPartialSyncs = 0;
        divergences = 0;
        olderPrimaries = 0;
        droppedReplicas = 0;
        bytesReceived = 0;
        bytesSent = 0;
    }

    public void writeInfo(InfoText text) {
        text.field("sync_full", fullSyncs)
                .field("sync_partial_ok", partialSyncs)
                .field("sync_partial_err", refusedPartialSyncs);
    }
}
