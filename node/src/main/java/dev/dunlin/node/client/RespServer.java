// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.AcceptedOptions;
import dev.dunlin.node.loop.Listeners;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.ReceiveBuffers;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.loop.UnixListener;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.observe.ProcessStats;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens for clients on the ports of [PortTable] and on the Unix socket, and passes them to [Admission].
///
/// Thread: the node's owner calls `bind` and `close`; connections are accepted on the loop.
public final class RespServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RespServer.class);

    /// What a read takes at first with io_uring, where each read under way has its own buffer. A batch of pipelined commands fits.
    private static final int READ_BYTES = 16 * 1024;

    /// With larger reads, most long values arrive whole and need no copy. Other transports always read so much: a connection only
    /// borrows the bytes, so one buffer serves all.
    private static final int READ_BYTES_MAX = 64 * 1024;

    /// While clients wait for memory, reads are smaller. This limit holds for all connections, so also for uploads that have room.
    private static final int READ_BYTES_MIN = 8 * 1024;

    /// Reads of one connection in one turn, so that it cannot starve the others.
    private static final int READS_MAX = 4;

    /// Connections that a port accepts in one turn. With Netty's 16, the backlog stays full when thousands of clients
    /// reconnect, and the kernel resets some of them. TLS handshakes have their own queue (ADR 22).
    private static final int ACCEPTS_MAX = 256;

    private static final long CLOSE_MS_MAX = 1000;

    private final NodeLoop loop;
    private final BackPressure pressure;
    private final Transport transport;
    private final Settings settings;
    private final Admission admission;
    private final FileDescriptors descriptors;
    private final AcceptedOptions options;
    private final Listeners listeners;
    private final ChannelGroup connections;
    private @Nullable UnixListener unix;
    private volatile int port;
    private BooleanSupplier sentinelAnswers = () -> true;
    private BooleanSupplier isReplica = () -> false;
    private BiConsumer<Channel, Boolean> onPrimaryPort = (channel, _) -> channel.close();

    public RespServer(
            NodeLoop loop,
            Transport transport,
            Settings settings,
            Network network,
            ClientParts parts) {
        this.loop = loop;
        this.pressure = parts.pressure;
        this.transport = transport;
        this.settings = settings;
        this.connections = new DefaultChannelGroup(loop.eventLoop());

        this.descriptors =
                new FileDescriptors(
                        ProcessStats.fileDescriptorsMax(), ProcessStats.fileDescriptorsOpen());
        this.admission = new Admission(settings, network, parts, descriptors);
        this.options =
                new AcceptedOptions(transport, () -> settings.get(NetworkDirectives.TCP_KEEPALIVE));
        this.listeners =
                new Listeners(
                        bootstrap(this::accept)
                                .channel(transport.serverChannel())
                                .option(ChannelOption.SO_REUSEADDR, true),
                        options::prepare);
    }

    /// Opens the ports on all addresses of `bind`, and the Unix socket. Clients can connect at once, so everything that they need must be ready before.
    ///
    /// It all happens in one task of the loop, so a client that gets a reply on one socket finds the others open.
    ///
    /// @throws IOException naming the address that could not be bound, or when there are too few
    ///     file descriptors
    public void bind() throws IOException {
        var bound =
                loop.eventLoop()
                        .submit(() -> {
                            bindAll();
                            return true;
                        })
                        .awaitUninterruptibly();
        switch (bound.cause()) {
            case null -> {}
            case IOException refused -> throw refused;
            case RuntimeException failed -> throw failed;
            case Throwable failed -> throw new IllegalStateException("cannot listen", failed);
        }
    }

    private void bindAll() throws IOException {
        limitClients();
        settings.onChange(() -> move("Failed to bind to specified addresses."), Directives.BIND);
        settings.onChange(
                () -> move("Unable to listen on this port. Check server logs."),
                Directives.PORT,
                NetworkDirectives.TLS_PORT);
        settings.onChange(listeners::prepareAgain, NetworkDirectives.TCP_KEEPALIVE);
        listen();
        Path file = NetworkDirectives.path(settings, NetworkDirectives.UNIX_SOCKET);
        if (file != null) {
            unix =
                    UnixListener.open(
                            bootstrap(channel -> admission.accept(channel, file)),
                            transport,
                            file,
                            settings.get(NetworkDirectives.UNIX_SOCKET_PERM),
                            settings.get(NetworkDirectives.UNIX_SOCKET_GROUP));
        } else if (listeners.isEmpty()) {
            throw new IOException(
                    "configured to not listen anywhere: set port or tls-port with an address in bind, or unixsocket");
        }
    }

    private void listen() throws IOException {
        int plain = settings.get(Directives.PORT);
        int tls = settings.get(NetworkDirectives.TLS_PORT);
        List<Integer> ports = PortTable.ports(settings);
        boolean tlsCluster = settings.get(NetworkDirectives.TLS_CLUSTER);
        if (settings.get(Directives.CLUSTER_ENABLED) && (tlsCluster ? tls : plain) == 0) {
            throw new IOException(
                    tlsCluster
                            ? "tls-cluster needs a tls-port"
                            : "a node of a cluster needs a port, or a tls-port with tls-cluster yes");
        }
        listeners.listen(settings.get(Directives.BIND), ports);
        port = NetworkDirectives.mainPort(settings);
    }

    /// CONFIG SET has changed an address or a port.
    private void move(String refusal) {
        try {
            listen();
        } catch (IOException e) {
            LOG.warn(
                    "cannot apply the new listener settings, keeping the previous ones reason=\"{}\"",
                    e.getMessage());
            throw new IllegalArgumentException(refusal, e);
        }
    }

    private ServerBootstrap bootstrap(Consumer<Channel> accepted) {
        return new ServerBootstrap()
                .group(loop.eventLoop(), loop.eventLoop())
                .option(ChannelOption.SO_BACKLOG, settings.get(Directives.TCP_BACKLOG))
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTS_MAX))
                // A client may close its sending side right
                // after its requests; they are still answered.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ReceiveBuffers(
                                        transport == Transport.IO_URING
                                                ? READ_BYTES
                                                : READ_BYTES_MAX,
                                        READ_BYTES_MAX)
                                .limitedTo(() -> Math.max(READ_BYTES_MIN, pressure.readBytesMax()))
                                .maxMessagesPerRead(READS_MAX))
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(1 << 20, 4 << 20))
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                connections.add(channel);
                                accepted.accept(channel);
                            }
                        });
    }

    /// Lowers `maxclients` to what the limit of file descriptors allows.
    private void limitClients() throws IOException {
        int most = descriptors.clientsMax();
        if (most < 1) {
            throw new IOException(
                    "the current 'ulimit -n' of "
                            + descriptors.limit()
                            + " is not enough; it must be at least "
                            + descriptors.limitMin());
        }
        int wanted = settings.get(Directives.MAX_CLIENTS);
        if (wanted > most) {
            LOG.warn(
                    "maxclients has been reduced to compensate for low ulimit maxclients={} wanted={} open_files_max={}",
                    most,
                    wanted,
                    descriptors.limit());
            settings.set(Directives.MAX_CLIENTS, most);
        }
        settings.onChange(
                () -> {
                    if (settings.get(Directives.MAX_CLIENTS) > most) {
                        throw new IllegalArgumentException(
                                "The operating system is not able to handle the specified number of"
                                        + " clients, try with "
                                        + most);
                    }
                },
                Directives.MAX_CLIENTS);
    }

    private void accept(Channel channel) {
        int reached = ((InetSocketAddress) channel.parent().localAddress()).getPort();
        PortTable.Use use = PortTable.useOf(settings, reached);
        SocketAddress peer = channel.remoteAddress();
        if (use == null || peer == null) {
            // The port is being closed, and may have been the one that asks for certificates. Or
            // the peer has left.
            channel.close();
            return;
        }
        options.accepted(channel);
        if (use.kind() == PortKind.PRIMARY) {
            onPrimaryPort.accept(channel, use.encrypted());
        } else if (use.kind() == PortKind.SENTINEL && !sentinelAnswers.getAsBoolean()) {
            channel.close();
        } else if (use.kind() == PortKind.STANDALONE) {
            PortKind byRole = isReplica.getAsBoolean() ? PortKind.REPLICA : PortKind.PRIMARY;
            Client client = admission.accept(channel, use.encrypted(), byRole, peer);
            if (client != null) {
                client.cameByStandalonePort();
            }
        } else {
            admission.accept(channel, use.encrypted(), use.kind(), peer);
        }
    }

    /// Sets what tells the node's replication role, for the standalone port. Call this before [#bind].
    public void isReplica(BooleanSupplier role) {
        isReplica = role;
    }

    /// Sets what tells whether the Sentinel port takes connections. Call this before [#bind].
    public void sentinelAnswers(BooleanSupplier answers) {
        sentinelAnswers = answers;
    }

    public Admission admission() {
        return admission;
    }

    /// Sets what takes the connections of the primary port, and whether each uses TLS. Call this before [#bind].
    public void onPrimaryPort(BiConsumer<Channel, Boolean> taker) {
        onPrimaryPort = taker;
    }

    /// {@return the plain port, or else that for TLS; any thread}
    public int port() {
        return port;
    }

    /// Waits until the connections are closed. With io_uring and TLS that takes some turns of the loop, which must not end before. Not on the loop.
    public void awaitDisconnected() {
        connections.newCloseFuture().awaitUninterruptibly(CLOSE_MS_MAX);
    }

    @Override
    public void close() {
        listeners.close();
        if (unix != null) {
            unix.close();
        }
    }
}
