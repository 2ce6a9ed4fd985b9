// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Sends bytes with one system call, without Netty's pipeline and its queue.
///
/// This is possible for a connection without TLS under epoll. With io_uring, one system call serves all connections of a turn.
///
/// Thread: owned by the node's loop.
public final class DirectSend {
    private final Channel channel;
    private final @Nullable Socket socket;

    public DirectSend(Channel channel, boolean usesTls) {
        this.channel = channel;
        socket =
                !usesTls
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

    public boolean isPossible() {
        return ready() != null;
    }

    /// Sends what the socket takes at once of several pieces of memory.
    ///
    /// @param pieces address of an array of `struct iovec`
    /// @return how many bytes were sent
    public long trySend(long pieces, int count) {
        Socket open = ready();
        try {
            return open == null ? 0 : open.writevAddresses(pieces, count);
        } catch (IOException broken) {
            return 0;
        }
    }

    /// Sends what the socket takes at once.
    ///
    /// @return whether all of `bytes` was sent; otherwise the caller passes the rest to the channel
    public boolean trySend(ByteBuf bytes) {
        Socket open = ready();
        if (open == null) {
            return false;
        }
        try {
            bytes.skipBytes(
                    open.sendAddress(
                            bytes.memoryAddress(), bytes.readerIndex(), bytes.writerIndex()));
        } catch (IOException broken) {
            // The channel's own write fails too, and closes the connection.
            return false;
        }
        return !bytes.isReadable();
    }
}
