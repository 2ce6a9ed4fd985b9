// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.link.ClientWait;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Clients whose next command may not run yet, for example because writes are paused, or because the node must first make
/// sure that it is still the primary of its slots.
///
/// A held client does not get an error. Its command stays in the receive buffer, together with
/// those that follow, and is retried when something has changed. So a short pause costs the client
/// a short wait.
///
/// Thread: owned by the node's loop.
public final class HeldClients {
    private final Set<Client> clients = new LinkedHashSet<>();

    void hold(Client client) {
        if (clients.add(client)) {
            client.block(ClientWait.of(ClientWait.Kind.HELD, () -> clients.remove(client)));
        }
    }

    /// Tries them again; those that still may not run are held again.
    public void retry() {
        if (clients.isEmpty()) {
            return;
        }
        List<Client> all = List.copyOf(clients);
        clients.clear();
        for (Client client : all) {
            client.unblock(ClientWait.Kind.HELD);
            client.link().resume();
        }
    }
}
