// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SyncBackoffTest {
    private final SyncBackoff backoff = new SyncBackoff();

    @Test
    void givenRepeatedFailures_whenAsked_thenTheWaitDoublesUpToAMinute() {
        List<Long> seconds = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            backoff.failed(500);
            seconds.add(backoff.remainingMs(500) / 1000);
        }

        assertThat(seconds).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
        assertThat(backoff.remainingMs(60_500)).isZero();
    }

    @Test
    void givenASuccessfulSync_whenTheLinkFailsAgain_thenOnlyAStableLinkHasResetTheWait() {
        backoff.failed(0);
        backoff.linkUp(1000);
        backoff.linkStillUp(60_999);
        backoff.failed(60_999);
        assertThat(backoff.remainingMs(60_999)).isEqualTo(2000);

        backoff.linkUp(70_000);
        backoff.linkStillUp(130_000);
        backoff.failed(130_000);
        assertThat(backoff.remainingMs(130_000)).isEqualTo(1000);
    }
}
