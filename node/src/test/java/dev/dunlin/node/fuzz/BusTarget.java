// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.testkit.Frames;
import dev.dunlin.clusterbus.testkit.RandomMessages;
import dev.dunlin.clusterbus.wire.BusCodec;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.Decoded;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.LinkCodec;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Ping;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// An input is a frame of the cluster bus. It is decoded as it is, and with its length repaired.
///
/// The header's bitmap of slots is left out of an input, or most mutations would change only that.
final class BusTarget implements FuzzTarget {
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 12;
    private static final int SLOTS_AT = 80;
    private static final int OMITTED_BYTES = 2040;

    /// A short heartbeat refers to the one before it.
    private final Ping earlier =
            new Ping(
                    new BusHeader(
                            NodeId.random(new Random(1)),
                            5,
                            3,
                            100,
                            SlotSet.of(1),
                            null,
                            "127.0.0.1",
                            7000,
                            0,
                            17_000,
                            NodeFlags.of(NodeFlags.MYSELF | NodeFlags.PRIMARY),
                            true,
                            new MessageFlags(
                                    MessageFlags.EXT_DATA
                                            | MessageFlags.KEEPER
                                            | MessageFlags.SHORT_HEARTBEATS)),
                    Gossip.EMPTY);

    @Override
    public List<byte[]> samples() {
        var random = new Random(1);
        List<byte[]> frames = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            frames.add(Frames.bytes(RandomMessages.message(random)));
        }
        var sender = new LinkCodec();
        sender.heard(earlier);
        for (int i = 0; i < 20; i++) {
            var ping = new Ping(earlier.header(), RandomMessages.ping(random).gossip());
            ByteBuf frame = sender.shorten(ping, UnpooledByteBufAllocator.DEFAULT);
            if (frame != null) {
                frames.add(ByteBufUtil.getBytes(frame));
                frame.release();
            }
        }
        return frames.stream().map(frame -> replaceSlots(frame, OMITTED_BYTES, 0)).toList();
    }

    private static byte[] replaceSlots(byte[] frame, int removedBytes, int addedBytes) {
        // The highest bit of the type marks a frame with a light header.
        if (frame.length < SLOTS_AT || frame[TYPE_AT] < 0) {
            return frame.clone();
        }
        String text = Samples.text(frame);
        return Samples.bytes(
                text.substring(0, SLOTS_AT)
                        + "\0".repeat(addedBytes)
                        + text.substring(SLOTS_AT + removedBytes));
    }

    @Override
    public boolean run(byte[] input) {
        HeapUse.check(input.length, () -> decode(Unpooled.wrappedBuffer(input)));
        ByteBuf frame = Unpooled.wrappedBuffer(replaceSlots(input, 0, OMITTED_BYTES));
        if (frame.isReadable(LENGTH_AT + Integer.BYTES)) {
            frame.setInt(LENGTH_AT, frame.readableBytes());
        }
        HeapUse.check(input.length, () -> decode(frame));
        if (!(decode(frame) instanceof Decoded.Received(BusMessage message, int _))) {
            return false;
        }
        assertThat(BusCodec.decode(Frames.encode(message)))
                .isEqualTo(new Decoded.Received(message, 0));
        return true;
    }

    private Decoded decode(ByteBuf frame) {
        var link = new LinkCodec();
        link.heard(earlier);
        return link.decode(frame);
    }
}
