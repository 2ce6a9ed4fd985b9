// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.Invariant;
import dev.dunlin.testkit.ExpectedErrors;
import io.netty.channel.DefaultEventLoop;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@ExpectedErrors("periodic task failed")
class DutiesTest {
    private boolean fails = true;
    private int done;

    private final Duties duties =
            new Duties()
                    .add(
                            "saving",
                            () -> {
                                if (fails) {
                                    throw new OutOfMemoryError("no memory to save");
                                }
                            })
                    .add("expiry", () -> done++);

    @Test
    void givenADutyThatFails_whenTheyAreDone_thenTheOthersAreDoneToo() {
        duties.run();
        duties.run();

        assertThat(done).isEqualTo(2);
    }

    @Test
    void givenADutyThatAlwaysFails_whenTimeHasPassed_thenTheNodeEnds() {
        for (int i = 1; i < Duties.FAILURES_MAX; i++) {
            duties.run();
        }

        assertThatThrownBy(duties::run)
                .isInstanceOf(Invariant.Broken.class)
                .hasMessageContaining("saving");
    }

    @Test
    void givenADutyThatFailsNowAndThen_whenTimeHasPassed_thenTheNodeGoesOn() {
        for (int i = 1; i < 3 * Duties.FAILURES_MAX; i++) {
            fails = i % (Duties.FAILURES_MAX - 1) != 0;
            duties.run();
        }

        assertThat(done).isEqualTo(3 * Duties.FAILURES_MAX - 1);
    }

    @Test
    void givenATickThatFailsForWantOfMemory_whenTheNextIsDue_thenItRuns() throws Exception {
        var loop = new NodeLoop(new DefaultEventLoop());
        var ticks = new CountDownLatch(2);
        try {
            loop.everyTick(() -> {
                ticks.countDown();
                throw new OutOfMemoryError("no direct memory");
            });

            assertThat(ticks.await(10, TimeUnit.SECONDS)).isTrue();
        } finally {
            loop.eventLoop().shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
