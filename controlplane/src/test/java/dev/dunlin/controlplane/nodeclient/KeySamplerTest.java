// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeySamplerTest {
    @Test
    void givenOneHugeKeyInTheSample_whenTheSlotIsEstimated_thenItCountsOnce() {
        assertThat(KeySampler.estimate(new long[] {100, 700_000_000, 100, 100}, 2001))
                .isEqualTo(700_200_000);
    }

    @Test
    void givenOnlyHugeKeysInTheSample_whenTheSlotIsEstimated_thenTheyStandForTheOthers() {
        assertThat(KeySampler.estimate(new long[] {9_000_000, 11_000_000}, 10))
                .isEqualTo(100_000_000);
        assertThat(KeySampler.estimate(new long[0], 0)).isZero();
    }
}
