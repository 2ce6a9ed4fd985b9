// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.node.client.Admission;
import dev.dunlin.node.client.ClientRegistry;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.ReceiveBuffers;
import dev.dunlin.node.network.Network;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves, relays or holds each connection of the primary port as [PrimaryRoute] says, and closes the connections when the primary changes.
///
/// A connection is pending until its first byte shows whether it comes from a client or from a relay. A relay's connection is never
/// relayed again, so relays form no loop.
///
/// Thread: owned by the node's loop.
public final class PrimaryPort {
    /// The state of the node's data.
    public interface Host {
        /// {@return whether the data is loaded, and replication has the role of a primary}
        boolean isLoadedPrimary();

        /// {@return whether the node has a lease, and in lossless mode a term}
        boolean mayWrite();
    }

    /// A relay speaks at once, so a connection that is silent for this long is a client's.
    private static final long SILENCE_MS_MAX = 1000;

    /// A connection waits for a primary for two node timeouts, and at least this long.
    private static final long HOLD_MS_MIN = 10_000;

    /// A full node lets so many connections finish a relay's handshake, so that the relayed client gets the usual error.
    private static final int PENDING_WHEN_FULL_MAX = 8;

    private static final int READ_BYTES = 16 * 1024;

    private final NodeLoop loop;
    private final Settings settings;
    private final Admission admission;
    private final ClientRegistry clients;
    private final Supplier<@Nullable ClusterMember> membership;
    private final Host host;
    private final Bootstrap sockets;
    private final boolean isOpen;
    private final SecureRandom random = new SecureRandom();
    private final long bytesMax;
    private final RareWarning failures = new RareWarning("connection of the primary port failed");
    private final RareWarning dropped =
            new RareWarning("last replies of a relayed connection dropped");
    private final Set<PendingConnection> pending = new LinkedHashSet<>();
    private final Set<Relay> relays = new LinkedHashSet<>();
    private final RelayedClients relayed = new RelayedClients();
    private PrimaryRoute route = PrimaryRoute.NOWHERE;

    public PrimaryPort(
            NodeLoop loop,
            Settings settings,
            BufferShares shares,
            Network network,
            Admission admission,
            ClientRegistry clients,
            Supplier<@Nullable ClusterMember> membership,
            Host host) {
        this.loop = loop;
        this.settings = settings;
        this.bytesMax = shares.clientBytes() / 4;
        this.admission = admission;
        this.clients = clients;
        this.membership = membership;
        this.host = host;
        this.isOpen = NetworkDirectives.hasPrimaryPort(settings);
        ChannelFactory<Channel> channels = network::forRelay;
        this.sockets =
                new Bootstrap()
                        .group(loop.eventLoop())
                        .channelFactory(channels)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                        .option(ChannelOption.MESSAGE_SIZE_ESTIMATOR, Relay.BY_CAPACITY)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new ReceiveBuffers(READ_BYTES, READ_BYTES));
    }

    /// Takes a new connection.
    public void accept(Channel channel, boolean encrypted) {
        boolean crowded =
                clients.isClosed()
                        || (pending.size() >= PENDING_WHEN_FULL_MAX && admission.isFull(channel));
        if (crowded && admission.turnsAway(channel, encrypted, channel.remoteAddress())) {
            return;
        }
        loop.turn();
        var connection =
                new PendingConnection(
                        channel, encrypted, loop.steadyMs(), this::advance, this::drop);
        pending.add(connection);
        clients.reserve();
        channel.pipeline().addLast(connection);
    }

    /// Follows a change of the primary or of its state. Not in the middle of a batch of commands.
    public void update() {
        ClusterMember member = membership.get();
        if (!isOpen || member == null) {
            return;
        }
        relayed.closeFailed(member.view());
        PrimaryRoute before = route;
        route = PrimaryRoute.of(member.view(), host.isLoadedPrimary(), host.mayWrite());
        if (route.equals(before)) {
            return;
        }
        if (before.leadsHere() && !route.leadsHere()) {
            List.copyOf(clients.all()).stream()
                    .filter(client -> client.port() == PortKind.PRIMARY)
                    .forEach(Client::dismiss);
        }
        if (!Objects.equals(before.primary(), route.primary())) {
            pending.forEach(PendingConnection::cancelDialer);
            endFormerRelays(member.view());
        }
        List.copyOf(pending).forEach(this::advance);
    }

    private void endFormerRelays(ClusterView view) {
        long nodeTimeoutMs = settings.get(Directives.CLUSTER_NODE_TIMEOUT);
        for (Relay relay : List.copyOf(relays)) {
            NodeView former = view.node(relay.primary());
            if (former == null || EndingRules.isSilent(former, nodeTimeoutMs, view.asOfMs())) {
                relay.abandon();
            } else if (!former.id().equals(route.primary())) {
                // It closes the connection itself, after its last replies.
                relay.stopRequests();
            }
        }
    }

    /// Retries the pending connections, and enforces the limits of time and memory.
    public void tick() {
        if (pending.isEmpty() && relays.isEmpty()) {
            return;
        }
        long holdMs = Math.max(HOLD_MS_MIN, 2 * settings.get(Directives.CLUSTER_NODE_TIMEOUT));
        for (PendingConnection connection : List.copyOf(pending)) {
            if (loop.steadyMs() - connection.acceptedMs > holdMs) {
                fail(connection, "no primary has taken it within " + holdMs + " ms");
            } else {
                advance(connection);
            }
        }
        ClusterMember member = membership.get();
        if (member != null) {
            endFormerRelays(member.view());
        }
        limitMemory();
    }

    /// Closes the connections that hold the most, until the rest is within the limit.
    private void limitMemory() {
        long bytes =
                relays.stream().mapToLong(Relay::waitingBytes).sum()
                        + pending.stream().mapToLong(each -> each.received().capacity()).sum();
        if (bytes <= bytesMax) {
            return;
        }
        record Holder(long bytes, Runnable close) {}
        List<Holder> holders = new ArrayList<>();
        relays.forEach(relay -> holders.add(new Holder(relay.waitingBytes(), relay::close)));
        pending.forEach(
                each -> holders.add(new Holder(each.received().capacity(), () -> drop(each))));
        holders.sort(Comparator.comparingLong(Holder::bytes).reversed());
        for (int i = 0; bytes > bytesMax; i++) {
            bytes -= holders.get(i).bytes();
            holders.get(i).close().run();
        }
        failures.about(
                "?:0",
                "held and relayed connections use more than " + bytesMax + " bytes together");
    }

    private void advance(PendingConnection connection) {
        ClusterMember member = membership.get();
        if (member == null || !pending.contains(connection)) {
            return;
        }
        if (connection.isFromRelay()) {
            answerRelay(connection, member.view());
        } else if (connection.received().isReadable()
                || loop.steadyMs() - connection.acceptedMs > SILENCE_MS_MAX) {
            if (route.action() == PrimaryRoute.Action.SERVE) {
                serve(connection, connection.peer, null);
            } else if (route.action() == PrimaryRoute.Action.RELAY && connection.dialer == null) {
                dial(connection, member.view());
            }
        }
    }

    private void answerRelay(PendingConnection connection, ClusterView view) {
        if (route.leadsElsewhere()) {
            drop(connection);
            return;
        }
        if (route.action() != PrimaryRoute.Action.SERVE) {
            return;
        }
        ByteBuf received = connection.received();
        RelayHandshake handshake = connection.handshake;
        if (handshake == null && RelayHandshake.hasHello(received)) {
            connection.handshake = new RelayHandshake(view.me().endpoints().relayKey());
            ByteBuf challenge = connection.handshake.challenge(received, random);
            if (challenge == null) {
                fail(connection, "the peer is neither a client nor a relay");
            } else if (!RelayedClients.mayRelay(view, connection.handshake.relay())) {
                challenge.release();
                fail(connection, "the relay does not answer on the cluster bus");
            } else {
                connection.channel.writeAndFlush(challenge);
            }
        } else if (handshake != null
                && received.readableBytes() >= RelayHandshake.INTRODUCTION_BYTES) {
            InetSocketAddress client = handshake.client(received, connection.peer.getAddress());
            if (client == null) {
                fail(connection, "the relay has not proved that it is a member of the cluster");
            } else {
                serve(connection, client, handshake.relay());
            }
        }
    }

    private void serve(
            PendingConnection connection, InetSocketAddress address, @Nullable NodeId relay) {
        forget(connection);
        connection.handOver(() -> {
            Client client =
                    admission.accept(
                            connection.channel, connection.encrypted, PortKind.PRIMARY, address);
            if (client != null && relay != null) {
                relayed.add(relay, client);
                connection.channel.closeFuture().addListener(_ -> relayed.remove(relay, client));
            }
        });
    }

    private void dial(PendingConnection connection, ClusterView view) {
        NodeView primary = view.node(Objects.requireNonNull(route.primary()));
        int port = primary == null ? 0 : primary.endpoints().primary().of(connection.encrypted);
        if (primary == null || port == 0) {
            failures.about(
                    connection.peer,
                    "the primary announces no primary port "
                            + (connection.encrypted ? "with TLS" : "without TLS"));
            return;
        }
        var dialer =
                new RelayDialer(
                        primary.endpoints().relayKey(),
                        connection.peer,
                        upstream -> relay(connection, upstream, primary.id()),
                        reason -> {
                            connection.dialer = null;
                            failures.about(connection.peer, "cannot relay, retrying: " + reason);
                        });
        connection.dialer = dialer;
        dialer.connect(sockets, primary.address().ip(), port, view.myself(), random);
    }

    private void relay(PendingConnection connection, Channel upstream, NodeId primary) {
        if (!admission.mayKeepDescriptor(upstream)) {
            upstream.close();
            fail(connection, "too few file descriptors are left");
            return;
        }
        forget(connection);
        connection.handOver(() -> {
            if (admission.turnsAway(connection.channel, connection.encrypted, connection.peer)) {
                upstream.close();
                return;
            }
            var relay = new Relay(connection.channel, upstream, primary, dropped);
            relays.add(relay);
            clients.reserve();
            connection
                    .channel
                    .closeFuture()
                    .addListener(_ -> {
                        relays.remove(relay);
                        clients.release();
                    });
            relay.start();
        });
    }

    private boolean forget(PendingConnection connection) {
        boolean known = pending.remove(connection);
        if (known) {
            clients.release();
        }
        return known;
    }

    private void fail(PendingConnection connection, String reason) {
        failures.about(connection.peer, reason);
        drop(connection);
    }

    private void drop(PendingConnection connection) {
        if (forget(connection)) {
            connection.drop();
        }
    }

    /// Called when the node ends. Relayed clients still get the replies to the requests that were passed on.
    public void close() {
        List.copyOf(pending).forEach(this::drop);
        List.copyOf(relays).forEach(Relay::drain);
    }
}
