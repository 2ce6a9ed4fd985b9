// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RedisImportRulesTest {
    private final RedisImportRules rules =
            new RedisImportRules(
                    List.of(
                            "*4",
                            "$44",
                            RedisImportRules.LAG_DIRECTIVE,
                            "$3",
                            "100",
                            "$42",
                            RedisImportRules.PAUSE_DIRECTIVE,
                            "$4",
                            "2000"));

    @Test
    void
            givenAnAcknowledgementThatMayHavePausedTheSource_whenHalfOfItsTimeoutHasPassed_thenTheSlotsAreNotTaken() {
        assertThat(rules.mayTake(0)).isFalse();
        assertThat(rules.acknowledges(0, 5000)).isTrue();
        assertThat(rules.acknowledges(100, 5900)).isFalse();

        assertThat(rules.mayTake(5999)).isTrue();
        assertThat(rules.mayTake(6000)).isFalse();
    }

    @Test
    void
            givenMoreWritesThanAPausedSourceCanHave_whenTheyAreApplied_thenANewAcknowledgementCounts() {
        assertThat(rules.acknowledges(0, 5000)).isTrue();

        assertThat(rules.acknowledges(101, 9000)).isTrue();
        assertThat(rules.mayTake(9500)).isTrue();
    }
}
