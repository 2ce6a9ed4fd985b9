// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepeatRulesTest {
    private final RepeatRules rules = new RepeatRules();

    private static FailureSource from(int host) {
        return new FailureSource("denied", "ann", "host" + host, "get");
    }

    @Test
    void givenASourceThatFailsInALoop_whenThePeriodEnds_thenTheRestIsCountedAndItGetsLinesAgain() {
        assertThat(IntStream.range(0, 100).filter(i -> rules.admit(from(1), 1000 + i)))
                .containsExactly(0, 1, 2, 3, 4);
        assertThat(rules.admit(from(2), 2000)).isTrue();

        assertThat(rules.isPeriodOver(999 + RepeatRules.PERIOD_MS)).isFalse();
        assertThat(rules.isPeriodOver(1000 + RepeatRules.PERIOD_MS)).isTrue();
        assertThat(rules.endPeriod()).isEqualTo(Map.of(from(1), 95L));
        assertThat(rules.admit(from(1), 100_000)).isTrue();
        assertThat(rules.isPeriodOver(100_001)).isFalse();
    }

    @Test
    void givenTooManySources_whenEachFails_thenTheLaterOnesShareACount() {
        assertThat(
                        IntStream.range(0, RepeatRules.SOURCES_MAX + 30)
                                .filter(i -> rules.admit(from(i), 0)))
                .hasSize(RepeatRules.SOURCES_MAX);

        assertThat(rules.endPeriod()).isEqualTo(Map.of(FailureSource.OTHERS, 30L));
    }
}
