// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.node.cluster.PeerCall;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.resp.ReplyLines;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import org.jspecify.annotations.Nullable;

/// The connection to the other Dunlin node of a slot migration. It carries one request at a time, which may consist of many commands.
///
/// Thread: the node's loop.
final class TargetLink extends SimpleChannelInboundHandler<ByteBuf> implements MigrationLink {
    static final int CONNECT_TIMEOUT_MS = 5000;

    /// The longest reply line from the target, in bytes.
    static final int LINE_BYTES_MAX = 64 * 1024;

    /// Hears what happens, at the start of a turn. Nothing comes after [#close].
    interface Listener {
        void connected();

        void notConnected(String reason);

        /// All commands of the request have been carried out.
        ///
        /// @param number the answer to the last one, or 0 when it is not a number
        void answered(long number);

        /// All have been answered, and this was the first error.
        void refused(String error);

        void disconnected();
    }

    private final NodeLoop loop;
    private final Listener listener;
    private final ReplyLines lines = new ReplyLines(LINE_BYTES_MAX);
    private @Nullable Channel channel;
    private @Nullable String error;
    private int repliesLeft;
    private boolean closed;

    private TargetLink(NodeLoop loop, Listener listener) {
        this.loop = loop;
        this.listener = listener;
    }

    static TargetLink open(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            String host,
            int port,
            Listener listener) {
        var link = new TargetLink(loop, listener);
        PeerCall.connect(loop, sockets, host, port, CONNECT_TIMEOUT_MS, link)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        String reason = String.valueOf(connected.cause().getMessage());
                        link.tell(() -> listener.notConnected(reason));
                    }
                });
        return link;
    }

    private void tell(Runnable news) {
        if (!closed) {
            loop.turn();
            news.run();
        }
    }

    /// A request that gets no replies counts as answered when the socket has taken it.
    @Override
    public void send(ByteBuf request, int replies) {
        Channel open = channel;
        if (open == null || closed) {
            request.release();
            return;
        }
        error = null;
        repliesLeft = replies;
        open.writeAndFlush(request)
                .addListener(written -> {
                    if (replies == 0 && written.isSuccess()) {
                        loop.submitNextTurn(() -> tell(() -> listener.answered(0)));
                    }
                });
    }

    @Override
    public void close() {
        closed = true;
        Channel open = channel;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
        if (closed) {
            context.close();
        }
        tell(listener::connected);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf received) {
        for (String line = lines.next(received); line != null; line = lines.next(received)) {
            onLine(line);
        }
        if (lines.isTooLong()) {
            context.close();
        }
    }

    private void onLine(String line) {
        if (line.startsWith("-") && error == null && !NodeLogin.isNotNeeded(line)) {
            error = line;
        }
        // The target may refuse a long command before all of it has come.
        if (--repliesLeft == 0 || (repliesLeft < 0 && error != null)) {
            String refusal = error;
            if (refusal == null) {
                tell(() -> listener.answered(number(line)));
            } else {
                tell(() -> listener.refused(refusal));
            }
        }
    }

    /// {@return the number in a reply, or 0}
    static long number(String line) {
        return line.startsWith(":") ? IntegerText.parseOr(line.substring(1), 0) : 0;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        tell(listener::disconnected);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!loop.endsNode(cause)) {
            context.close();
        }
    }
}
