// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Sends a reply with one system call, without Netty's pipeline and its queue.
///
/// This is possible for a connection without TLS under epoll. With io_uring, one system call serves all connections of a turn.
///
/// Thread: owned by the node's loop.
final class DirectSend {
    private final Channel channel;
    private final @Nullable Socket socket;

    DirectSend(ClientSocket client) {
        channel = client.channel();
        socket =
                client.tls() == null
                                && channel instanceof AbstractEpollStreamChannel epoll
                                && epoll.fd() instanceof Socket open
                        ? open
                        : null;
    }

    /// {@return the socket, unless it cannot be used or earlier bytes are waiting}
    private @Nullable Socket ready() {
        if (socket == null || !channel.isActive()) {
            return null;
        }
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending == null || pending.totalPendingWriteBytes() > 0 ? null : socket;
    }

    boolean isPossible() {
        return ready() != null;
    }

    /// Sends what the socket takes at once of several pieces of memory.
    ///
    /// @param pieces address of an array of `struct iovec`
    /// @return how many bytes were sent
    long trySend(long pieces, int count) {
        Socket open = ready();
        try {
            return open == null ? 0 : open.writevAddresses(pieces, count);
        } catch (IOException broken) {
            return 0;
        }
    }

    /// Sends what the socket takes at once.
    ///
    /// @return whether all of `reply` was sent; otherwise the caller passes the rest to the channel
    boolean trySend(ByteBuf reply) {
        Socket open = ready();
        if (open == null) {
            return false;
        }
        try {
            reply.skipBytes(
                    open.sendAddress(
                            reply.memoryAddress(), reply.readerIndex(), reply.writerIndex()));
        } catch (IOException broken) {
            // The channel's own write fails too, and closes the connection.
            return false;
        }
        return !reply.isReadable();
    }
}
