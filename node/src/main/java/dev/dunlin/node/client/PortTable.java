// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The TCP ports for clients that the directives name.
///
/// Thread: immutable.
final class PortTable {
    /// What one port is for.
    record Use(Setting<Integer> directive, PortKind kind, boolean encrypted) {}

    private static final List<Use> USES =
            List.of(
                    new Use(Directives.PORT, PortKind.ORDINARY, false),
                    new Use(NetworkDirectives.TLS_PORT, PortKind.ORDINARY, true),
                    new Use(NetworkDirectives.PRIMARY_PORT, PortKind.PRIMARY, false),
                    new Use(NetworkDirectives.TLS_PRIMARY_PORT, PortKind.PRIMARY, true),
                    new Use(NetworkDirectives.REPLICA_PORT, PortKind.REPLICA, false),
                    new Use(NetworkDirectives.TLS_REPLICA_PORT, PortKind.REPLICA, true),
                    new Use(NetworkDirectives.STANDALONE_PORT, PortKind.STANDALONE, false),
                    new Use(NetworkDirectives.TLS_STANDALONE_PORT, PortKind.STANDALONE, true),
                    new Use(NetworkDirectives.SENTINEL_PORT, PortKind.SENTINEL, false),
                    new Use(NetworkDirectives.TLS_SENTINEL_PORT, PortKind.SENTINEL, true),
                    new Use(NetworkDirectives.EXTERNAL_PORT, PortKind.EXTERNAL, false),
                    new Use(NetworkDirectives.TLS_EXTERNAL_PORT, PortKind.EXTERNAL, true));

    private PortTable() {}

    /// {@return the ports to listen on}
    ///
    /// @throws IOException if the directives contradict each other
    static List<Integer> ports(Settings settings) throws IOException {
        Map<Integer, Use> open = new LinkedHashMap<>();
        for (Use use : USES) {
            int port = settings.get(use.directive);
            if (port == 0) {
                continue;
            }
            Use other = open.put(port, use);
            if (other != null) {
                throw new IOException(
                        other.directive
                                + " and "
                                + use.directive
                                + " are both "
                                + port
                                + (use.kind == PortKind.ORDINARY
                                        ? "; set port 0 to serve only TLS"
                                        : ""));
            }
            if (use.kind != PortKind.ORDINARY && !settings.get(Directives.CLUSTER_ENABLED)) {
                throw new IOException(use.directive + " needs cluster-enabled yes");
            }
            if ((use.kind == PortKind.SENTINEL
                            || use.kind == PortKind.REPLICA
                            || use.kind == PortKind.STANDALONE)
                    && !NetworkDirectives.hasPrimaryPort(settings)) {
                throw new IOException(
                        use.directive + " needs a primary-port or a tls-primary-port");
            }
        }
        return List.copyOf(open.keySet());
    }

    /// {@return what a port is for, or null if no directive names it}
    static @Nullable Use useOf(Settings settings, int port) {
        for (Use use : USES) {
            if (settings.get(use.directive) == port) {
                return use;
            }
        }
        return null;
    }
}
