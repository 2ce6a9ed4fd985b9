// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostWatchTest {
    private static final long TIMEOUT_MS = 3000;

    private final HostWatch watch = new HostWatch();
    private final List<Event> events = new ArrayList<>();

    /// The data loop has last run at time 0.
    private void tick(long fromMs, long toMs) {
        tick(0, fromMs, toMs);
    }

    private void tick(long polledMs, long fromMs, long toMs) {
        for (long nowMs = fromMs; nowMs <= toMs; nowMs += 100) {
            Event event = watch.observe(nowMs - polledMs, TIMEOUT_MS, nowMs);
            if (event != null) {
                events.add(event);
            }
        }
    }

    @Test
    void givenStalledLoop_whenTheBusKeepsRunning_thenItIsStuckAfterSixFifthsOfTheTimeout() {
        tick(0, 9000);

        assertThat(events).containsExactly(new Event.HostStalled(3100), new Event.HostStuck(3700));
    }

    @Test
    void givenOnePollAfterAStall_whenTheLoopStallsAgain_thenItIsStuckAfterOneTimeout() {
        tick(0, 3200);
        tick(3300, 3300, 6500);

        assertThat(events)
                .containsExactly(
                        new Event.HostStalled(3100),
                        new Event.HostResumed(3300),
                        new Event.HostStalled(6400),
                        new Event.HostStuck(6500));
    }

    @Test
    void givenALoopThatHasServedAfterAStall_whenItStallsAgain_thenItHasSixFifthsAgain() {
        tick(0, 3200);
        tick(3300, 3300, 3900);
        tick(4000, 4000, 9000);

        assertThat(events).endsWith(new Event.HostStalled(7100), new Event.HostStuck(7700));
    }

    @Test
    void givenTwoFreezesInARow_whenTheBusWakesUpFirst_thenTheLoopIsNotStuck() {
        tick(0, 0);
        tick(60_000, 60_000);
        tick(60_100, 60_100, 60_100);
        tick(60_100, 120_000, 121_000);

        assertThat(events).hasSize(3).endsWith(new Event.HostStalled(120_000));
    }

    @Test
    void givenFrozenProcess_whenTheBusWakesUpFirst_thenTheLoopIsNotStuck() {
        tick(0, 0);
        tick(60_000, 61_000);

        assertThat(events).containsExactly(new Event.HostStalled(60_000));
    }
}
