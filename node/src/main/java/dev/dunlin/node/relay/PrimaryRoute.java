// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import org.jspecify.annotations.Nullable;

/// Where the connections of the primary port go at the moment.
///
/// Pure.
///
/// @param primary the node to relay to; null unless [#leadsElsewhere]
record PrimaryRoute(Action action, @Nullable NodeId primary) {
    static final PrimaryRoute NOWHERE = new PrimaryRoute(Action.HOLD, null);

    enum Action {
        /// This node is the primary, and takes new clients.
        SERVE,
        /// This node is the primary, but has no lease or no term now. Its clients stay, and new ones wait.
        AWAIT_LEASE,
        /// Another node is the primary.
        RELAY,
        /// Another node is the primary, but the bus has no link to it now. Relayed clients stay, and new ones wait.
        AWAIT_LINK,
        /// No primary can serve. Clients are disconnected, and new ones wait.
        HOLD
    }

    /// @param isLoadedPrimary whether the node's data is loaded, and replication has the role of a primary
    /// @param mayWrite whether the node has a lease, and in lossless mode a term
    static PrimaryRoute of(ClusterView view, boolean isLoadedPrimary, boolean mayWrite) {
        NodeView primary = view.servingPrimary();
        if (primary == null || primary.isDown()) {
            return NOWHERE;
        }
        if (!primary.id().equals(view.myself())) {
            return new PrimaryRoute(
                    primary.connected() ? Action.RELAY : Action.AWAIT_LINK, primary.id());
        }
        if (!isLoadedPrimary || !view.health().ok()) {
            return NOWHERE;
        }
        return new PrimaryRoute(mayWrite ? Action.SERVE : Action.AWAIT_LEASE, null);
    }

    boolean leadsHere() {
        return action == Action.SERVE || action == Action.AWAIT_LEASE;
    }

    boolean leadsElsewhere() {
        return primary != null;
    }
}
