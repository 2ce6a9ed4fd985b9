// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.BufferLimits;
import org.junit.jupiter.api.Test;

class OutputWatchTest {
    private static final BufferLimits.Limit LIMIT = new BufferLimits.Limit(1000, 100, 60);

    private final OutputWatch watch = new OutputWatch();

    @Test
    void givenAClientAboveItsSoftLimit_whenItCatchesUp_thenTheTimeStartsAnew() {
        assertThat(watch.exceeds(LIMIT, 101, 0)).isFalse();
        assertThat(watch.exceeds(LIMIT, 101, 50_000)).isFalse();
        assertThat(watch.exceeds(LIMIT, 100, 59_000)).isFalse();

        assertThat(watch.exceeds(LIMIT, 101, 70_000)).isFalse();
        assertThat(watch.exceeds(LIMIT, 101, 130_000)).isFalse();
        assertThat(watch.exceeds(LIMIT, 101, 130_001)).isTrue();
    }

    @Test
    void givenAClient_whenItIsAboveItsHardLimit_thenItEndsAtOnce() {
        assertThat(watch.exceeds(LIMIT, 1000, 0)).isFalse();
        assertThat(watch.exceeds(LIMIT, 1001, 1)).isTrue();
    }

    @Test
    void givenMessagesThatTheNodeHasHeld_whenTheyAreReleased_thenTheyDoNotCountUntilTheyAreRead() {
        var released = new OutputWatch();
        var limit = new BufferLimits.Limit(100, 0, 0);
        released.excuse(500);
        released.excuse(50);

        assertThat(released.exceeds(limit, 600, 0)).isFalse();
        assertThat(released.exceeds(limit, 200, 0)).isFalse();
        assertThat(released.exceeds(limit, 301, 0)).isTrue();
    }
}
