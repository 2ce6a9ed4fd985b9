// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.ExpiryHolds;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import java.util.List;

/// Disconnects clients that have done nothing for `timeout` seconds. As in Redis, those that wait for the node stay: replicas, subscribers, monitors and blocked clients.
///
/// Thread: owned by the node's loop.
public final class IdleClients {
    private static final long LOOK_INTERVAL_MS = 1000;

    private final Settings settings;
    private final ClientRegistry registry;
    private long lookedAtMs;

    public IdleClients(Settings settings, ClientRegistry registry) {
        this.settings = settings;
        this.registry = registry;
    }

    public void tick(long steadyMs) {
        long timeoutMs = settings.get(NetworkDirectives.TIMEOUT) * 1000L;
        long sinceLookMs = steadyMs - lookedAtMs;
        if (timeoutMs == 0 || sinceLookMs < LOOK_INTERVAL_MS) {
            return;
        }
        lookedAtMs = steadyMs;
        if (sinceLookMs > 2 * LOOK_INTERVAL_MS) {
            // The loop was held up, and has yet to read what clients have sent meanwhile.
            return;
        }
        for (Client client : List.copyOf(registry.all())) {
            if (client.link() instanceof ClientConnection connection
                    && !mayBeIdle(client)
                    && connection.idleMs() > timeoutMs) {
                connection.close(CloseReason.IDLE_TIMEOUT);
            }
        }
    }

    private static boolean mayBeIdle(Client client) {
        return client.replica()
                || client.isInternal()
                || client.isSubscribed()
                || client.keepsExpiredSinceMs() != ExpiryHolds.NONE
                || client.blocked() != null
                || client.monitors();
    }
}
