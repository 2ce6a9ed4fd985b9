// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopLimitTest {
    @ParameterizedTest
    @CsvSource({"15000, 30000", "1000, 5000"})
    void givenAStoppedShard_whenNothingChanges_thenCommandsWaitUntilTheLimit(
            long nodeTimeoutMs, long limitMs) {
        var limit = new StopLimit();

        assertThat(limit.allowsWait(7, nodeTimeoutMs, 100_000)).isTrue();
        assertThat(limit.allowsWait(7, nodeTimeoutMs, 100_000 + limitMs - 1)).isTrue();
        assertThat(limit.allowsWait(7, nodeTimeoutMs, 100_000 + limitMs)).isFalse();
        assertThat(limit.allowsWait(8, nodeTimeoutMs, 100_000 + limitMs))
                .as("a new record")
                .isTrue();
    }
}
