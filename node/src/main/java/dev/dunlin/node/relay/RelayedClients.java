// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.command.session.Client;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The primary's clients that have come through other nodes. A relay whose machine is lost closes nothing, so its blocked commands would
/// go on taking jobs that reach no worker.
///
/// Thread: owned by the node's loop.
final class RelayedClients {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedClients.class);

    private final Map<NodeId, Set<Client>> byRelay = new HashMap<>();

    /// {@return whether a node may relay} A suspicion is enough to refuse it: with one cut link, no majority ever marks it as failed.
    static boolean mayRelay(ClusterView view, NodeId relay) {
        NodeView node = view.node(relay);
        return node != null && !node.isDown();
    }

    void add(NodeId relay, Client client) {
        byRelay.computeIfAbsent(relay, _ -> new HashSet<>()).add(client);
    }

    void remove(NodeId relay, Client client) {
        Set<Client> clients = byRelay.get(relay);
        if (clients != null && clients.remove(client) && clients.isEmpty()) {
            byRelay.remove(relay);
        }
    }

    /// Closes the connections of the relays that are down.
    void closeFailed(ClusterView view) {
        if (byRelay.isEmpty()) {
            return;
        }
        for (NodeId relay : List.copyOf(byRelay.keySet())) {
            Set<Client> clients = mayRelay(view, relay) ? null : byRelay.remove(relay);
            if (clients != null) {
                LOG.warn(
                        "closing the connections of a failed relay node={} clients={}",
                        relay,
                        clients.size());
                clients.forEach(Client::disconnect);
            }
        }
    }
}
