// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

/// How old the data of a replica may be. Its cluster wants to know before the replica takes the place of its primary.
///
/// The age counts from the last sign of life on a link that carried the command stream. Attempts to connect change nothing, however
/// many fail, nor does a new primary of the same shard.
///
/// Thread: the node's loop.
final class DataAge {
    private long downSinceMs = ReplicaRole.NEVER_UP;
    private boolean complete = true;

    /// A link that carried the command stream is lost.
    void linkLost(long heardMs) {
        downSinceMs = heardMs;
    }

    /// The data may have changes that no other node has, because this one is, or was, a primary itself.
    void unrelated() {
        downSinceMs = ReplicaRole.NEVER_UP;
        complete = true;
    }

    /// The data is deleted, to make room for that of the primary, or it is of no use because it is that of another shard.
    void dataGone() {
        downSinceMs = ReplicaRole.NEVER_UP;
        complete = false;
    }

    /// The primary's data is loaded; it was last heard from at `heardMs`.
    void dataLoaded(long heardMs) {
        downSinceMs = heardMs;
        complete = true;
    }

    /// {@return when a primary was last heard from, or [ReplicaRole#NEVER_UP]; without meaning while the link is up}
    long downSinceMs() {
        return downSinceMs;
    }

    /// {@return whether there is a whole data set, however old}
    boolean isComplete() {
        return complete;
    }
}
