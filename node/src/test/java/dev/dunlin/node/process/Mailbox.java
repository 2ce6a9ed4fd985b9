// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.testkit.Await;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// A datagram socket that stands in for that of syslog or systemd.
final class Mailbox implements AutoCloseable {
    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final Channel channel;

    /// @param name a path, or `@` and an abstract name
    Mailbox(String name) {
        var reader =
                new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(
                            ChannelHandlerContext context, DomainDatagramPacket packet) {
                        messages.add(packet.content().toString(UTF_8));
                    }
                };
        channel =
                new Bootstrap()
                        .group(group)
                        .channel(EpollDomainDatagramChannel.class)
                        .handler(reader)
                        .bind(new DomainSocketAddress(name.replaceFirst("^@", "\0")))
                        .syncUninterruptibly()
                        .channel();
    }

    void reading(boolean reads) {
        channel.config().setAutoRead(reads);
    }

    Optional<String> find(String part) {
        return messages.stream().filter(message -> message.contains(part)).findFirst();
    }

    String await(String part) {
        Await.until(part, () -> find(part).isPresent());
        return find(part).orElseThrow();
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
