// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.client.ClientRegistry;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.sentinel.Sentinel;
import java.util.List;
import java.util.concurrent.Executor;

/// Closes the connections that belong in the other region, when the node's cluster stops being the active one.
///
/// It watches the data set, because a replica learns the role from its primary's log or from a snapshot.
///
/// Thread: owned by the node's loop.
final class Demotions {
    private final NodePolicy policy;
    private final Sentinel sentinel;
    private final ClientRegistry clients;
    private final Runnable checkBlocked;

    /// False at first, so that the start of a standby is no demotion.
    private boolean wasActive;

    Demotions(NodePolicy policy, Sentinel sentinel, ClientRegistry clients, Runnable checkBlocked) {
        this.policy = policy;
        this.sentinel = sentinel;
        this.clients = clients;
        this.checkBlocked = checkBlocked;
    }

    /// Acts after the running command. The next tick would also close the clients that have connected since.
    void demoted(Executor loop) {
        if (!policy.isLoading()) {
            wasActive = true;
            loop.execute(this::tick);
        }
    }

    void tick() {
        // The data set has no role while it is being replaced.
        if (policy.isLoading()) {
            return;
        }
        boolean active = !policy.isStandby();
        sentinel.active(active && !policy.awaitsRole());
        if (wasActive && !active) {
            // Clients that wait for keys get READONLY first.
            checkBlocked.run();
            List.copyOf(clients.all()).stream()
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
