// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.health;

import dev.dunlin.node.loop.Listeners;
import dev.dunlin.node.loop.Transport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small HTTP server for health checks and metrics: one page per path, one request per connection.
///
/// It has its own thread, so it answers even when the node's loop is stuck. Its connections do not count as clients of the node.
///
/// The JDK's server, which the other programs use, cannot replace it. At its limit of connections, it refuses new ones instead of closing
/// the oldest, so idle connections could fail a probe and have a healthy node restarted. Its limits also belong to the whole process, which
/// may be an application's test.
///
/// Thread: opened and closed by the node's owner; pages are called on the server's own thread.
public final class HttpPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    /// When another connection arrives, the oldest is closed, so that clients that hold connections
    /// open cannot lock others out.
    private static final int CONNECTIONS_MAX = 64;

    /// How long a connection may last, from its start to the end of the answer.
    private static final long CONNECTION_MS_MAX = 5000;

    private static final int LINE_BYTES_MAX = 1024;
    private static final int HEADER_BYTES_MAX = 8192;

    /// What is served under one path.
    @FunctionalInterface
    public interface Page {
        /// {@return the answer, now or later} Called on the server's thread, which it must not block.
        ///
        /// @param thread the server's thread
        CompletableFuture<Answer> get(Executor thread);

        /// {@return a page that answers at once}
        static Page of(Supplier<Answer> answer) {
            return _ -> CompletableFuture.completedFuture(answer.get());
        }
    }

    /// What a page says.
    public record Answer(HttpResponseStatus status, String contentType, byte[] body) {
        Answer(HttpResponseStatus status, String line) {
            this(
                    status,
                    "text/plain; charset=utf-8",
                    (line + "\n").getBytes(StandardCharsets.UTF_8));
        }

        static Answer ok(String text) {
            return new Answer(HttpResponseStatus.OK, text);
        }

        static Answer unavailable(String reason) {
            return new Answer(HttpResponseStatus.SERVICE_UNAVAILABLE, reason);
        }

        /// {@return the same status, with a text that says nothing about the node}
        public Answer withoutReason() {
            return new Answer(status, status.reasonPhrase());
        }

        public boolean isOk() {
            return status.equals(HttpResponseStatus.OK);
        }
    }

    /// A port and its pages, by path.
    public record Site(int port, Map<String, Page> pages) {}

    private final EventLoopGroup group;
    private final List<Listeners> listeners = new ArrayList<>();
    private final AtomicBoolean failed = new AtomicBoolean();

    private HttpPort(EventLoopGroup group) {
        this.group = group;
    }

    private void listen(Transport transport, List<String> addresses, Site site) throws IOException {
        // Each port has its own limit, so that callers from outside cannot displace the probes.
        var connections = new ArrayDeque<Channel>();
        var bootstrap =
                new ServerBootstrap()
                        .group(group, group)
                        .channel(transport.serverChannel())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel, connections, site);
                                    }
                                });
        listeners.add(Listeners.open(bootstrap, addresses, site.port()));
    }

    /// @param addresses in the form of the `bind` directive
    /// @param sites at least one
    /// @throws IOException naming the address that could not be bound
    public static HttpPort open(Transport transport, List<String> addresses, List<Site> sites)
            throws IOException {
        var server = new HttpPort(transport.singleThread("http-" + sites.getFirst().port()));
        boolean opened = false;
        try {
            for (Site site : sites) {
                server.listen(transport, addresses, site);
            }
            opened = true;
            return server;
        } finally {
            if (!opened) {
                server.close();
            }
        }
    }

    private void accept(Channel channel, ArrayDeque<Channel> connections, Site site) {
        if (connections.size() >= CONNECTIONS_MAX) {
            connections.remove().close();
        }
        connections.add(channel);
        var tooLong =
                channel.eventLoop()
                        .schedule(() -> channel.close(), CONNECTION_MS_MAX, TimeUnit.MILLISECONDS);
        channel.closeFuture()
                .addListener(closed -> {
                    tooLong.cancel(false);
                    connections.remove(channel);
                });
        var config =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(LINE_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        channel.pipeline().addLast(new HttpServerCodec(config), new Connection(site));
    }

    private static Page page(Site site, HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return refusal(HttpResponseStatus.BAD_REQUEST, "not a request");
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return refusal(HttpResponseStatus.METHOD_NOT_ALLOWED, "only GET and HEAD");
        }
        String uri = request.uri();
        int query = uri.indexOf('?');
        Page page = site.pages().get(query < 0 ? uri : uri.substring(0, query));
        return page == null ? refusal(HttpResponseStatus.NOT_FOUND, "no such page") : page;
    }

    private static Page refusal(HttpResponseStatus status, String reason) {
        return Page.of(() -> new Answer(status, reason));
    }

    private Answer failure(Throwable cause) {
        if (!failed.getAndSet(true)) {
            LOG.error("HTTP request failed; further failures are not logged", cause);
        }
        return new Answer(HttpResponseStatus.INTERNAL_SERVER_ERROR, "see the log of the node");
    }

    /// Answers the first request and ignores anything after it.
    private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
        private final Site site;
        private boolean answered;

        Connection(Site site) {
            this.site = site;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject received) {
            if (answered || !(received instanceof HttpRequest request)) {
                return;
            }
            answered = true;
            boolean headOnly = request.method().equals(HttpMethod.HEAD);
            page(site, request)
                    .get(context.executor())
                    .exceptionally(HttpPort.this::failure)
                    .thenAccept(answer -> send(context, answer, headOnly));
        }

        private static void send(ChannelHandlerContext context, Answer answer, boolean headOnly) {
            var response =
                    new DefaultFullHttpResponse(
                            HttpVersion.HTTP_1_1,
                            answer.status,
                            headOnly ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType)
                    .set(HttpHeaderNames.CONTENT_LENGTH, answer.body.length)
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("http connection broken", cause);
            context.close();
        }
    }

    @Override
    public void close() {
        listeners.forEach(Listeners::close);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
