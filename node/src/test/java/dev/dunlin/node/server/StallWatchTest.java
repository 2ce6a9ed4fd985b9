// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.ExpectedErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

@ExpectedErrors("exiting without saving")
class StallWatchTest {
    private static final long STUCK_MS = 60_000;

    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final AtomicLong polls = new AtomicLong();

    /// Ends the wait after three times as many polls as make a stall.
    private long countPoll() {
        if (polls.incrementAndGet() == 300) {
            done.complete(true);
        }
        return polls.get();
    }

    @Test
    void givenAStuckLoop_whenNothingIsSaved_thenItGivesUp() {
        assertThat(new StallWatch(1, () -> STUCK_MS, () -> Math.min(1, countPoll())).await(done))
                .isFalse();
    }

    @Test
    void givenAStuckLoop_whenTheDumpFileGrows_thenItWaits() {
        assertThat(new StallWatch(1, () -> STUCK_MS, this::countPoll).await(done)).isTrue();
    }

    @Test
    void givenALoopThatTurns_whenNothingIsSaved_thenItWaits() {
        assertThat(new StallWatch(1, () -> 0, () -> Math.min(1, countPoll())).await(done)).isTrue();
    }
}
