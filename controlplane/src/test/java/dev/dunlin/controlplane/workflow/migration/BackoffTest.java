// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.workflow.journal.BackoffLimits;
import java.util.ArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final long MS = 1_000_000;

    @Test
    void givenASlowNetwork_whenLatencyRisesAndFallsAgain_thenPausesGrowToALimitAndEnd() {
        var backoff = new Backoff(BackoffLimits.DEFAULT);
        var pausesMs = new ArrayList<Long>();

        for (long latencyMs :
                new long[] {
                    80, 80, 80, 900, 80, 80, 80, 80, 80, 200, 200, 200, 200, 200, 200, 80, 80, 80,
                    80, 80
                }) {
            backoff.observe(latencyMs * MS, 0);
            pausesMs.add(backoff.pauseNs(100 * MS) / MS);
        }

        assertThat(pausesMs.subList(0, 11)).containsOnly(0L);
        assertThat(pausesMs.subList(11, 20))
                .containsExactly(100L, 200L, 400L, 400L, 400L, 400L, 200L, 100L, 0L);
        assertThat(backoff.reason()).isEqualTo("latency has risen by 120 ms");
    }

    @Test
    void givenLimitsOfZero_whenLatencyAndLagRise_thenThereIsNoPause() {
        var backoff = new Backoff(new BackoffLimits(0, 0));

        LongStream.of(1, 5000, 5000, 5000)
                .forEach(latencyMs -> backoff.observe(latencyMs * MS, 1L << 40));

        assertThat(backoff.pauseNs(100 * MS)).isZero();
    }
}
