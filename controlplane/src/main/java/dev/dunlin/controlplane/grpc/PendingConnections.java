// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// Limits the connections of the gRPC port, which gRPC itself does not.
///
/// A connection is a stranger's until a caller with a role has used it. When there are too many of those, the oldest is closed, so
/// that strangers who hold connections open can neither use up the memory nor keep others out.
///
/// Thread: its own serves all connections; any may call [#admitted].
public final class PendingConnections implements AutoCloseable {
    static final int UNAUTHENTICATED_MAX = 256;
    private static final int CONNECTIONS_MAX = 1024;

    private final EventLoopGroup loop =
            new NioEventLoopGroup(1, new DefaultThreadFactory("grpc", true));
    private final SequencedMap<Channel, SocketAddress> unauthenticated = new LinkedHashMap<>();
    private int connections;

    /// Takes over the accepting of connections for this server.
    public PendingConnections(NettyServerBuilder builder) {
        builder.bossEventLoopGroup(loop).workerEventLoopGroup(loop).channelFactory(this::listener);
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
            // Past the handlers, whose polite farewell would wait for the stranger.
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
