// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.health.HttpPort;
import dev.dunlin.node.health.HttpPort.Page;
import dev.dunlin.node.health.HttpPort.Site;
import dev.dunlin.node.health.NodeHealth;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.metrics.MetricsPage;
import dev.dunlin.node.metrics.Reading;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a node serves over HTTP.
final class Endpoints {
    private Endpoints() {}

    /// {@return the server, or null if the node has no HTTP port}
    static @Nullable HttpPort open(
            Transport transport,
            NodeLoop loop,
            CommandContext context,
            NodeHealth health,
            Supplier<List<X509Certificate>> certificates)
            throws IOException {
        Settings settings = context.services().settings();
        int port = settings.get(Directives.HTTP_PORT);
        int activePort = settings.get(Directives.HTTP_ACTIVE_PORT);
        List<Site> sites = new ArrayList<>();
        if (port != 0) {
            sites.add(new Site(port, allPages(loop, context, health, certificates)));
        }
        if (activePort != 0) {
            Page active = Page.of(() -> health.active().withoutReason());
            sites.add(new Site(activePort, Map.of("/active", active)));
        }
        return sites.isEmpty()
                ? null
                : HttpPort.open(transport, settings.get(Directives.BIND), sites);
    }

    private static Map<String, Page> allPages(
            NodeLoop loop,
            CommandContext context,
            NodeHealth health,
            Supplier<List<X509Certificate>> certificates) {
        var metrics = new MetricsPage(loop, health, () -> Reading.of(context, certificates.get()));
        return Map.of(
                "/live",
                Page.of(health::live),
                "/ready",
                Page.of(health::ready),
                "/active",
                Page.of(health::active),
                "/metrics",
                metrics);
    }
}
