// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.timeout.IdleStateEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection to the console's port. It has one request at a time.
///
/// Thread: the channel's loop.
final class ConsoleConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    /// After so long without a write, a stream sends an empty line.
    static final int IDLE_SECONDS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleConnection.class);

    /// A connection that sends no request, or reads nothing, is closed after a minute.
    private static final int IDLE_PERIODS_MAX = 12;

    private final RequestRules rules;
    private final JsonGateway gateway;
    private @Nullable GatewayCall<?, ?> call;
    private int idlePeriods;

    ConsoleConnection(RequestRules rules, JsonGateway gateway) {
        this.rules = rules;
        this.gateway = gateway;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        Channel channel = context.channel();
        String path = request.uri().split("\\?", 2)[0];
        idlePeriods = 0;
        if ((call != null && !call.isAnswered()) || !channel.isWritable()) {
            // Pipelined requests would need a queue.
            var _ = context.close();
        } else if (request.decoderResult().isFailure()) {
            Responses.error(
                    channel, HttpResponseStatus.BAD_REQUEST, "INVALID", "not a valid HTTP request");
            var _ = context.close();
        } else if (!rules.allowsHost(request.headers())) {
            Responses.error(
                    channel,
                    HttpResponseStatus.FORBIDDEN,
                    "UNKNOWN_HOST",
                    "the console is not served under this host name; add it to --console-hosts");
        } else if (path.startsWith(JsonGateway.PATH)) {
            callMethod(channel, path, request);
        } else if (request.method().equals(HttpMethod.GET)
                || request.method().equals(HttpMethod.HEAD)) {
            Assets.find(path)
                    .ifPresentOrElse(
                            asset ->
                                    Responses.whole(
                                            channel,
                                            HttpResponseStatus.OK,
                                            asset.type(),
                                            asset.text()),
                            () ->
                                    Responses.error(
                                            channel,
                                            HttpResponseStatus.NOT_FOUND,
                                            "NOT_FOUND",
                                            "no such file"));
        } else {
            Responses.wrongMethod(channel, "GET, HEAD", "files need GET");
        }
    }

    private void callMethod(Channel channel, String path, FullHttpRequest request) {
        channel.attr(Responses.CLIENT_VERSION).set(request.protocolVersion());
        if (!rules.allowsOrigin(request.headers())) {
            Responses.error(
                    channel,
                    HttpResponseStatus.FORBIDDEN,
                    "CROSS_ORIGIN",
                    "requests from another origin are refused");
        } else if (!request.method().equals(HttpMethod.POST)) {
            Responses.wrongMethod(channel, "POST", "calls need POST");
        } else if (!RequestRules.isJson(request.headers())) {
            Responses.error(
                    channel,
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    "INVALID",
                    "calls need Content-Type: application/json");
        } else {
            call = gateway.start(path, request, channel);
            if (call == null) {
                Responses.error(
                        channel, HttpResponseStatus.NOT_FOUND, "NOT_FOUND", "no such method");
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof IdleStateEvent)) {
            context.fireUserEventTriggered(event);
        } else if (call != null && !call.isAnswered() && context.channel().isWritable()) {
            idlePeriods = 0;
            call.onIdle();
        } else if (++idlePeriods >= IDLE_PERIODS_MAX) {
            var _ = context.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (call != null && !call.isAnswered() && context.channel().isWritable()) {
            idlePeriods = 0;
            call.onWritable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (call != null) {
            call.onDisconnected();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
        // Anybody can cause a failed handshake or a reset, so these must not fill the log.
        LOG.debug("console connection closed after an error", error);
        var _ = context.close();
    }
}
