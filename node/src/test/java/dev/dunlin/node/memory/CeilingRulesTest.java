// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CeilingRulesTest {
    private static final long HEADROOM = 48;

    private final CeilingRules rules = new CeilingRules();

    @Test
    void givenFreeMemory_whenAsked_thenDataMayGrowUpToTheHeadroom() {
        assertThat(rules.next(300, 100, HEADROOM)).isEqualTo(352);
    }

    @Test
    void givenLoadedDataThatLeavesLessThanTheHeadroom_whenAsked_thenAllOfItStays() {
        assertThat(rules.next(430, 10, HEADROOM)).isEqualTo(430);
        assertThat(rules.next(430, 10, HEADROOM)).isEqualTo(430);
    }

    @Test
    void givenAProcessThatGoesOnGrowing_whenEvictionFreesNoPage_thenDataShrinksOnlyOnce() {
        assertThat(rules.next(400, 47, HEADROOM)).isEqualTo(400);
        assertThat(rules.next(400, 24, HEADROOM)).isEqualTo(400);

        assertThat(rules.next(400, 14, HEADROOM)).isEqualTo(390);
        assertThat(rules.next(390, 14, HEADROOM)).isEqualTo(390);
    }

    @Test
    void givenDeletedData_whenItsPagesAreStillResident_thenTheyMayBeFilledAgain() {
        assertThat(rules.next(400, 40, HEADROOM)).isEqualTo(400);

        assertThat(rules.next(100, 40, HEADROOM)).isEqualTo(400);
    }
}
