// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServingClockTest {
    private final ServingClock clock = new ServingClock(0);

    @Test
    void givenTurnsWithoutAPoll_whenAsked_thenOnlyTheFirstTurnAfterAPollCounts() {
        clock.turn(1, 100);
        clock.turn(1, 900);
        assertThat(clock.servedNs()).isEqualTo(100);

        clock.turn(2, 950);
        assertThat(clock.servedNs()).isEqualTo(950);
    }

    @Test
    void givenASeriesOfScripts_whenEachIsExcused_thenOnlyTheLongestIsLeftOut() {
        clock.turn(1, 100);

        clock.excuse(200, 300);
        clock.excuse(500, 600);
        clock.excuse(400, 1000);
        clock.excuse(400, 1400);

        assertThat(clock.servedNs()).isEqualTo(600);
    }

    @Test
    void givenALongScriptThatPolls_whenItThenHangs_thenItsEarlierTimeHidesNothing() {
        clock.turn(1, 5000);

        clock.excuse(5010, 5010);

        assertThat(clock.servedNs()).isEqualTo(5010);
    }

    @Test
    void givenStepsOfLoadingWithoutAPoll_whenEachBegins_thenItCountsAsOne() {
        clock.turn(1, 100);
        clock.turn(1, 4000);

        clock.served(4000);

        assertThat(clock.servedNs()).isEqualTo(4000);
    }
}
