// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

/// What the primary's side and the replica's side need to know of each other, and of a change of role. A replica with replicas of its
/// own has both sides.
///
/// Thread: the node's loop.
public interface Roles {
    ReplicationConfig config();

    boolean isReplica();

    /// {@return the state of the link to this node's primary}
    LinkState linkState();

    /// {@return whether the node is about to shut down}
    boolean isLeaving();

    boolean isFailingOver();

    /// Tells this node's primary how much of its stream has been applied, if the link is up.
    void acknowledge();

    /// Disconnects this node's replicas.
    void closeFeeds();

    /// REPLICAOF NO ONE, or a won election: the node becomes a primary with a history of its own.
    void promote();

    /// Hands the role over if a FAILOVER is under way and its target has caught up.
    void checkFailover();

    /// Ends a FAILOVER, and with it the pause of writes.
    void endFailover();

    /// Aborts a FAILOVER: this node stays the primary, or becomes it again.
    ///
    /// @return whether one was under way
    boolean abortFailover(String reason);
}
