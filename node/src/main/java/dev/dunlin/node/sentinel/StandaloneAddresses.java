// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.replication.PeerAddresses;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.sync.PrimaryAddress;

/// For clients that take the node for a standalone server: addresses at which the other nodes look so too. Libraries connect to them,
/// and would get MOVED at the ordinary ports.
///
/// Pure.
///
/// @param asSentinel whether the client uses the standalone port, and must find only the addresses that the Sentinel port names
public record StandaloneAddresses(SentinelView view, boolean asSentinel) implements PeerAddresses {
    @Override
    public Address of(PrimaryAddress primary) {
        NodeView node = view.primary();
        return node == null
                ? OF_LINKS.of(primary)
                : new Address(
                        view.host(node),
                        asSentinel ? view.namedAsPrimary(node) : view.primaryPort(node));
    }

    @Override
    public Address of(ReplicaProgress replica) {
        NodeId id = replica.node();
        NodeView node = id == null ? null : view.cluster().node(id);
        return node == null || view.replicaPort(node) == 0
                ? OF_LINKS.of(replica)
                : new Address(
                        view.host(node),
                        asSentinel ? view.namedAsReplica(node) : view.replicaPort(node));
    }
}
