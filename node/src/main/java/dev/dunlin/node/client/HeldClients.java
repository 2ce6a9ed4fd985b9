// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.Client;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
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

    /// Those whose reply must wait for room, each with the rules that decide it.
    private final SequencedMap<Client, ReplyRoomRules> withoutRoom = new LinkedHashMap<>();

    /// Holds a client that is not tried again until more replies may be queued. Thousands of failing tries would fill each tick.
    void holdForRoom(Client client, ReplyRoomRules room) {
        withoutRoom.put(client, room);
        client.block(() -> withoutRoom.remove(client));
    }

    private boolean firstHasRoom() {
        return !withoutRoom.isEmpty() && withoutRoom.firstEntry().getValue().mayQueueMore();
    }

    void hold(Client client) {
        if (clients.add(client)) {
            client.block(() -> clients.remove(client));
        }
    }

    /// Tries them again; those that still may not run are held again.
    public void retry() {
        for (int left = withoutRoom.size(); left > 0 && firstHasRoom(); left--) {
            Client client = withoutRoom.pollFirstEntry().getKey();
            client.unblock();
            client.link().resume();
        }
        if (clients.isEmpty()) {
            return;
        }
        List<Client> all = List.copyOf(clients);
        clients.clear();
        for (Client client : all) {
            client.unblock();
            client.link().resume();
        }
    }
}
