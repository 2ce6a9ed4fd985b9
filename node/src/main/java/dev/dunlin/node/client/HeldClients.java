// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import java.util.LinkedHashSet;
import java.util.Set;

/// Clients whose next command may not run yet, for example because writes are paused, or because the node must first make
/// sure that it is still the primary of its slots.
///
/// A held client does not get an error. Its command stays in the receive buffer, together with
/// those that follow, and is retried when something has changed. So a short pause costs the client
/// a short wait.
///
/// Thread: owned by the node's loop.
final class HeldClients {
    private final Set<Client> clients = new LinkedHashSet<>();

    /// @param endsWithInput see [ClientWait#endsWithInput]
    void hold(Client client, boolean endsWithInput) {
        if (clients.add(client)) {
            client.block(
                    ClientWait.of(
                            ClientWait.Kind.HELD, endsWithInput, () -> clients.remove(client)));
        }
    }

    /// Makes them ready; those that still may not run will be held again. {@return whether there were any}
    boolean release() {
        if (clients.isEmpty()) {
            return false;
        }
        for (Client client : clients) {
            client.unblock(ClientWait.Kind.HELD);
            client.link().resume();
        }
        clients.clear();
        return true;
    }
}
