// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.EndlessTasks;
import dev.dunlin.testkit.Await;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class NodeLoopTest {
    /// As when a file is loaded: as soon as one slice has run, the next one is there.
    @Test
    void givenSlicesThatComeAsFastAsTheyRun_whenTakenByTheNextTurn_thenSocketsAreServedBetweenThem()
            throws Exception {
        int inFlight = 4;
        int slices = 300;
        Map<Long, Integer> slicesOfTurn = new HashMap<>();
        var free = new Semaphore(inFlight);
        var group = Transport.NIO.singleThread("slices");
        try {
            var loop = new NodeLoop(group.next());
            for (int i = 0; i < slices; i++) {
                free.acquire();
                assertThat(
                                loop.offerNextTurn(() -> {
                                    LockSupport.parkNanos(100_000);
                                    slicesOfTurn.merge(loop.turns(), 1, Integer::sum);
                                    free.release();
                                }))
                        .isTrue();
            }
            free.acquire(inFlight);
            loop.callAll(() -> {});
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
        assertThat(slicesOfTurn.values().stream().mapToInt(Integer::intValue).sum())
                .isEqualTo(slices);
        assertThat(slicesOfTurn.values()).allMatch(count -> count <= inFlight);
    }

    @ParameterizedTest
    @MethodSource("dev.dunlin.node.loop.TransportTest#available")
    void givenEndlessTasks_whenEachBeginsATurn_thenTheLoopIsUnservedUntilItPollsAgain(
            Transport transport) {
        var group = transport.singleThread("busy");
        try {
            var loop = new NodeLoop(group.next());
            loop.everyTick(loop::turn);
            Executor inTurn =
                    task ->
                            loop.submit(() -> {
                                loop.turn();
                                task.run();
                            });
            try (var _ = new EndlessTasks(inTurn)) {
                Await.until(
                        "it turns without a poll", () -> loop.unservedMs() - loop.idleMs() > 400);
            }
            Await.until("it polls again", () -> loop.unservedMs() < 400);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void givenTasksThatDoNotWakeTheLoop_whenAnotherDoes_thenAllRunInOrder() {
        List<Integer> ran = new ArrayList<>();
        var group = Transport.NIO.singleThread("lazy");
        try {
            var loop = new NodeLoop(group.next());
            loop.submitWithoutWakeUp(() -> ran.add(1));
            loop.submitWithoutWakeUp(() -> ran.add(2));
            loop.callAll(() -> ran.add(3));
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
        assertThat(ran).containsExactly(1, 2, 3);
    }
}
