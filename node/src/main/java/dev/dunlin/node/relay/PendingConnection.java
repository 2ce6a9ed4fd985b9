// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection of the primary port that is neither served nor relayed yet. It keeps the first bytes, and passes them on to the handlers
/// that take its place.
///
/// Thread: owned by the node's loop.
final class PendingConnection extends ChannelInboundHandlerAdapter {
    /// Beyond this, nothing more is read from the socket.
    private static final int KEPT_BYTES_MAX = 4096;

    final Channel channel;
    final InetSocketAddress peer;
    final boolean encrypted;
    final long acceptedMs;

    /// The attempt to reach the primary, if this node relays the connection.
    @Nullable RelayDialer dialer;

    /// The handshake after the challenge was sent, if the peer is a relay.
    @Nullable RelayHandshake handshake;

    private final ByteBuf received;
    private final Consumer<PendingConnection> onRead;
    private final Consumer<PendingConnection> onClosed;
    private boolean inputEnded;

    PendingConnection(
            Channel channel,
            boolean encrypted,
            long steadyMs,
            Consumer<PendingConnection> onRead,
            Consumer<PendingConnection> onClosed) {
        this.channel = channel;
        this.peer = (InetSocketAddress) channel.remoteAddress();
        this.encrypted = encrypted;
        this.acceptedMs = steadyMs;
        this.onRead = onRead;
        this.onClosed = onClosed;
        this.received = channel.alloc().directBuffer();
    }

    /// {@return the bytes that were received and not consumed}
    ByteBuf received() {
        return received;
    }

    boolean isFromRelay() {
        return handshake != null
                || (received.isReadable()
                        && received.getByte(received.readerIndex()) == RelayHandshake.MARK);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            received.writeBytes(bytes);
        } finally {
            bytes.release();
        }
        if (received.readableBytes() > KEPT_BYTES_MAX) {
            channel.config().setAutoRead(false);
        }
        onRead.accept(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            inputEnded = true;
            // A health check only connects, and a relay that gives up has no client.
            if (!received.isReadable() || (isFromRelay() && handshake == null)) {
                context.close();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        onClosed.accept(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Relay.closeAfter(cause, context);
    }

    void cancelDialer() {
        if (dialer != null) {
            dialer.cancel();
            dialer = null;
        }
    }

    /// Closes the connection.
    void drop() {
        cancelDialer();
        channel.pipeline().remove(this);
        received.release();
        channel.close();
    }

    /// Leaves the connection to the handlers that `install` adds.
    void handOver(Runnable install) {
        cancelDialer();
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.remove(this);
        channel.config().setAutoRead(true);
        install.run();
        if (received.isReadable()) {
            pipeline.fireChannelRead(received).fireChannelReadComplete();
        } else {
            received.release();
        }
        if (inputEnded) {
            pipeline.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }
}
