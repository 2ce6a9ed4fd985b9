// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.util.Objects.requireNonNull;

import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.ReplicaStreamParser;
import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.node.cluster.PeerCall;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.resp.ReplyLines;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// One of the two connections to a Redis from which this node imports slots: first a handshake, then a stream of commands.
///
/// What the listener cannot take yet stays unread, so the source has to buffer it.
///
/// Thread: the node's loop.
final class RedisSourceChannel extends ChannelInboundHandlerAdapter
        implements ReplicaStreamParser.Handler {
    private static final int HANDSHAKE_LINES_MAX = 64;

    /// Nothing comes after [RedisSourceChannel#close].
    interface Listener {
        /// @param lines those of all replies to the handshake
        void established(RedisSourceChannel channel, List<String> lines);

        /// Commands have arrived, and wait for [RedisSourceChannel#deliver].
        void readable();

        void command(ReplicatedCommand command);

        void failed(String reason);
    }

    private final NodeLoop loop;
    private final Listener listener;
    private final Queue<List<List<String>>> requests;
    private final ReplyLines splitter = new ReplyLines(TargetLink.LINE_BYTES_MAX);
    private final List<String> lines = new ArrayList<>();
    private final Queue<ByteBuf> unread = new ArrayDeque<>();
    private final ReplicaStreamParser parser =
            new ReplicaStreamParser(0, ReplicaStreamParser.HELD_BYTES_MAX, this);
    private @Nullable Channel channel;
    private boolean established;
    private boolean ended;
    private boolean closed;

    /// @param handshake requests, each of one or more commands. Only the last command of each is answered with a status line
    RedisSourceChannel(NodeLoop loop, List<List<List<String>>> handshake, Listener listener) {
        this.loop = loop;
        this.requests = new ArrayDeque<>(handshake);
        this.listener = listener;
    }

    void connect(ChannelFactory<Channel> sockets, NodeAddress address) {
        ChannelFuture connecting =
                PeerCall.connect(
                        loop,
                        sockets,
                        address.ip(),
                        address.port(),
                        TargetLink.CONNECT_TIMEOUT_MS,
                        this);
        channel = connecting.channel();
        connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                fail("Unable to connect to source node: " + connected.cause().getMessage());
            }
        });
    }

    void send(List<String> command) {
        requireNonNull(channel)
                .writeAndFlush(KeyBatch.request(command))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /// {@return how many bytes of the stream have been delivered}
    long offset() {
        return parser.appliedOffset();
    }

    /// {@return whether the connection is closed, and all that came on it has been delivered}
    boolean hasEnded() {
        return ended && unread.isEmpty();
    }

    /// Passes the commands that have arrived to the listener, and reads on.
    void deliver() {
        for (ByteBuf next = unread.poll(); next != null; next = unread.poll()) {
            try {
                parser.feed(next);
            } catch (ProtocolViolation e) {
                fail("The source node has sent an invalid stream: " + e.getMessage());
            } finally {
                next.release();
            }
        }
        if (established && !closed) {
            requireNonNull(channel).config().setAutoRead(true);
        }
    }

    void close() {
        closed = true;
        unread.forEach(ByteBuf::release);
        unread.clear();
        // The parser may be running.
        loop.submit(parser::close);
        if (channel != null) {
            channel.close();
        }
    }

    private void fail(String reason) {
        if (!closed) {
            listener.failed(reason);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
        requests.remove().forEach(this::send);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf received = (ByteBuf) message;
        try {
            loop.turn();
            readHandshake(received);
            if (established && !closed && received.isReadable()) {
                unread.add(received.retain());
                listener.readable();
                if (!unread.isEmpty()) {
                    context.channel().config().setAutoRead(false);
                }
            }
        } finally {
            received.release();
        }
    }

    private void readHandshake(ByteBuf received) {
        while (!established && !closed && received.isReadable()) {
            String line = splitter.next(received);
            if (splitter.isTooLong() || lines.size() > HANDSHAKE_LINES_MAX) {
                fail("The source node has sent an invalid reply");
                return;
            }
            if (line != null && !line.isEmpty()) {
                onLine(line);
            }
        }
    }

    private void onLine(String line) {
        lines.add(line);
        // An operator may have renamed CONFIG. The other errors of this kind would quote the
        // secret.
        boolean unknown = line.startsWith("-ERR unknown command");
        if (unknown && line.startsWith("-ERR unknown command 'CONFIG'")) {
            return;
        }
        if (line.startsWith("-")) {
            fail(
                    "Received error during handshake to source: "
                            + (unknown ? "unknown command" : line));
        } else if (line.startsWith("+") && requests.isEmpty()) {
            established = true;
            listener.established(this, lines);
        } else if (line.startsWith("+")) {
            requests.remove().forEach(this::send);
        }
    }

    @Override
    public void onCommand(ReplicatedCommand command) {
        if (!closed) {
            listener.command(command);
        }
    }

    @Override
    public void onApplied(ByteBuf buffer, int index, int length) {}

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        ended = true;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!loop.endsNode(cause)) {
            context.close();
        }
    }
}
