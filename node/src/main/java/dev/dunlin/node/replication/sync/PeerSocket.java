// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.DirectSend;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The writing side of a replication connection. A failed write closes the connection, which the reading side then notices.
///
/// Thread: the node's loop.
public final class PeerSocket {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSocket.class);

    private final Channel channel;
    private @Nullable DirectSend direct;

    public PeerSocket(Channel channel) {
        this.channel = channel;
    }

    /// {@return the peer's address, or null when the connection is closed}
    public @Nullable InetSocketAddress peer() {
        return (InetSocketAddress) channel.remoteAddress();
    }

    /// {@return our own address, or null when the connection is closed}
    public @Nullable InetSocketAddress source() {
        return (InetSocketAddress) channel.localAddress();
    }

    public boolean writable() {
        return channel.isWritable();
    }

    /// Sends `bytes` at once if that is possible, and queues them otherwise. Takes ownership of them.
    ///
    /// @return whether [#flush] must follow
    public boolean write(ByteBuf bytes) {
        if (direct == null) {
            direct = new DirectSend(channel);
        }
        if (direct.trySend(bytes)) {
            bytes.release();
            return false;
        }
        channel.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        return true;
    }

    public void flush() {
        channel.flush();
    }

    public void send(ByteBuf bytes) {
        channel.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /// Sends a text, one byte per character.
    public void send(String text) {
        send(Unpooled.wrappedBuffer(text.getBytes(ISO_8859_1)));
    }

    /// Sends a command as a RESP array.
    public void sendCommand(List<String> words) {
        StringBuilder text = new StringBuilder().append('*').append(words.size()).append("\r\n");
        for (String word : words) {
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        // A lossless replica acknowledges in each turn, so this uses the direct way too.
        ByteBuf bytes = BufferMemory.required(text.length());
        if (write(bytes.writeBytes(text.toString().getBytes(ISO_8859_1)))) {
            flush();
        }
    }

    private static void closed(Future<?> closing) {
        if (!closing.isSuccess()) {
            LOG.warn("replication connection not closed cleanly", closing.cause());
        }
    }

    public void autoRead(boolean on) {
        channel.config().setAutoRead(on);
    }

    /// Closes after everything queued has been sent.
    public void closeAfterWrites() {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /// Closes at once; what is queued is dropped.
    public void close() {
        channel.close().addListener(PeerSocket::closed);
    }
}
