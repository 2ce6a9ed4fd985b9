// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// Limits the connections of the gRPC port, which gRPC itself does not.
///
/// A connection counts as unauthenticated until a caller with a role has used it. When there are
/// too many unauthenticated connections, the oldest is closed. So idle connections can neither
/// exhaust the memory nor lock callers out.
///
/// Thread: its own serves all connections; any may call [#admitted].
public final class PendingConnections implements AutoCloseable {
    static final int UNAUTHENTICATED_MAX = 256;
    private static final int CONNECTIONS_MAX = 1024;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("grpc", true), NioIoHandler.newFactory());
    private final SequencedMap<Channel, SocketAddress> unauthenticated = new LinkedHashMap<>();
    private int connections;

    /// Takes over the accepting of connections for this server.
    public PendingConnections(NettyServerBuilder builder) {
        builder.bossEventLoopGroup(loop).workerEventLoopGroup(loop).channelFactory(this::listener);
    }

    /// {@return the beginning of another server, whose connections count towards the same limits}
    public ServerBootstrap bootstrap() {
        return new ServerBootstrap().group(loop).channelFactory(this::listener);
    }

    private ServerChannel listener() {
        var listener = new NioServerSocketChannel();
        listener.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(
                                    ChannelHandlerContext context, Object accepted) {
                                context.fireChannelRead(accepted);
                                onAccepted((Channel) accepted);
                            }
                        });
        return listener;
    }

    private synchronized void onAccepted(Channel channel) {
        connections++;
        unauthenticated.put(channel, channel.remoteAddress());
        if (unauthenticated.size() > UNAUTHENTICATED_MAX || connections > CONNECTIONS_MAX) {
            // Bypass the handlers: a graceful close would wait for the peer.
            var _ = unauthenticated.pollFirstEntry().getKey().pipeline().firstContext().close();
        }
        var _ = channel.closeFuture().addListener(_ -> onClosed(channel));
    }

    private synchronized void onClosed(Channel channel) {
        connections--;
        unauthenticated.remove(channel);
    }

    /// Notes that a caller with a role has used the connection from `peer`.
    public synchronized void admitted(SocketAddress peer) {
        unauthenticated.values().remove(peer);
    }

    @Override
    public void close() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
