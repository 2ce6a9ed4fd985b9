// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreakTest {
    private static final Duration STEADY = Duration.ofNanos(40);
    private static final Streak SERVED = new Streak(0, 1000, false);

    @Test
    void givenWritesThatSucceedOnlyJustAfterTheDisaster_whenJudged_thenTheyAreNoRecovery() {
        Streak slot = new Streak(0, 100, false).after(true, 120);

        assertThat(Streak.servedSince(List.of(SERVED, slot), 100, STEADY)).isEmpty();
        assertThat(
                        Streak.servedSince(
                                List.of(SERVED, slot.after(true, 150).after(false, 160)),
                                100,
                                STEADY))
                .isEmpty();
    }

    @Test
    void givenAFailureAndThenSteadyWrites_whenJudged_thenTheFirstOfThemIsTheRecovery() {
        Streak slot = new Streak(0, 100, false).after(false, 200).after(true, 300).after(true, 340);

        assertThat(Streak.servedSince(List.of(SERVED, slot), 100, STEADY)).hasValue(300);
    }

    @Test
    void givenOneSlotThatFailsOrHangs_whenAsked_thenClientsHaveFailedSinceItsLastWrite() {
        Streak hangs = new Streak(0, 100, false);

        assertThat(Streak.failing(List.of(SERVED, hangs), 900)).hasNanos(800);
        assertThat(Streak.failing(List.of(SERVED, hangs.after(false, 500)), 900)).hasNanos(800);
        assertThat(Streak.failing(List.of(SERVED), 900)).isZero();
    }
}
