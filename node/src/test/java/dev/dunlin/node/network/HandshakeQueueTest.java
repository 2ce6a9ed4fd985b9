// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.testkit.Await;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private final EventLoopGroup group = Transport.NIO.singleThread("handshakes");
    private final NodeLoop loop = new NodeLoop(group.next());
    private final HandshakeQueue queue = new HandshakeQueue(loop, () -> this.nowNs);
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final List<Long> turns = new CopyOnWriteArrayList<>();
    private long nowNs;

    @AfterEach
    void endLoop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void givenManyHandshakes_whenTheyArriveInOneTurn_thenTheSocketsAreServedBetweenThem() {
        loop.submit(() -> List.of("a", "b", "c", "d").forEach(this::submit));

        awaitSteps("a", "b", "c", "d");
        assertThat(turns).doesNotHaveDuplicates();
    }

    @Test
    void givenAQueue_whenOnePeerAnswersAndOneLeaves_thenTheFirstOvertakesAndTheOtherIsSkipped() {
        loop.submit(() -> {
            var first = submit("a");
            submit("b").remove();
            submit("c").submit();
            submit("d");
            first.submit();
        });

        awaitSteps("a", "a", "c", "d");
    }

    @Test
    void givenALongTask_whenItServesTheSockets_thenHandshakesGoOn() {
        loop.submit(() -> {
            submit("a");
            submit("b");
            steps.add("serving");
            loop.serveSockets();
            steps.add("end");
        });

        awaitSteps("a", "serving", "b", "end");
    }

    /// Each step takes more than the time of a turn.
    private HandshakeQueue.Entry submit(String name) {
        Runnable step =
                () -> {
                    nowNs += TimeUnit.MILLISECONDS.toNanos(20);
                    turns.add(loop.turns());
                    steps.add(name);
                };
        HandshakeQueue.Entry entry = queue.add(step, () -> {});
        entry.submit();
        return entry;
    }

    private void awaitSteps(String... expected) {
        Await.until("all steps have run", () -> steps.size() >= expected.length);
        assertThat(steps).containsExactly(expected);
    }
}
