// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.unix.Socket;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Sends bytes with one system call, without Netty's pipeline and its queue.
///
/// This is possible under epoll. With io_uring, one system call serves all connections of a turn.
///
/// Thread: owned by the node's loop.
public final class DirectSend {
    private final Channel channel;
    private final @Nullable Socket socket;

    /// Null without TLS, and if there is no `socket`.
    private final @Nullable TlsRecordWriter records;

    /// @param channel with its TLS handler, if it gets one
    public DirectSend(Channel channel) {
        this.channel = channel;
        socket =
                channel instanceof AbstractEpollStreamChannel epoll
                                && epoll.fd() instanceof Socket open
                        ? open
                        : null;
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        records = socket == null || tls == null ? null : new TlsRecordWriter(tls);
    }

    /// {@return the socket, unless it cannot be used or earlier bytes are waiting} Bytes that wait for
    /// encryption count too.
    private @Nullable Socket ready() {
        if (socket == null || !channel.isActive()) {
            return null;
        }
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending == null || pending.totalPendingWriteBytes() > 0 ? null : socket;
    }

    /// {@return whether [#trySend(long, int)] is possible}
    public boolean takesPieces() {
        return records == null && ready() != null;
    }

    /// Sends what the socket takes at once of several pieces of memory.
    ///
    /// @param pieces address of an array of `struct iovec`
    /// @return how many bytes were sent
    public long trySend(long pieces, int count) {
        Socket open = ready();
        try {
            return open == null || records != null ? 0 : open.writevAddresses(pieces, count);
        } catch (IOException broken) {
            return 0;
        }
    }

    /// Sends what the socket takes at once.
    ///
    /// @return whether all of `bytes` was sent; otherwise the caller writes the rest, even if it is empty, and flushes
    public boolean trySend(ByteBuf bytes) {
        Socket open = ready();
        if (open == null) {
            return false;
        }
        if (records == null) {
            return send(open, bytes);
        }
        if (!records.takes(bytes)) {
            return false;
        }
        ByteBuf encrypted = records.encrypt(bytes);
        if (encrypted.isReadable() && !send(open, encrypted)) {
            records.queue(encrypted);
            return false;
        }
        return !bytes.isReadable();
    }

    private static boolean send(Socket open, ByteBuf bytes) {
        int from = bytes.readerIndex();
        try {
            bytes.readerIndex(
                    from + open.sendAddress(bytes.memoryAddress(), from, bytes.writerIndex()));
        } catch (IOException broken) {
            // The channel's own write fails too, and closes the connection.
            return false;
        }
        return !bytes.isReadable();
    }
}
