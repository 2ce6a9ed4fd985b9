// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.TlsRecordReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Handles TLS for one connection. To the handlers after it, the connection looks like a plain one:
/// bytes come in direct buffers, a failure is an [IOException], and closing frees at once what was
/// not sent.
///
/// Thread: the connection's loop.
public final class TlsHandler extends SslHandler implements TlsRecordReader.Handler {
    /// A handshake with more unprocessed bytes does not wait in the queue.
    private static final int QUEUED_BYTES_MAX = 32 * 1024;

    private final RareWarning failures;
    private boolean reported;
    private boolean timedOut;

    /// How much the peer has sent for a handshake that is not complete.
    private long handshakeBytes;

    /// Null after the handshake, and for a handshake that never waits.
    private HandshakeQueue.@Nullable Entry entry;

    /// Whether received bytes are only collected, until the queue runs the next step.
    private boolean collecting;

    /// Whether the last record had plaintext.
    private boolean decrypted;

    /// Whether the next handlers know that the peer sends nothing more. They are told once, although FIN follows close_notify.
    private boolean inputEnded;

    private TlsHandler(SSLEngine engine, RareWarning failures, long handshakeMsMax) {
        super(engine);
        this.failures = failures;
        setHandshakeTimeoutMillis(handshakeMsMax);
    }

    /// Adds TLS whose handshake never waits for others.
    static void addTo(Channel channel, SSLEngine engine, RareWarning failures) {
        var handler = new TlsHandler(engine, failures, HandshakeRules.PERIOD_MS);
        channel.pipeline().addLast(handler, handler.new Decrypted());
    }

    /// Adds TLS whose handshake gets its turns and its time limit from `queue`. A client that sends close_notify
    /// still gets its replies.
    static TlsHandler addTo(
            Channel channel, SSLEngine engine, RareWarning failures, HandshakeQueue queue) {
        BoringSsl.allowHalfClose(engine);
        var handler = new TlsHandler(engine, failures, 0);
        channel.pipeline().addLast(handler, handler.new Decrypted());
        handler.join(queue, channel.pipeline().context(handler));
        return handler;
    }

    private void join(HandshakeQueue queue, ChannelHandlerContext context) {
        HandshakeQueue.Entry added =
                queue.add(() -> processCollected(context), () -> timeOut(context));
        entry = added;
        handshakeFuture()
                .addListener(_ -> {
                    added.remove();
                    entry = null;
                });
    }

    private void processCollected(ChannelHandlerContext context) {
        collecting = false;
        if (!context.channel().isActive()) {
            return;
        }
        try {
            super.channelRead(context, Unpooled.EMPTY_BUFFER);
            completeRead(context);
        } catch (Exception | Error e) {
            context.fireExceptionCaught(e);
        }
    }

    private void timeOut(ChannelHandlerContext context) {
        timedOut = true;
        failures.about(context.channel().remoteAddress(), "handshake timed out");
        context.close();
    }

    /// {@return whether the handshake was refused or took too long} A peer that only disconnects does not count.
    public boolean hasFailed() {
        return timedOut || handshakeFuture().cause() instanceof SSLException;
    }

    @Override
    public boolean isBetweenRecords() {
        return isEstablished() && !inputEnded && !internalBuffer().isReadable();
    }

    @Override
    public boolean hasCloseNotify() {
        return isEstablished() && BoringSsl.hasCloseNotify(engine());
    }

    public boolean isEstablished() {
        return handshakeFuture().isSuccess();
    }

    /// {@return the memory that an incomplete handshake and an incomplete record take}
    public long heldBytes() {
        return isEstablished()
                ? internalBuffer().capacity()
                : Math.max(handshakeBytes, internalBuffer().capacity());
    }

    /// {@return the names in the peer's certificate; empty if it presented none, or none is wanted}
    ///
    /// @param field a value of `tls-auth-clients-user`
    public List<String> peerNames(String field) {
        if (field.equals("off")) {
            return List.of();
        }
        try {
            return CertificateNames.of(
                    (X509Certificate) engine().getSession().getPeerCertificates()[0], field);
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (!isEstablished()) {
            handshakeBytes += ((ByteBuf) message).readableBytes();
            collecting = entry != null;
        }
        super.channelRead(context, message);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws SSLException {
        if (inputEnded) {
            in.skipBytes(in.readableBytes());
        } else if (!collecting) {
            decrypted = false;
            super.decode(context, in, out);
            if (!decrypted && hasCloseNotify()) {
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (collecting && entry != null) {
            if (internalBuffer().readableBytes() > QUEUED_BYTES_MAX) {
                entry.run();
            } else {
                entry.submit();
            }
            if (!collecting) {
                // The step has completed the read.
                return;
            }
        }
        completeRead(context);
    }

    /// A peer may send its last handshake message and requests, and close at once. One that closes before the node has
    /// answered cannot complete the handshake, so it costs nothing more.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent
                && collecting
                && entry != null
                && entry.hasBegun()) {
            entry.run();
        }
        super.userEventTriggered(context, event);
    }

    /// An incomplete record would keep the whole receive buffer, so it is replaced by a copy.
    private void completeRead(ChannelHandlerContext context) throws Exception {
        ByteBuf incomplete = internalBuffer();
        if (incomplete.isReadable() && context.channel().isActive() && !engine().isInboundDone()) {
            super.channelRead(
                    context,
                    BufferMemory.required(incomplete.readableBytes()).writeBytes(incomplete));
        }
        super.channelReadComplete(context);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
        if (unsent == null || unsent.isEmpty()) {
            super.close(context, promise);
        } else {
            // A close_notify alert would wait behind the data that the peer does not read.
            context.close(promise);
        }
    }

    private final class Decrypted extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            decrypted = true;
            ByteBuf bytes = (ByteBuf) message;
            if (bytes.hasMemoryAddress()) {
                context.fireChannelRead(bytes);
                return;
            }
            // The JDK's engine decrypts into the heap.
            try {
                context.fireChannelRead(
                        context.alloc().directBuffer(bytes.readableBytes()).writeBytes(bytes));
            } finally {
                bytes.release();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent ended
                    && ended.cause() instanceof SSLException cause) {
                report(context, cause);
            }
            boolean peerHasEnded =
                    event instanceof SslCloseCompletionEvent closed && closed.isSuccess();
            if (!peerHasEnded && !(event instanceof ChannelInputShutdownEvent)) {
                context.fireUserEventTriggered(event);
            } else if (!inputEnded) {
                inputEnded = true;
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            if (thrown instanceof DecoderException
                    && thrown.getCause() instanceof SSLException cause) {
                report(context, cause);
                context.fireExceptionCaught(new SSLException(reason(cause)));
            } else {
                context.fireExceptionCaught(thrown);
            }
        }

        private void report(ChannelHandlerContext context, SSLException cause) {
            if (!reported) {
                reported = true;
                failures.about(context.channel().remoteAddress(), reason(cause));
            }
        }

        private static String reason(SSLException failure) {
            if (failure instanceof NotSslRecordException) {
                // Its message may quote what was received, such as a password.
                return "the peer does not speak TLS";
            }
            Throwable cause = failure.getCause();
            return String.valueOf(cause == null ? failure.getMessage() : cause.getMessage());
        }
    }
}
