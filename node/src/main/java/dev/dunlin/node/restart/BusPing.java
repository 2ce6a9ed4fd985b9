// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.restart;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.wire.BusCodec;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.Decoded;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;

/// Sends one PING on a new bus link, and reads who answers.
///
/// The sender's id is that of no member. Dunlin, Redis and Valkey answer such a PING, and keep nothing of it. With this
/// node's id, the peer would take the link in place of the live one.
///
/// Thread: the node's loop.
final class BusPing extends ByteToMessageDecoder {
    private static final Ping PING =
            new Ping(
                    new BusHeader(
                            new NodeId("0123456789".repeat(4)),
                            0,
                            0,
                            0,
                            SlotSet.EMPTY,
                            null,
                            "",
                            1,
                            0,
                            1,
                            NodeFlags.of(NodeFlags.MYSELF | NodeFlags.PRIMARY),
                            false,
                            MessageFlags.NONE),
                    Gossip.EMPTY);

    private final NodeId expected;
    private final Runnable onAnswer;
    private final Consumer<String> onFailure;

    BusPing(NodeId expected, Runnable onAnswer, Consumer<String> onFailure) {
        this.expected = expected;
        this.onAnswer = onAnswer;
        this.onFailure = onFailure;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ByteBuf frame = context.alloc().buffer();
        BusCodec.encode(PING, frame);
        context.writeAndFlush(frame);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
        switch (BusCodec.nextFrame(in)) {
            case BusCodec.Frame.Incomplete() -> {}
            case BusCodec.Frame.Announced(int bytes) when bytes <= BusCodec.MESSAGE_BYTES_MAX -> {
                if (in.readableBytes() >= bytes) {
                    answered(BusCodec.decode(in.readSlice(bytes)));
                }
            }
            default ->
                    onFailure.accept(
                            "the answer is not in the bus protocol; compare tls-cluster of the nodes");
        }
    }

    private void answered(Decoded answer) {
        if (answer instanceof Decoded.Received(Pong pong, _)
                && pong.header().sender().equals(expected)) {
            onAnswer.run();
        } else {
            onFailure.accept("another node is at its address");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        onFailure.accept(String.valueOf(cause.getMessage()));
    }
}
