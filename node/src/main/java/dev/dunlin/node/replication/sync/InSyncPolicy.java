// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.base.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/// What lossless mode demands of replication (ADR 37). The defaults are those of asynchronous mode.
///
/// Thread: called on the node's loop.
public interface InSyncPolicy {
    InSyncPolicy ASYNC = new InSyncPolicy() {};

    // As a replica.

    default boolean mayFollow(NodeId primary) {
        return true;
    }

    /// {@return who this node is for `primary`, or null when that needs no identity}
    default @Nullable ReplicaIdentity identityFor(NodeId primary) {
        return null;
    }

    /// {@return the offset that this node may acknowledge as a member, or a negative number}
    default long acknowledgedOffset() {
        return -1;
    }

    // As a primary.

    /// {@return whether a node of the cluster may sync with this node}
    default boolean mayFeed(@Nullable ReplicaIdentity replica) {
        return true;
    }

    /// {@return whether a replica may get a full sync now}
    default boolean mayReplaceData(ReplicaIdentity replica) {
        return true;
    }

    /// {@return how much of the log may leave the shard, because no failover can discard it} It is `Long.MAX_VALUE` if that is
    /// all of it, and negative while nothing is committed.
    default long exportableOffset() {
        return Long.MAX_VALUE;
    }

    default void acknowledged(ReplicaIdentity replica, long offset) {}

    default void disconnected(ReplicaIdentity replica) {}
}
