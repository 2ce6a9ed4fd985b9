// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.node.loop.Dialer;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sends one command to another member, which may be a redis-server, on a connection of its own.
///
/// It logs in and asks for the node's id first, because another node may have the address by now.
///
/// Thread: the node's loop.
public final class PeerCall extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int LINE_BYTES_MAX = 4096;
    private static final Pattern BULK = Pattern.compile("\\$\\d{1,9}");
    private static final List<String> MY_ID = List.of("CLUSTER", "MYID");

    private final NodeId id;
    private final int timeoutMs;
    private final Consumer<String> onReply;
    private final Consumer<String> onFailure;

    /// The first is under way. All text has one character for each byte.
    private final ArrayDeque<List<String>> commands = new ArrayDeque<>();

    private final StringBuilder received = new StringBuilder();
    private boolean done;

    /// One of the two consumers is called, once.
    ///
    /// @param credentials the arguments of AUTH; empty when none are needed
    /// @param timeoutMs limits the time to connect, and then again the time until the last answer
    /// @param onFailure gets the reason; an error reply keeps its `-`
    public PeerCall(
            NodeId id,
            List<String> credentials,
            List<String> command,
            int timeoutMs,
            Consumer<String> onReply,
            Consumer<String> onFailure) {
        this.id = id;
        this.timeoutMs = timeoutMs;
        this.onReply = onReply;
        this.onFailure = onFailure;
        if (!credentials.isEmpty()) {
            commands.add(
                    Stream.concat(Stream.of("AUTH"), credentials.stream())
                            .map(word -> new String(word.getBytes(UTF_8), ISO_8859_1))
                            .toList());
        }
        commands.add(MY_ID);
        commands.add(command);
    }

    public void send(NodeLoop loop, ChannelFactory<Channel> sockets, String ip, int port) {
        connect(loop, sockets, ip, port, timeoutMs, this)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        finish(onFailure, "no connection: " + connected.cause().getMessage());
                    }
                });
    }

    /// Opens a connection to another node. Migrations use it for the links that they keep.
    public static ChannelFuture connect(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            String host,
            int port,
            int timeoutMs,
            ChannelHandler handler) {
        var bootstrap =
                new Bootstrap()
                        .group(loop.eventLoop())
                        .channelFactory(sockets)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel opened) {
                                        opened.pipeline().addLast(handler);
                                    }
                                });
        return Dialer.connect(bootstrap, host, port);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var timeout =
                context.executor()
                        .schedule(
                                () -> {
                                    finish(onFailure, "no answer");
                                    context.close();
                                },
                                timeoutMs,
                                TimeUnit.MILLISECONDS);
        context.channel().closeFuture().addListener(_ -> timeout.cancel(false));
        sendFirst(context);
    }

    private void sendFirst(ChannelHandlerContext context) {
        List<String> words = commands.element();
        var text = new StringBuilder().append('*').append(words.size()).append("\r\n");
        for (String word : words) {
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        context.writeAndFlush(Unpooled.copiedBuffer(text, ISO_8859_1));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        if (!done) {
            received.append(bytes.toString(ISO_8859_1));
            parse(context);
        }
        if (done) {
            context.close();
        }
    }

    private void parse(ChannelHandlerContext context) {
        int end = received.indexOf("\r\n");
        if (end > LINE_BYTES_MAX
                || received.length()
                        > LINE_BYTES_MAX + (end < 0 ? 0 : StoredConfiguration.BYTES_MAX)) {
            finish(onFailure, "the answer is too long");
        } else if (end >= 0) {
            String line = received.substring(0, end);
            if (BULK.matcher(line).matches()) {
                int valueEnd = end + 2 + Integer.parseInt(line.substring(1));
                if (received.length() >= valueEnd + 2) {
                    answered(context, received.substring(end + 2, valueEnd));
                }
            } else if (line.startsWith("+") || NodeLogin.isNotNeeded(line)) {
                answered(context, line.substring(1));
            } else {
                finish(onFailure, line);
            }
        }
    }

    private void answered(ChannelHandlerContext context, String reply) {
        received.setLength(0);
        if (commands.remove().equals(MY_ID) && !reply.equals(id.value())) {
            finish(onFailure, "another node is at its address: %.40s".formatted(reply));
        } else if (commands.isEmpty()) {
            finish(onReply, reply);
        } else {
            sendFirst(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish(onFailure, "connection closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        finish(onFailure, String.valueOf(cause.getMessage()));
        context.close();
    }

    private void finish(Consumer<String> result, String text) {
        if (!done) {
            done = true;
            result.accept(text);
        }
    }
}
