// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.session;

import java.util.HashSet;
import java.util.Set;

/// The imports that keep this node from deleting expired keys, because a late write may still extend a TTL (ADR 58).
///
/// A hold ends with its connection, so an import that is killed leaves nothing behind.
///
/// Thread: owned by the node's loop.
public final class ExpiryHolds {
    /// The time of a client that holds nothing.
    public static final long NONE = Long.MAX_VALUE;

    private final Set<Client> clients = new HashSet<>();

    /// Keeps what expires from this Unix time on, and lets the client see expired keys.
    public void hold(Client client, long sinceMs) {
        client.importSource(true);
        client.keepsExpiredSinceMs(sinceMs);
        if (sinceMs != NONE) {
            clients.add(client);
        }
    }

    public void remove(Client gone) {
        clients.remove(gone);
    }

    public boolean isAny() {
        return !clients.isEmpty() && sinceMs() != NONE;
    }

    /// {@return the earliest Unix time of all holds} What has expired before it may be deleted.
    public long sinceMs() {
        long earliestMs = NONE;
        for (Client client : clients) {
            earliestMs = Math.min(earliestMs, client.keepsExpiredSinceMs());
        }
        return earliestMs;
    }
}
