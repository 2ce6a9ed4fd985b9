// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.node.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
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

    // The numbers are those of Linux on x86-64 and ARM.
    private static final int SOL_SOCKET = 1;
    private static final ChannelOption<Integer> SO_RCVLOWAT =
            new IntegerUnixChannelOption("SO_RCVLOWAT", SOL_SOCKET, 18);
    private static final ChannelOption<Integer> SO_BUF_LOCK =
            new IntegerUnixChannelOption("SO_BUF_LOCK", SOL_SOCKET, 72);
    private static final int SOCK_RCVBUF_LOCK = 2;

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
            if (socket instanceof UnixChannel
                    && socket.config().getReceiveBufferSize() < bytes / 2 * 2) {
                growReceiveBuffer(socket.config(), bytes);
            }
        } catch (ChannelException e) {
            // The peer has left, or a sandbox lacks the option. The buffers are still measured.
            LOG.debug("cannot limit the buffers of a socket", e);
        }
    }

    /// `net.core.rmem_max`, often 208 KiB, caps SO_RCVBUF, which also ends autotuning. Leaving the size to autotuning would lift the
    /// limit. But Linux grows an unlocked buffer to fit a low-water mark, as far as `net.ipv4.tcp_rmem` allows. Before Linux 5.14, the
    /// first call fails, and the buffer stays smaller.
    private static void growReceiveBuffer(ChannelConfig config, int bytes) {
        config.setOption(SO_BUF_LOCK, 0);
        config.setOption(SO_RCVLOWAT, bytes / 2);
        config.setOption(SO_RCVLOWAT, 1);
        config.setOption(SO_BUF_LOCK, SOCK_RCVBUF_LOCK);
    }
}
