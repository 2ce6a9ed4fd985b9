// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.DirectReceive;
import dev.dunlin.node.loop.DirectSend;
import dev.dunlin.node.network.TlsHandler;
import dev.dunlin.node.replication.primary.ReplicaSession;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A client's socket as a Netty channel. Usual reads and writes bypass its pipeline (ADR 6).
///
/// Thread: owned by the node's loop.
final class NettySocket implements ClientSocket {
    /// Clients that wait for the memory of smaller buffers are served at the next tick.
    private static final int NOTICED_BYTES_MIN = 16 * 1024;

    private final Channel channel;
    private final @Nullable TlsHandler tls;
    private final SliceRules slices;
    private final Runnable onFreed;
    private final DirectSend direct;

    /// Large unused parts of the buffers that the channel has. A long reply keeps its whole buffer, also if most of it was sent at once.
    private long unusedBytes;

    /// Created for the first shared buffer.
    private @Nullable SharedWrites shared;

    /// @param tls null for a plain connection
    /// @param onFreed called when the socket has taken a long reply
    NettySocket(Channel channel, @Nullable TlsHandler tls, SliceRules slices, Runnable onFreed) {
        this.channel = channel;
        this.tls = tls;
        this.slices = slices;
        this.onFreed = onFreed;
        this.direct = new DirectSend(channel);
    }

    /// Passes the channel's events to `connection` from now on.
    void start(ClientConnection connection) {
        var events = new Events(connection);
        channel.pipeline().addLast(events);
        DirectReceive.start(channel, events);
    }

    @Override
    public void reading(boolean on) {
        channel.config().setAutoRead(on);
    }

    @Override
    public boolean isReading() {
        return channel.config().isAutoRead();
    }

    @Override
    public boolean isInHandshake() {
        return tls != null && !tls.isEstablished();
    }

    @Override
    public long encryptedBytes() {
        return tls == null ? 0 : tls.heldBytes();
    }

    @Override
    public boolean trySend(ByteBuf bytes) {
        if (needsSlices(bytes) || !direct.trySend(bytes)) {
            return false;
        }
        if (bytes.capacity() >= NOTICED_BYTES_MIN) {
            onFreed.run();
        }
        bytes.release();
        return true;
    }

    /// {@return whether the bytes must pass [SlicedWrites], which limits the memory of encrypted copies}
    private boolean needsSlices(ByteBuf bytes) {
        return tls != null
                && (BufferMemory.isShared(bytes)
                        || (shared != null && shared.unencryptedBytes() > 0));
    }

    @Override
    public void write(ByteBuf bytes) {
        if (BufferMemory.isShared(bytes)) {
            if (shared == null) {
                shared = new SharedWrites(channel, tls != null, slices);
            }
            shared.write(bytes);
            return;
        }
        // Behind others, a reply of a few bytes would occupy two kilobytes but count as a few.
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        ByteBuf kept = pending == null || pending.isEmpty() ? bytes : BufferMemory.fitted(bytes);
        int unused = ClientOutput.unusedBytes(kept);
        boolean isLong = kept.capacity() >= NOTICED_BYTES_MIN;
        ChannelFuture sent = channel.write(kept);
        if (isLong) {
            unusedBytes += unused;
            sent.addListener(_ -> {
                unusedBytes -= unused;
                onFreed.run();
            });
        }
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public boolean takesPieces() {
        return direct.takesPieces();
    }

    @Override
    public long sendPieces(long pieces, int count) {
        return direct.trySend(pieces, count);
    }

    @Override
    public long unsentBytes() {
        long[] bytes = {shared == null ? 0 : shared.unencryptedBytes()};
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending != null) {
            try {
                pending.forEachFlushedMessage(message -> {
                    bytes[0] += ((ByteBuf) message).readableBytes();
                    return true;
                });
            } catch (Exception e) {
                throw Invariant.broken("looking at a buffer does not fail", e);
            }
        }
        return bytes[0];
    }

    @Override
    public long pendingBytes() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return (pending == null ? 0 : pending.totalPendingWriteBytes())
                + (shared == null ? 0 : shared.pendingBytes());
    }

    @Override
    public long memoryBytes() {
        long bytes = pendingBytes();
        return bytes == 0
                ? 0
                : Math.max(0, bytes + unusedBytes - (shared == null ? 0 : shared.othersBytes()));
    }

    @Override
    public void stream(ByteBuf bytes, Runnable onSent) {
        channel.writeAndFlush(bytes)
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(written -> {
                    if (written.isSuccess()) {
                        onSent.run();
                    }
                });
    }

    @Override
    public ReplicaSession newReplicaSession() {
        return new ReplicaSession(channel);
    }

    @Override
    public boolean closeWhenSent() {
        return channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(ChannelFutureListener.CLOSE)
                .isDone();
    }

    @Override
    public void close() {
        channel.close();
    }

    private static final class Events extends ChannelInboundHandlerAdapter
            implements DirectReceive.Receiver {
        private final ClientConnection connection;

        Events(ClientConnection connection) {
            this.connection = connection;
        }

        @Override
        public boolean borrowsBytes() {
            // A slow script may have begun while the loop's receive buffer was in use.
            return !connection.isBesideScript();
        }

        @Override
        public int readBytesMax() {
            return connection.reads().bytesMax();
        }

        @Override
        public void onReceived(ByteBuf bytes) {
            connection.onReceived(
                    bytes.memoryAddress() + bytes.readerIndex(), bytes.readableBytes());
        }

        @Override
        public void onReadComplete() {
            connection.onReadComplete();
        }

        @Override
        public boolean closeIfIdle() {
            return connection.closeIfIdle();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            try {
                onReceived(bytes);
            } finally {
                bytes.release();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            connection.onReadComplete();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ChannelInputShutdownEvent.INSTANCE) {
                connection.onInputEnded();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            connection.onClosed();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException) {
                // The connection broke, for example because the client was killed.
                context.close();
            } else {
                connection.failed(cause);
            }
        }
    }
}
