// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.BusConfig;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.clusterbus.transport.NameLookups;
import dev.dunlin.node.cluster.AnnouncedIp;
import dev.dunlin.node.cluster.AnnouncedIpRules;
import dev.dunlin.node.cluster.BusSettings;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.lossless.Incarnation;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.stored.ConfigurationSync;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins the node to its cluster, and applies later changes of the directives that concern the cluster.
///
/// Thread: owned by the node's loop, except [#join] and [#close], which may block and are called from other threads.
final class ClusterMembership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

    private final NodeLoop loop;
    private final Settings settings;
    private final Network network;
    private final Transport transport;
    private final NodeGuards guards;
    private final ClusterOrders orders;
    private final Incarnation incarnation;
    private final ConfigurationSync configuration;
    private final LongSupplier stalledMs;
    private final NameLookups names;
    private final UUID relayKey = UUID.randomUUID();
    private volatile @Nullable ClusterMember member;

    /// What [#close] must close. The loop learns of it later, and the node may have to stop before that. Guarded by `this`.
    private @Nullable ClusterMember started;

    private AnnouncedIpRules announced = new AnnouncedIpRules("", "", 0);
    private int busPort;

    ClusterMembership(
            NodeLoop loop,
            Settings settings,
            Network network,
            Transport transport,
            NodeGuards guards,
            ClusterOrders orders,
            Incarnation incarnation,
            ConfigurationSync configuration,
            LongSupplier stalledMs) {
        this.stalledMs = stalledMs;
        this.loop = loop;
        this.settings = settings;
        this.network = network;
        this.transport = transport;
        this.guards = guards;
        this.orders = orders;
        this.incarnation = incarnation;
        this.configuration = configuration;
        this.names = new NameLookups(loop.eventLoop());
    }

    /// {@return the cluster member, or null before the node has joined; any thread}
    @Nullable ClusterMember member() {
        return member;
    }

    /// Starts the bus.
    ///
    /// @param loaded the replication history that the loaded files contain
    void join(Optional<SnapshotCut> loaded) throws IOException, NodesConfException {
        HostStatus status = orders.restore(loaded);
        String name = settings.get(Directives.CLUSTER_ANNOUNCE_IP);
        String ip = AnnouncedIp.ofSystem().find(name);
        BusConfig config = BusSettings.read(settings, network, ip, relayKey);
        ClusterMember joined = start(config, status, incarnation.restore(loaded));
        loop.submit(() -> {
            member = joined;
            announced = new AnnouncedIpRules(name, ip, loop.steadyMs());
            busPort = config.busPort();
            configureRouting(joined);
            configuration.join(joined);
            guards.join(joined);
            orders.join(joined);
            loop.watchPauses(config.engine().leaseMs(), joined::wasFrozen);
            orders.report();
            BusSettings.watch(settings, () -> configure(joined));
        });
    }

    private synchronized ClusterMember start(
            BusConfig config, HostStatus status, long dataIncarnation)
            throws IOException, NodesConfException {
        started =
                ClusterMember.join(
                        config,
                        () -> settings.get(NetworkDirectives.TLS_REPLICATION),
                        transport.forBus(),
                        orders,
                        status,
                        dataIncarnation,
                        loop.clock(),
                        stalledMs,
                        configuration::announced);
        return started;
    }

    /// Checks nodes.conf and its copy, and repairs them.
    void checkFiles(Consumer<String> onDamage) {
        ClusterMember joined = member;
        if (joined != null) {
            joined.bus().checkFiles(onDamage);
        }
    }

    /// CONFIG SET has changed something that the cluster's rules depend on.
    private void configure(ClusterMember joined) {
        announced.configure(settings.get(Directives.CLUSTER_ANNOUNCE_IP), loop.steadyMs());
        EngineConfig changed = BusSettings.engine(settings, busPort, announced.ip(), relayKey);
        configureRouting(joined);
        loop.watchPauses(changed.leaseMs(), joined::wasFrozen);
        joined.bus().configure(changed);
        joined.bus().bindSource(network.source());
        joined.bus().linkSendBufferBytes(settings.get(Directives.CLUSTER_LINK_SENDBUF_LIMIT));
    }

    /// Looks up the name in `cluster-announce-ip` when that is due. Called at each tick.
    void followName() {
        ClusterMember joined = member;
        if (joined != null) {
            announced
                    .startLookup(loop.steadyMs())
                    .ifPresent(name ->
                            names.lookUp(
                                    name, ips -> loop.offer(() -> answered(joined, name, ips))));
        }
    }

    private void answered(ClusterMember joined, String name, List<String> ips) {
        switch (announced.answered(name, ips, loop.steadyMs())) {
            case UNCHANGED -> {}
            case MOVED -> {
                LOG.info("announcing ip={} of name={}", announced.ip(), name);
                configure(joined);
            }
            case UNRESOLVED ->
                    LOG.error(
                            "cannot announce the new address, keeping the previous one reason=\"{} has no usable address\"",
                            name);
        }
    }

    private void configureRouting(ClusterMember joined) {
        joined.configure(
                settings.get(Directives.CLUSTER_PREFERRED_ENDPOINT_TYPE),
                settings.get(Directives.CLUSTER_ALLOW_READS_WHEN_DOWN),
                settings.get(Directives.CLUSTER_ALLOW_SHARD_CHANNELS_WHEN_DOWN));
    }

    @Override
    public synchronized void close() {
        if (started != null) {
            started.close();
        }
    }
}
