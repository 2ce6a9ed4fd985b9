// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.node.loop.Dialer;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One attempt to connect to the primary for a client. None of the client's bytes is sent before it succeeds, so after a failure the
/// client can wait for the next primary.
///
/// Thread: owned by the node's loop.
final class RelayDialer extends ChannelInboundHandlerAdapter {
    private final RelayHandshake handshake;
    private final InetSocketAddress client;
    private final ByteBuf challenge = Unpooled.buffer(RelayHandshake.CHALLENGE_BYTES);
    private final Consumer<Channel> onReady;
    private final Consumer<String> onFailed;
    private @Nullable Channel channel;
    private boolean ended;

    /// @param onReady gets the connection, on which the client's bytes may follow
    /// @param onFailed gets the reason
    RelayDialer(
            UUID key,
            InetSocketAddress client,
            Consumer<Channel> onReady,
            Consumer<String> onFailed) {
        this.handshake = new RelayHandshake(key);
        this.client = client;
        this.onReady = onReady;
        this.onFailed = onFailed;
    }

    void connect(Bootstrap sockets, String ip, int port, NodeId myself, RandomGenerator random) {
        ChannelFuture connecting = Dialer.connect(sockets.clone().handler(this), ip, port);
        channel = connecting.channel();
        connecting.addListener(_ -> {
            if (connecting.isSuccess()) {
                connecting.channel().writeAndFlush(handshake.hello(myself, random));
            } else {
                fail(String.valueOf(connecting.cause().getMessage()));
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean fits =
                challenge.readableBytes() + bytes.readableBytes() <= RelayHandshake.CHALLENGE_BYTES;
        if (fits) {
            challenge.writeBytes(bytes);
        }
        bytes.release();
        if (!fits || challenge.getByte(0) != RelayHandshake.MARK) {
            fail("the primary has refused the connection");
        } else if (!ended && challenge.readableBytes() == RelayHandshake.CHALLENGE_BYTES) {
            introduce(context);
        }
    }

    private void introduce(ChannelHandlerContext context) {
        ByteBuf introduction = handshake.introduce(challenge, client);
        if (introduction == null) {
            fail("the node at the primary's address does not have the primary's key");
            return;
        }
        ended = true;
        context.writeAndFlush(introduction);
        context.pipeline().remove(this);
        onReady.accept(context.channel());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail("the primary has closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(String.valueOf(cause.getMessage()));
    }

    private void fail(String reason) {
        if (!ended) {
            cancel();
            onFailed.accept(reason);
        }
    }

    /// Gives up, unless the attempt has ended.
    void cancel() {
        if (!ended) {
            ended = true;
            // A socket that could not be created is not registered, and needs no closing.
            if (channel != null && channel.isRegistered()) {
                channel.close();
            }
        }
    }
}
