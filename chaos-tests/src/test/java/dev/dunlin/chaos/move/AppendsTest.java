// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppendsTest {
    @ParameterizedTest
    @CsvSource({
        "REPLICATED, 1, false, 0",
        "REPLICATED, 0, true, 1",
        "REPLICATED, 2, false, 1",
        "ACKNOWLEDGED, 0, false, 1",
        "ACKNOWLEDGED, 0, true, 0",
        "UNKNOWN, 0, false, 0",
        "UNKNOWN, 1, false, 0",
        "UNKNOWN, 2, false, 1",
        "REFUSED, 1, true, 1"
    })
    void givenAWrite_whenItIsFoundSoOften_thenItsFateDecides(
            Appends.Fate fate, int times, boolean replaced, int violations) {
        var appends = new Appends();
        appends.add("a", "n1", fate);

        var judgement =
                appends.judge(Collections.nCopies(times, "a"), replaced ? Set.of("n1") : Set.of());

        assertThat(judgement.violations()).hasSize(violations);
    }

    @Test
    void givenAKilledNode_whenWritesAreMissing_thenOnlyItsEarlierUnconfirmedOnesAreExcused() {
        var appends = new Appends();
        appends.add("before", "n1", Appends.Fate.ACKNOWLEDGED);
        appends.add("confirmed", "n1", Appends.Fate.REPLICATED);
        appends.add("elsewhere", "n2", Appends.Fate.ACKNOWLEDGED);
        appends.killedUnsynced("n1");
        appends.add("after", "n1", Appends.Fate.ACKNOWLEDGED);

        assertThat(appends.judge(List.of(), Set.of()).violations())
                .hasSize(3)
                .noneMatch(violation -> violation.contains("before"));
    }
}
