// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkCodecTest {
    private static final int UNDERSTANDS =
            MessageFlags.EXT_DATA | MessageFlags.KEEPER | MessageFlags.SHORT_HEARTBEATS;

    private final SplittableRandom random = new SplittableRandom(1);
    private final NodeId id = NodeId.random(random);
    private final LinkCodec sender = new LinkCodec();
    private final LinkCodec receiver = new LinkCodec();

    @Test
    void givenRandomMessages_whenTheyPassTheLink_thenEachArrivesAsItWasSent() {
        sender.heard(ping(UNDERSTANDS));
        int slot = 0;
        int shortOnes = 0;
        for (int i = 0; i < 2_000; i++) {
            slot += random.nextInt(10) == 0 ? 1 : 0;
            BusMessage message = anyMessage(header(slot, UNDERSTANDS));
            ByteBuf frame = frame(message);
            shortOnes += frame.readableBytes() < FrameLayout.HEADER_BYTES ? 1 : 0;

            assertThat(receiver.decode(frame)).isEqualTo(new Decoded.Received(message, 0));
        }
        assertThat(shortOnes).isGreaterThan(1_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, MessageFlags.KEEPER, MessageFlags.SHORT_HEARTBEATS})
    void givenAPeerThatDoesNotAskForShortHeartbeats_whenPingsRepeat_thenAllAreFull(int flags) {
        sender.heard(ping(flags));

        for (int i = 0; i < 3; i++) {
            assertThat(frame(ping(UNDERSTANDS)).readableBytes())
                    .isEqualTo(FrameLayout.HEADER_BYTES);
        }
    }

    @Test
    void givenAFullHeartbeatThatWasRejected_whenAShortOneFollows_thenTheLinkIsClosed() {
        sender.heard(ping(UNDERSTANDS));
        receiver.decode(frame(ping(UNDERSTANDS)));
        receiver.decode(
                frame(new Ping(header(7, UNDERSTANDS), Gossip.EMPTY))
                        .setShort(FrameLayout.VERSION_AT, 9));

        Decoded decoded = receiver.decode(frame(new Ping(header(7, UNDERSTANDS), Gossip.EMPTY)));

        assertThat(decoded).isEqualTo(new Decoded.Rejected(DecodeFailure.BAD_SHORT_HEARTBEAT));
        assertThat(DecodeFailure.BAD_SHORT_HEARTBEAT.closesLink()).isTrue();
    }

    private ByteBuf frame(BusMessage message) {
        ByteBuf brief = sender.shorten(message, UnpooledByteBufAllocator.DEFAULT);
        ByteBuf frame = Unpooled.buffer();
        if (brief == null) {
            BusCodec.encode(message, frame);
        } else {
            frame.writeBytes(brief);
            brief.release();
        }
        return frame;
    }

    private Ping ping(int flags) {
        return new Ping(header(0, flags), Gossip.EMPTY);
    }

    private BusMessage anyMessage(BusHeader header) {
        var gossip =
                new Gossip(
                        Stream.generate(() ->
                                        new GossipEntry(
                                                NodeId.random(random),
                                                1,
                                                2,
                                                "10.0.0.2",
                                                7000,
                                                0,
                                                17_000,
                                                NodeFlags.of(NodeFlags.PRIMARY)))
                                .limit(random.nextInt(3))
                                .toList(),
                        random.nextBoolean()
                                ? List.of()
                                : List.of(new HostnameExt("node-" + random.nextInt(2))));
        return switch (random.nextInt(10)) {
            case 0 -> new Meet(header, gossip);
            case 1 -> new Fail(header(9_000, UNDERSTANDS), id);
            case 2, 3, 4, 5 -> new Ping(header, gossip);
            default -> new Pong(header, gossip);
        };
    }

    private BusHeader header(int slot, int flags) {
        return new BusHeader(
                id,
                random.nextInt(100),
                3,
                random.nextLong(Long.MAX_VALUE),
                SlotSet.of(slot),
                null,
                "10.0.0.1",
                7000,
                0,
                17_000,
                NodeFlags.of(NodeFlags.MYSELF | NodeFlags.PRIMARY),
                random.nextBoolean(),
                new MessageFlags(flags));
    }
}
