// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchSizeTest {
    private static final long MS = 1_000_000;

    private final BatchSize size = new BatchSize();

    /// Moves 20 full batches.
    private void move(long baseNs, long perKeyNs) {
        for (int i = 0; i < 20; i++) {
            size.moved(size.keys(), 2 * baseNs + size.keys() * perKeyNs, baseNs);
        }
    }

    @Test
    void givenSmallKeys_whenMoved_thenBatchesGrow() {
        move(MS / 10, 1_000);

        assertThat(size.keys()).isEqualTo(256);
    }

    @Test
    void givenLargeValues_whenMoved_thenClientsAreHeldUpForOneAtATime() {
        move(MS / 10, 20 * MS);

        assertThat(size.keys()).isEqualTo(1);
    }

    @Test
    void givenEveryRequestTakesLong_whenSmallKeysAreMoved_thenBatchesGrowAllTheSame() {
        move(50 * MS, 1_000);

        assertThat(size.keys()).isEqualTo(256);
    }
}
