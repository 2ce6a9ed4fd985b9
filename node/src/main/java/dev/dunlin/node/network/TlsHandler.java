// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.node.loop.BufferMemory;
import io.netty.buffer.ByteBuf;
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

/// Handles TLS for one connection. To the handlers after it, the connection looks like a plain one:
/// bytes come in direct buffers, a failure is an [IOException], and closing frees at once what was
/// not sent.
///
/// Thread: the connection's loop.
public final class TlsHandler extends SslHandler {
    private static final long HANDSHAKE_MS_MAX = 10_000;

    private final RareWarning failures;
    private boolean reported;

    /// How much the peer has sent for a handshake that is not complete.
    private long handshakeBytes;

    private TlsHandler(SSLEngine engine, RareWarning failures) {
        super(engine);
        this.failures = failures;
        setHandshakeTimeoutMillis(HANDSHAKE_MS_MAX);
    }

    static TlsHandler addTo(Channel channel, SSLEngine engine, RareWarning failures) {
        var handler = new TlsHandler(engine, failures);
        channel.pipeline().addLast(handler, handler.new Decrypted());
        return handler;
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
        }
        super.channelRead(context, message);
    }

    /// An incomplete record would keep the whole receive buffer, so it is replaced by a copy.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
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
            context.fireUserEventTriggered(
                    peerHasEnded ? ChannelInputShutdownEvent.INSTANCE : event);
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
