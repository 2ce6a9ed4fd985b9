// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A channel on a loop of its own, and the blocking socket at its other end.
final class SocketPair implements AutoCloseable {
    static final int WAIT_SECONDS = 60;

    final Socket peer = new Socket();
    final Channel channel;
    private final EventLoopGroup group;

    SocketPair(Transport transport) throws Exception {
        group = transport.singleThread("pair");
        var accepted = new CompletableFuture<Channel>();
        Channel listener =
                new ServerBootstrap()
                        .group(group)
                        .channel(transport.serverChannel())
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel child) {
                                        accepted.complete(child);
                                    }
                                })
                        .bind(InetAddress.getLoopbackAddress(), 0)
                        .sync()
                        .channel();
        peer.setSoTimeout(WAIT_SECONDS * 1000);
        peer.connect(listener.localAddress());
        channel = accepted.get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    <T> T onLoop(Callable<T> work) throws Exception {
        return group.submit(work).get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        peer.close();
    }
}
