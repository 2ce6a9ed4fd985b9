// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.resp.ReplyLines;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks a replica, which may be a redis-server, to take over: it sends CLUSTER FAILOVER on a connection of its
/// own, as an operator would.
///
/// It asks for the node's id first, because a node of another shard may have the address by now, and that
/// node must not fail over.
///
/// Thread: the node's loop.
public final class FailoverRequest extends SimpleChannelInboundHandler<ByteBuf> {
    /// Limits the time to connect, and then again the time until the last answer.
    static final int TIMEOUT_MS = 1000;

    private static final int LINE_BYTES_MAX = 4096;

    private final String replicaId;
    private final ArrayDeque<List<String>> commands = new ArrayDeque<>();
    private final Consumer<@Nullable String> onAnswer;
    private final ReplyLines lines = new ReplyLines(LINE_BYTES_MAX);
    private boolean bulk;
    private boolean done;

    private FailoverRequest(
            NodeView replica, List<String> credentials, Consumer<@Nullable String> onAnswer) {
        this.replicaId = replica.id().toString();
        this.onAnswer = onAnswer;
        if (!credentials.isEmpty()) {
            List<String> auth = new ArrayList<>(List.of("AUTH"));
            auth.addAll(credentials);
            commands.add(auth);
        }
        commands.add(List.of("CLUSTER", "MYID"));
        commands.add(List.of("CLUSTER", "FAILOVER"));
    }

    /// @param credentials the arguments of AUTH; empty when none are needed
    /// @param onAnswer called once, on the loop, with null when the replica takes over, or else with the reason why it does not
    public static void send(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            NodeView replica,
            List<String> credentials,
            Consumer<@Nullable String> onAnswer) {
        var request = new FailoverRequest(replica, credentials, onAnswer);
        new Bootstrap()
                .group(loop.eventLoop())
                .channelFactory(sockets)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MS)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channel.pipeline().addLast(request);
                            }
                        })
                .connect(replica.address().ip(), replica.address().port())
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        request.finish("no connection: " + connected.cause().getMessage());
                    }
                });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var timeout =
                context.executor()
                        .schedule(
                                () -> {
                                    finish("no answer");
                                    context.close();
                                },
                                TIMEOUT_MS,
                                TimeUnit.MILLISECONDS);
        context.channel().closeFuture().addListener(closed -> timeout.cancel(false));
        sendNext(context);
    }

    private void sendNext(ChannelHandlerContext context) {
        List<String> words = commands.remove();
        var text = new StringBuilder().append('*').append(words.size()).append("\r\n");
        for (String word : words) {
            text.append('$').append(word.getBytes(UTF_8).length).append("\r\n");
            text.append(word).append("\r\n");
        }
        context.writeAndFlush(Unpooled.copiedBuffer(text, UTF_8));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf received) {
        for (String line = lines.next(received);
                line != null && !done;
                line = lines.next(received)) {
            onLine(context, line);
        }
        if (lines.isTooLong()) {
            finish("an endless answer");
        }
        if (done) {
            context.close();
        }
    }

    private void onLine(ChannelHandlerContext context, String text) {
        if (bulk) {
            bulk = false;
            if (!text.equals(replicaId)) {
                finish("another node is at its address: " + text);
                return;
            }
        } else if (text.startsWith("$")) {
            bulk = true;
            return;
        } else if (!text.startsWith("+")) {
            finish(text);
            return;
        }
        if (commands.isEmpty()) {
            finish(null);
        } else {
            sendNext(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish("connection closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        finish(String.valueOf(cause.getMessage()));
        context.close();
    }

    private void finish(@Nullable String refusal) {
        if (!done) {
            done = true;
            onAnswer.accept(refusal);
        }
    }
}
