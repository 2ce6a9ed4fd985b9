// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GapLimitTest {
    @Test
    void givenASuddenDeath_whenWritesAreLost_thenOnlyTheLastSecondOfAsyncModeIsExcused() {
        assertThat(GapLimit.sudden(5_000, false).excuses(500)).isTrue();
        assertThat(GapLimit.sudden(5_000, false).excuses(1_001)).isFalse();
        assertThat(GapLimit.sudden(5_000, false).gapMs()).isEqualTo(6_000);
        assertThat(GapLimit.sudden(5_000, true).excuses(-1)).isFalse();
        assertThat(GapLimit.planned(500).excuses(-1)).isFalse();
    }
}
