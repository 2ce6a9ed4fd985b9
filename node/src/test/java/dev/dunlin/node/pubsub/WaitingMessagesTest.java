// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WaitingMessagesTest {
    private final List<ByteBuf> allocated = new ArrayList<>();
    private final Queue<Runnable> afterBatch = new ArrayDeque<>();
    private final StringBuilder expected = new StringBuilder();
    private final StringBuilder received = new StringBuilder();
    private final PubSub pubSub = new PubSub(afterBatch::add, new Allocator(), 64 << 20);

    WaitingMessagesTest() {
        var subscriber = new Subscriber(new Outlet(), HeapAccount.ofNode(), () -> false);
        pubSub.subscribe(subscriber, Kind.CHANNEL, Bytes.of("c"), 0);
    }

    @Test
    void givenShortMessages_whenABatchPublishesMany_thenTheyShareBuffers() {
        for (int i = 0; i < 1000; i++) {
            publish("message " + i);
        }

        assertThat(allocated.size()).isLessThan(10);
        assertDelivered();
    }

    @Test
    void givenMessagesOfAllLengths_whenTheyExceedTheHeapLimit_thenAllArriveInOrder() {
        for (int batch = 0; batch < 2; batch++) {
            for (int i = 0; i < 25_000; i++) {
                publish(i + "x".repeat(i % 600));
            }
            assertDelivered();
        }
    }

    private void publish(String content) {
        expected.append("*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$" + content.length() + "\r\n");
        expected.append(content).append("\r\n");
        int receivers =
                NativeCopy.with(
                        ("c" + content).getBytes(US_ASCII),
                        at -> pubSub.publish(Kind.CHANNEL, at, 1, at + 1, content.length()));
        assertThat(receivers).isOne();
    }

    private void assertDelivered() {
        afterBatch.remove().run();
        assertThat(received.compareTo(expected)).as("what the subscriber got differs").isZero();
        assertThat(allocated).allMatch(buffer -> buffer.refCnt() == 0);
    }

    private final class Allocator extends PooledByteBufAllocator {
        Allocator() {
            super(true);
        }

        @Override
        protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
            ByteBuf buffer = super.newDirectBuffer(bytes, bytesMax);
            allocated.add(buffer);
            return buffer;
        }

        @Override
        public boolean isDirectBufferPooled() {
            // So that the encoder keeps no buffers for reuse.
            return false;
        }
    }

    private final class Outlet implements Subscriber.Outlet {
        private final ReplyWriter writer = new ReplyWriter(new Allocator());

        @Override
        public void send(Consumer<ReplyWriter> messages) {
            writer.begin(false);
            messages.accept(writer);
            writer.finish(buffer -> {
                received.append(buffer.toString(US_ASCII));
                buffer.release();
            });
        }

        @Override
        public void closeForMemory() {
            throw new AssertionError("the subscriber was closed");
        }
    }
}
