// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarmUpRulesTest {
    @ParameterizedTest
    @CsvSource({
        "PRIMARY, 0, 1800, END",
        "LOADING, 0, 1800, WAIT",
        "LOADING, 0, 30000, END",
        "LOADING, 1000, 1800, END",
        "REPLICA, 999, 29999, ROUND",
        "REPLICA, 1000, 1800, END",
        "REPLICA, 0, 30000, END"
    })
    void givenTheUsualTimeIsOver_whenAsked_thenOnlyAReplicaContinuesWithinLimits(
            WarmUpRules.Role role, int rounds, long elapsedMs, WarmUpRules.Next next) {
        assertThat(WarmUpRules.next(role, rounds, elapsedMs)).isEqualTo(next);
    }
}
