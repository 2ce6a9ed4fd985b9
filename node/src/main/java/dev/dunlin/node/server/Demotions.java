// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.link.PortKind;
import java.util.List;

/// Closes the connections that belong in the other region, when the node's cluster stops being the active one.
///
/// It watches the data set, because a replica learns the role from its primary's log or from a snapshot.
///
/// Thread: owned by the node's loop.
final class Demotions {
    private final NodeParts parts;

    /// False at first, so that the start of a standby is no demotion.
    private boolean wasActive;

    Demotions(NodeParts parts) {
        this.parts = parts;
    }

    void tick() {
        // The data set has no role while it is being replaced.
        if (parts.policy.isLoading()) {
            return;
        }
        boolean active = !parts.policy.isStandby();
        parts.sentinel.active(active);
        if (wasActive && !active) {
            // Clients that wait for keys get READONLY first.
            NodeDuties.checkBlocked(parts);
            List.copyOf(parts.clients.all()).stream()
                    .filter(Demotions::mustMove)
                    .forEach(Client::dismiss);
        }
        wasActive = active;
    }

    /// Readers stay, and so do replicas, followers, migrations and `clusterctl standby`.
    private static boolean mustMove(Client client) {
        return !client.fromPrimary()
                && !client.replica()
                && client.copying().isEmpty()
                && (client.isWriter()
                        || client.isSubscribed()
                        || client.port() == PortKind.PRIMARY);
    }
}
