// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Addresses;
import dev.dunlin.node.memory.MemoryBudget;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.network.TlsHandler;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.net.SocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Decides whether a new connection becomes a client, and tells the others why not.
///
/// Thread: owned by the node's loop.
public final class Admission {
    private static final String TOO_MANY_CLIENTS = "-ERR max number of clients reached\r\n";

    /// As Redis 7.2 has it.
    private static final String PROTECTED =
            """
            -DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the default user. \
            In this mode connections are only accepted from the loopback interface. If you want to connect from external computers to \
            Redis you may adopt one of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET \
            protected-mode no' from the loopback interface by connecting to Redis from the same host the server is running, however MAKE \
            SURE Redis is not publicly accessible from internet if you do so. Use CONFIG REWRITE to make this change permanent. 2) \
            Alternatively you can just disable the protected mode by editing the Redis configuration file, and setting the protected mode \
            option to 'no', and then restarting the server. 3) If you started the server manually just for testing, restart it with the \
            '--protected-mode no' option. 4) Set up an authentication password for the default user. NOTE: You only need to do one of the \
            above things in order for the server to start accepting connections from the outside.\r
            """;

    /// A refusal over TLS needs a handshake first, and takes one of the spare file descriptors
    /// until then.
    private static final int TLS_REFUSALS_MAX = 8;

    private final Settings settings;
    private final Network network;
    private final ClientParts parts;
    private final ClientRegistry registry;
    private final FileDescriptors descriptors;
    private int tlsRefusals;

    Admission(Settings settings, Network network, ClientParts parts, FileDescriptors descriptors) {
        this.settings = settings;
        this.network = network;
        this.parts = parts;
        this.registry = parts.registry;
        this.descriptors = descriptors;
    }

    /// Makes a client of a TCP connection, or refuses it.
    ///
    /// @param peer the client's address; for a relayed connection it is not the channel's
    /// @return null if it was refused
    public @Nullable Client accept(
            Channel channel, boolean encrypted, PortKind port, SocketAddress peer) {
        boolean full = port == PortKind.SENTINEL ? isSentinelFull(channel) : isFull(channel);
        if (turnsAway(channel, encrypted, peer, full)) {
            return null;
        }
        return admit(channel, encrypted ? network.acceptTls(channel) : null, null, port, peer);
    }

    /// Makes a client of a connection through the Unix socket `file`, or refuses it.
    void accept(Channel channel, Path file) {
        if (!turnsAway(channel, false, null)) {
            admit(channel, null, file, PortKind.ORDINARY, null);
        }
    }

    /// Refuses a connection if protected mode or a limit forbids it.
    ///
    /// @param peer null for the Unix socket
    /// @return whether it was refused
    public boolean turnsAway(Channel channel, boolean encrypted, @Nullable SocketAddress peer) {
        return turnsAway(channel, encrypted, peer, isFull(channel));
    }

    private boolean turnsAway(
            Channel channel, boolean encrypted, @Nullable SocketAddress peer, boolean full) {
        if (registry.isClosed()) {
            channel.close();
        } else if (peer != null && network.isProtected() && !Addresses.isLocal(peer)) {
            refuse(channel, encrypted, PROTECTED);
        } else if (full
                || (encrypted && registry.size() >= MemoryBudget.ofProcess().tlsConnectionsMax())) {
            refuse(channel, encrypted, TOO_MANY_CLIENTS);
        } else {
            return false;
        }
        return true;
    }

    private Client admit(
            Channel channel,
            @Nullable TlsHandler tls,
            @Nullable Path unixSocket,
            PortKind port,
            @Nullable SocketAddress peer) {
        int descriptor = channel instanceof UnixChannel unix ? unix.fd().intValue() : -1;
        var origin =
                new ClientOrigin(
                        port, tls != null, unixSocket, peer, channel::localAddress, descriptor);
        var socket =
                new NettySocket(
                        channel, tls, parts.memory.slices(), parts.pressure.queue()::mayHaveRoom);
        ClientConnection connection = parts.connect(socket, origin);
        socket.start(connection);
        if (tls != null) {
            tls.handshakeFuture()
                    .addListener(handshake -> {
                        if (tls.hasFailed()) {
                            registry.handshakeFailed(connection.client());
                        } else if (handshake.isSuccess() && port != PortKind.SENTINEL) {
                            // The Sentinel port has no users that a certificate could name.
                            registry.certified(
                                    connection.client(),
                                    tls.peerNames(
                                            settings.get(NetworkDirectives.TLS_AUTH_CLIENTS_USER)));
                        }
                    });
        }
        return connection.client();
    }

    /// Half of the file descriptors stay for the ports that serve data.
    private boolean isSentinelFull(Channel channel) {
        int countMax =
                Math.min(
                        settings.get(NetworkDirectives.SENTINEL_MAX_CLIENTS),
                        descriptors.clientsMax() / 2);
        return !registry.hasRoomAtSentinel(countMax) || !mayKeepDescriptor(channel);
    }

    /// {@return whether there is no room for another client}
    public boolean isFull(Channel channel) {
        // The limit is read each time, because CONFIG SET can change it.
        return registry.size() >= settings.get(Directives.MAX_CLIENTS)
                || !registry.hasRoom()
                || !mayKeepDescriptor(channel);
    }

    /// {@return whether the channel's file descriptor is not one of those that the node reserves for itself}
    public boolean mayKeepDescriptor(Channel channel) {
        return !(channel instanceof UnixChannel unix) || descriptors.allows(unix.fd().intValue());
    }

    private void refuse(Channel channel, boolean encrypted, String error) {
        parts.stats.connectionsRejected++;
        if (encrypted) {
            if (tlsRefusals == TLS_REFUSALS_MAX) {
                channel.close();
                return;
            }
            tlsRefusals++;
            channel.closeFuture().addListener(_ -> tlsRefusals--);
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
            network.acceptTls(channel);
        }
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void exceptionCaught(
                                    ChannelHandlerContext context, Throwable cause) {
                                context.close();
                            }
                        });
        channel.writeAndFlush(Unpooled.copiedBuffer(error, US_ASCII))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
