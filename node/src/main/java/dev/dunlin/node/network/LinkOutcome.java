// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.cluster.LinkRefusal.Reason;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Finds out whether a new bus link is accepted, or why it is refused. It follows the handlers of TLS and of the secret,
/// and leaves the pipeline when it knows. A link that times out, or that this node gives up, has no outcome.
///
/// Thread: the connection's loop.
final class LinkOutcome extends ChannelDuplexHandler {
    private final Consumer<InetSocketAddress> onAccepted;
    private final BiConsumer<InetSocketAddress, Reason> onRefused;

    /// A closed channel may not know it any more.
    private @Nullable InetSocketAddress peer;

    LinkOutcome(
            Consumer<InetSocketAddress> onAccepted,
            BiConsumer<InetSocketAddress, Reason> onRefused) {
        this.onAccepted = onAccepted;
        this.onRefused = onRefused;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        peer = (InetSocketAddress) context.channel().remoteAddress();
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        end(context, onAccepted);
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Reason reason) {
            refused(context, reason);
        } else if (event instanceof SslHandshakeCompletionEvent ended
                && ended.cause() instanceof SSLException cause) {
            failed(context, cause);
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failed(context, cause);
        context.fireExceptionCaught(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        refused(context, Reason.CLOSED);
        context.fireChannelInactive();
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        end(context, _ -> {});
        context.close(promise);
    }

    /// The two TLS engines throw different exceptions, but both name the peer's alert.
    private void failed(ChannelHandlerContext context, Throwable cause) {
        String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        boolean ofCertificate = text.contains("certificate") || text.contains("unknown_ca");
        if (text.contains("timed out")) {
            end(context, _ -> {});
        } else if (!(cause instanceof SSLException)) {
            refused(context, Reason.CLOSED);
        } else if (ofCertificate && text.contains("alert")) {
            refused(context, Reason.OWN_CERTIFICATE);
        } else {
            refused(
                    context,
                    ofCertificate || cause.getCause() instanceof CertificateException
                            ? Reason.PEER_CERTIFICATE
                            : Reason.TLS);
        }
    }

    private void refused(ChannelHandlerContext context, Reason reason) {
        end(context, address -> onRefused.accept(address, reason));
    }

    private void end(ChannelHandlerContext context, Consumer<InetSocketAddress> outcome) {
        if (peer != null && !context.isRemoved()) {
            context.pipeline().remove(this);
            outcome.accept(peer);
        }
    }
}
