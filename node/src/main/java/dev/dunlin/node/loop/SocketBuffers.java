// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.node.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUringChannelOption;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits what the kernel buffers for an accepted connection. Left alone, it keeps megabytes for each client that waits or reads
/// slowly, and a container pays for them.
///
/// Thread: any.
final class SocketBuffers {
    private static final Logger LOG = LoggerFactory.getLogger(SocketBuffers.class);

    /// Of all nodes, because they share the memory limit.
    private static final AtomicInteger OPEN = new AtomicInteger();

    private SocketBuffers() {}

    static void limitIfAccepted(Channel channel) {
        if (channel instanceof SocketChannel socket && socket.parent() != null) {
            socket.closeFuture().addListener(_ -> OPEN.decrementAndGet());
            MemoryBudget.ofProcess()
                    .socketBytesMax(OPEN.incrementAndGet())
                    .ifPresent(bytes -> limit(socket, bytes));
        }
    }

    /// Linux doubles the size of a buffer that it is given. The limit on unsent bytes leaves those in flight alone, so distant
    /// clients keep their throughput; the JDK lacks that option.
    static void limit(SocketChannel socket, int bytes) {
        try {
            socket.config().setOption(ChannelOption.SO_RCVBUF, bytes / 2);
            switch (socket) {
                case NioSocketChannel _ ->
                        socket.config().setOption(ChannelOption.SO_SNDBUF, bytes / 2);
                case EpollSocketChannel _ ->
                        socket.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes / 2L);
                default ->
                        socket.config()
                                .setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, bytes / 2L);
            }
        } catch (ChannelException e) {
            // The peer has left, or a sandbox lacks the option. The buffers are still measured.
            LOG.debug("cannot limit the buffers of a socket", e);
        }
    }
}
