// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Decides which node of the cluster is behind each replication connection (ADR 49). The first rule that applies counts:
///
/// 1. The replica has stated its node id, as Dunlin and Valkey 9 do.
/// 2. It has announced the address of a node.
/// 3. Its address is translated. Then the cluster bus must show that a replica without a connection receives the log, and no other
///    connection may explain that.
///
/// A connection keeps its node. A node has at most one connection, its newest.
///
/// Thread: the node's loop.
final class MemberMatching {
    private static final class Connection {
        final ReplicaProgress progress;
        @Nullable NodeId node;

        Connection(ReplicaProgress progress, @Nullable NodeId node) {
            this.progress = progress;
            this.node = node;
        }
    }

    /// The connections that may be those of nodes, oldest first.
    private final List<Connection> connections = new ArrayList<>();

    /// The offset of the log when `connections` last changed. A replica with a higher offset has one of them.
    private long changedOffset;

    private final BiPredicate<String, NodeAddress> isHostOf;

    /// @param isHostOf whether an announced IP address or name is that of a node, however it is spelled
    MemberMatching(BiPredicate<String, NodeAddress> isHostOf) {
        this.isHostOf = isHostOf;
    }

    /// @param stated the node id that the replica has stated, or null
    void attached(ReplicaProgress replica, @Nullable NodeId stated, long logOffset) {
        connections.add(new Connection(replica, stated));
        changedOffset = logOffset;
    }

    void detached(ReplicaProgress replica, long logOffset) {
        if (connections.removeIf(connection -> connection.progress == replica)) {
            changedOffset = logOffset;
        }
    }

    static boolean isMember(ClusterView view, NodeId id) {
        NodeView node = view.node(id);
        return node != null && isPeer(node);
    }

    private static boolean isPeer(NodeView node) {
        return !node.flags().isMyself() && !node.flags().isHandshake();
    }

    /// {@return whether [#match] would change nothing, because each connection counts for a member}
    boolean isSettled(ClusterView view) {
        for (Connection connection : connections) {
            NodeId node = connection.progress.node();
            if (node == null || !isMember(view, node)) {
                return false;
            }
        }
        return true;
    }

    /// Sets [ReplicaProgress#node] of all connections.
    ///
    /// @return the connections of nodes that have left the cluster
    List<ReplicaProgress> match(ClusterView view, long logOffset) {
        List<ReplicaProgress> removed = new ArrayList<>();
        List<Connection> unknown = new ArrayList<>();
        Set<NodeId> connected = new HashSet<>();
        for (Connection connection : connections.reversed()) {
            if (connection.node == null) {
                connection.node = atAddress(view, connection.progress);
            }
            NodeId node = connection.node;
            connection.progress.node(null);
            if (node == null) {
                unknown.add(connection);
            } else if (!isMember(view, node)) {
                removed.add(connection.progress);
            } else if (connected.add(node)) {
                connection.progress.node(node);
            }
        }
        if (!unknown.isEmpty()) {
            matchTranslated(view, unknown, connected, logOffset);
        }
        return removed;
    }

    private void matchTranslated(
            ClusterView view, List<Connection> unknown, Set<NodeId> connected, long logOffset) {
        List<NodeView> receiving =
                view.myReplicas().stream()
                        .filter(node -> !connected.contains(node.id()))
                        .filter(node -> node.offset() > changedOffset && node.offset() <= logOffset)
                        .toList();
        if (unknown.size() <= receiving.size()) {
            for (int i = 0; i < unknown.size(); i++) {
                unknown.get(i).node = receiving.get(i).id();
                unknown.get(i).progress.node(receiving.get(i).id());
            }
        }
    }

    /// Another server may run at the address of a node that has failed.
    private @Nullable NodeId atAddress(ClusterView view, ReplicaProgress replica) {
        for (NodeView node : view.nodes().values()) {
            NodeAddress address = node.address();
            if ((replica.port() == address.port() || replica.port() == address.secondaryPort())
                    && isPeer(node)
                    && !node.flags().isFailed()
                    && isHostOf.test(replica.ip(), address)) {
                return node.id();
            }
        }
        return null;
    }
}
