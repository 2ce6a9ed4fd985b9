// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.health.HttpPort;
import dev.dunlin.node.health.NodeHealth;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;

/// What a node serves over HTTP.
final class Endpoints {
    private Endpoints() {}

    /// {@return the open port, or null if the node has none}
    static @Nullable HttpPort open(
            Transport transport, NodeLoop loop, CommandContext context, NodeHealth health)
            throws IOException {
        Settings settings = context.services().settings();
        int port = settings.get(Directives.HTTP_PORT);
        return port == 0
                ? null
                : HttpPort.open(
                        transport,
                        settings.get(Directives.BIND),
                        port,
                        Map.of("/live", health::live, "/ready", health::ready));
    }
}
