// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.BusConfig;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClientEndpoints.PortPair;
import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.ReplicaOffer;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Addresses;
import dev.dunlin.node.network.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Turns the node's directives into the configuration of the cluster bus.
public final class BusSettings {
    private BusSettings() {}

    /// Calls `onChange` whenever one of the directives about the cluster has changed.
    public static void watch(Settings settings, Runnable onChange) {
        settings.onChange(onChange, Directives.ofCluster().toArray(Setting<?>[]::new));
        settings.onChange(onChange, NetworkDirectives.ofFurtherPorts());
        settings.onChange(
                onChange,
                Directives.REPLICA_PRIORITY,
                Directives.REPLICA_ANNOUNCED,
                Directives.REPLICA_ANNOUNCE_PORT,
                Directives.REPL_PING_REPLICA_PERIOD,
                Directives.AVAILABILITY_ZONE,
                Directives.PORT,
                NetworkDirectives.TLS_PORT,
                NetworkDirectives.BIND_SOURCE_ADDR);
    }

    /// {@return the configuration for starting the bus}
    ///
    /// @param announcedIp the address that [AnnouncedIp] found
    /// @throws IOException when the bus has no address or no port
    public static BusConfig read(
            Settings settings, Network network, String announcedIp, UUID relayKey)
            throws IOException {
        boolean tls = settings.get(NetworkDirectives.TLS_CLUSTER);
        int busPort =
                orElse(
                        settings.get(Directives.CLUSTER_PORT),
                        settings.get(tls ? NetworkDirectives.TLS_PORT : Directives.PORT)
                                + NodeAddress.BUS_PORT_OFFSET);
        if (!NodeAddress.validPort(busPort)) {
            throw new IOException(
                    "the cluster bus cannot have port " + busPort + "; set cluster-port");
        }
        List<String> bind = settings.get(Directives.BIND);
        List<InetAddress> addresses = Addresses.toListenOn(bind);
        if (addresses.isEmpty()) {
            throw new IOException("the cluster bus needs an address in bind");
        }
        return new BusConfig(
                Path.of(settings.get(Directives.DIR))
                        .resolve(settings.get(Directives.CLUSTER_CONFIG_FILE)),
                addresses,
                busPort,
                network.source(),
                settings.get(Directives.CLUSTER_LINK_SENDBUF_LIMIT),
                tls,
                network.busGuard(),
                engine(settings, busPort, announcedIp, relayKey));
    }

    private static int orElse(int port, int fallback) {
        return port == 0 ? fallback : port;
    }

    /// {@return the configuration of the cluster's rules}
    public static EngineConfig engine(
            Settings settings, int busPort, String announcedIp, UUID relayKey) {
        String hostname = settings.get(Directives.CLUSTER_ANNOUNCE_HOSTNAME);
        int plain =
                orElse(
                        settings.get(Directives.CLUSTER_ANNOUNCE_PORT),
                        settings.get(Directives.PORT));
        int tls =
                orElse(
                        settings.get(Directives.CLUSTER_ANNOUNCE_TLS_PORT),
                        settings.get(NetworkDirectives.TLS_PORT));
        boolean tlsCluster = settings.get(NetworkDirectives.TLS_CLUSTER);
        var announced =
                new NodeAddress(
                        announcedIp,
                        tlsCluster ? tls : plain,
                        orElse(settings.get(Directives.CLUSTER_ANNOUNCE_BUS_PORT), busPort),
                        tlsCluster ? plain : tls,
                        hostname.isEmpty() ? null : hostname);
        EngineConfig defaults = EngineConfig.defaults(announced);
        String nodename = settings.get(Directives.CLUSTER_ANNOUNCE_HUMAN_NODENAME);
        return new EngineConfig(
                announced,
                nodename.isEmpty() ? null : nodename,
                location(settings),
                endpoints(settings, relayKey),
                settings.get(Directives.CLUSTER_NODE_TIMEOUT),
                0,
                settings.get(Directives.CLUSTER_FAST_FAILOVER),
                settings.get(Directives.CLUSTER_VOTERS).equals("all")
                        ? VoterSet.ALL
                        : VoterSet.PRIMARIES,
                settings.get(Directives.CLUSTER_REPLICA_VALIDITY_FACTOR),
                settings.get(Directives.REPL_PING_REPLICA_PERIOD),
                settings.get(Directives.CLUSTER_MIGRATION_BARRIER),
                settings.get(Directives.CLUSTER_ALLOW_REPLICA_MIGRATION),
                settings.get(Directives.CLUSTER_REQUIRE_FULL_COVERAGE),
                settings.get(Directives.CLUSTER_REPLICA_NO_FAILOVER)
                        || (NetworkDirectives.hasPrimaryPort(settings)
                                && settings.get(Directives.REPLICA_PRIORITY) == 0),
                Math.min(
                        settings.get(Directives.CLUSTER_PING_INTERVAL),
                        settings.get(Directives.CLUSTER_NODE_TIMEOUT) / 2),
                settings.get(Directives.CLUSTER_BLACKLIST_TTL),
                settings.get(Directives.CLUSTER_MANUAL_FAILOVER_TIMEOUT),
                settings.awaitsNews() ? defaults.writableDelayMs() : 0);
    }

    private static Location location(Settings settings) {
        String text = settings.get(Directives.CLUSTER_ANNOUNCE_LOCATION);
        int slash = text.indexOf('/');
        return Location.of(
                slash > 0 ? text.substring(0, slash) : settings.get(Directives.AVAILABILITY_ZONE),
                text.substring(slash + 1));
    }

    private static ClientEndpoints endpoints(Settings settings, UUID relayKey) {
        boolean hasPrimaryPort = NetworkDirectives.hasPrimaryPort(settings);
        return new ClientEndpoints(
                new PortPair(
                        mapped(
                                settings,
                                NetworkDirectives.PRIMARY_PORT,
                                NetworkDirectives.PRIMARY_ANNOUNCE_PORT),
                        mapped(
                                settings,
                                NetworkDirectives.TLS_PRIMARY_PORT,
                                NetworkDirectives.PRIMARY_ANNOUNCE_TLS_PORT)),
                new PortPair(
                        mapped(
                                settings,
                                NetworkDirectives.SENTINEL_PORT,
                                NetworkDirectives.SENTINEL_ANNOUNCE_PORT),
                        mapped(
                                settings,
                                NetworkDirectives.TLS_SENTINEL_PORT,
                                NetworkDirectives.SENTINEL_ANNOUNCE_TLS_PORT)),
                hasPrimaryPort ? offer(settings) : null,
                new PortPair(
                        mapped(
                                settings,
                                NetworkDirectives.STANDALONE_PORT,
                                NetworkDirectives.STANDALONE_ANNOUNCE_PORT),
                        mapped(
                                settings,
                                NetworkDirectives.TLS_STANDALONE_PORT,
                                NetworkDirectives.STANDALONE_ANNOUNCE_TLS_PORT)),
                ExternalAddress.parse(settings.get(Directives.CLUSTER_ANNOUNCE_EXTERNAL)),
                hasPrimaryPort ? relayKey : ClientEndpoints.NONE.relayKey());
    }

    private static ReplicaOffer offer(Settings settings) {
        return new ReplicaOffer(
                new PortPair(
                        mapped(
                                settings,
                                NetworkDirectives.REPLICA_PORT,
                                Directives.REPLICA_ANNOUNCE_PORT),
                        mapped(
                                settings,
                                NetworkDirectives.TLS_REPLICA_PORT,
                                NetworkDirectives.REPLICA_ANNOUNCE_TLS_PORT)),
                settings.get(Directives.REPLICA_PRIORITY),
                settings.get(Directives.REPLICA_ANNOUNCED));
    }

    /// {@return the port at which others reach `own`; 0 if that is not open}
    private static int mapped(Settings settings, Setting<Integer> own, Setting<Integer> announced) {
        return settings.get(own) == 0 ? 0 : orElse(settings.get(announced), settings.get(own));
    }
}
