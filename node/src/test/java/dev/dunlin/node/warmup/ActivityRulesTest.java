// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.warmup.ActivityRules.Counters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ActivityRulesTest {
    private static final Counters NONE = new Counters(0, 0, 0);

    private final ActivityRules rules = new ActivityRules();

    @ParameterizedTest
    @CsvSource({
        "true, 0, 0, 100, IDLE",
        "true, 0, 0, 101, SERVING",
        "true, 1, 0, 1, SERVING",
        "true, 0, 1, 1, SERVING",
        "false, 1, 0, 1, SERVING",
        "false, 0, 5000, 5000, REPLICATING"
    })
    void givenATick_whenCountersRise_thenOnlyClientsOfThisNodeCount(
            boolean primary, long reads, long changes, long commands, Activity expected) {
        assertThat(rules.tick(false, primary, NONE)).isEqualTo(Activity.IDLE);

        assertThat(rules.tick(false, primary, new Counters(reads, changes, commands)))
                .isEqualTo(expected);
    }

    @Test
    void givenALoad_whenItEndsBetweenTwoTicks_thenItsWritesAreNoClients() {
        assertThat(rules.tick(true, true, new Counters(5, 500, 500))).isEqualTo(Activity.LOADING);
        assertThat(rules.tick(false, true, new Counters(9, 900, 900))).isEqualTo(Activity.IDLE);
        assertThat(rules.tick(false, true, new Counters(9, 900, 901))).isEqualTo(Activity.IDLE);
    }

    @Test
    void givenOneClient_whenItFallsSilent_thenTheWarmUpStillLearnsOfIt() {
        rules.tick(false, true, NONE);
        rules.tick(false, true, new Counters(1, 0, 1));

        assertThat(rules.tick(false, true, new Counters(1, 0, 1))).isEqualTo(Activity.SERVING);
    }

    @Test
    void givenAReplica_whenWritesStop_thenItIsIdleASecondLater() {
        rules.tick(false, false, NONE);
        var written = new Counters(0, 1, 1);
        for (int i = 0; i < ActivityRules.REPLICATING_TICKS; i++) {
            assertThat(rules.tick(false, false, written)).isEqualTo(Activity.REPLICATING);
        }

        assertThat(rules.tick(false, false, written)).isEqualTo(Activity.IDLE);
    }
}
