// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GapLimitTest {
    private static final LostWrite OLD = new LostWrite(1, 1, 5_000, 0);
    private static final LostWrite FRESH = new LostWrite(2, 2, 9_500, 0);

    @Test
    void givenPlannedWork_whenWritesAreLost_thenNothingExcusesThem() {
        assertThat(GapLimit.planned(500).unexcused(List.of(OLD, FRESH), 10_000))
                .containsExactly(OLD, FRESH);
    }

    @Test
    void givenASuddenDeath_whenWritesAreLost_thenOnlyTheLastSecondIsExcused() {
        assertThat(GapLimit.sudden(5_000, false).unexcused(List.of(OLD, FRESH), 10_000))
                .containsExactly(OLD);
        assertThat(GapLimit.sudden(5_000, false).gapMs()).isEqualTo(6_000);
    }

    @Test
    void givenLosslessMode_whenASuddenDeathLosesWrites_thenNothingExcusesThem() {
        assertThat(GapLimit.sudden(5_000, true).unexcused(List.of(OLD, FRESH), 10_000))
                .containsExactly(OLD, FRESH);
    }

    @Test
    void givenAResult_whenJudged_thenGapLossAndProblemsCountEach() {
        assertThat(result(500, List.of(), List.of()).held()).isTrue();
        assertThat(result(501, List.of(), List.of()).held()).isFalse();
        assertThat(result(10, List.of(OLD), List.of()).held()).isFalse();
        assertThat(result(10, List.of(), List.of("a key is missing")).held()).isFalse();
    }

    private static StepResult result(long gapMs, List<LostWrite> lost, List<String> problems) {
        var cost = new StepResult.ClientCost("lettuce", 1, gapMs, "", lost, 0, Map.of());
        return new StepResult("pod", "", 1, 500, 200, List.of(cost), 0, problems, "");
    }
}
