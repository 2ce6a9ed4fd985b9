// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeRulesTest {
    private static final long MS = 1_000_000;

    private final HandshakeRules rules = new HandshakeRules();

    @ParameterizedTest
    @CsvSource({"0, 2", "5, 5", "1000, 10"})
    void givenOtherWork_whenATurnBegins_thenHandshakesGetAsMuchTimeWithinLimits(
            long otherMs, int expectedMs) {
        int steps = 0;
        for (long nowNs = otherMs * MS; rules.hasTime(1, nowNs); nowNs += MS) {
            rules.onStep(nowNs, nowNs + MS);
            steps++;
        }
        assertThat(steps).isEqualTo(expectedMs);
    }

    @Test
    void
            givenAnIncompleteHandshake_whenItsPeriodEnds_thenOnlyOtherHandshakesExtendItUpToTwoMinutes() {
        rules.onStep(0, 100 * MS);
        assertThat(rules.extendsLimit(1, 0, false)).isFalse();
        assertThat(rules.extendsLimit(1, 0, true)).isTrue();

        rules.onStep(100 * MS, 600 * MS);
        assertThat(rules.extendsLimit(11, 0, false)).isTrue();
        assertThat(rules.extendsLimit(12, 0, true)).isFalse();
        assertThat(rules.extendsLimit(2, rules.workedNs(), false)).isFalse();
    }
}
