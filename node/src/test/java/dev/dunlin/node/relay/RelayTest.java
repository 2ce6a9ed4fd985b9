// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.transport.RareWarning;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The end of a relay whose primary has changed, on a clock that the test moves.
class RelayTest {
    /// A socket that takes only as many buffers as its client has asked for.
    private static final class SlowClient extends EmbeddedChannel {
        private int wanted;
        private int taken;

        @Override
        protected void doWrite(ChannelOutboundBuffer waiting) {
            while (!waiting.isEmpty()
                    && (taken < wanted || Unpooled.EMPTY_BUFFER.equals(waiting.current()))) {
                taken += Unpooled.EMPTY_BUFFER.equals(waiting.current()) ? 0 : 1;
                waiting.remove();
            }
        }

        void take() {
            wanted++;
            flush();
        }
    }

    private final SlowClient client = new SlowClient();
    private final EmbeddedChannel primary = new EmbeddedChannel();

    @BeforeEach
    void beginToEnd() {
        client.freezeTime();
        var relay =
                new Relay(
                        client, primary, NodeId.random(new Random(1)), new RareWarning("dropped"));
        relay.start();
        relay.stopRequests();
    }

    @AfterEach
    void close() {
        client.close();
    }

    private void reply() {
        primary.writeInbound(Unpooled.wrappedBuffer(new byte[16 * 1024]));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            client.advanceTimeBy(1, TimeUnit.SECONDS);
            client.runPendingTasks();
        }
    }

    @Test
    void givenALongReply_whenTheClientReadsSlowly_thenItGetsAll() {
        reply();
        reply();
        for (int i = 0; i < 20; i++) {
            pass(9);
            client.take();
            reply();
        }
        primary.close();
        for (int i = 0; i < 2; i++) {
            pass(9);
            client.take();
        }

        assertThat(client.taken).isEqualTo(22);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void givenAReply_whenTheClientStopsReading_thenItIsClosed() {
        reply();

        pass(10);
        assertThat(client.isOpen()).isTrue();
        pass(1);

        assertThat(client.isOpen()).isFalse();
        assertThat(primary.isOpen()).isFalse();
    }

    @Test
    void givenNoReply_whenTheFormerPrimaryIsSilent_thenTheClientIsClosed() {
        pass(5);

        assertThat(client.isOpen()).isFalse();
    }
}
