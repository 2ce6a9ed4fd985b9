// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import org.junit.jupiter.api.Test;

class StallLogTest {
    private final StallLog log = new StallLog();

    private void flood(long startMs) {
        for (int i = 0; i < 1000; i++) {
            log.add(startMs + 200L * i, 100, Reason.of(Cause.GC));
        }
    }

    @Test
    void givenALongStall_whenShortOnesFlood_thenItIsKeptWithTheLatestForADay() {
        log.add(0, 900, Reason.of(Cause.FROZEN));
        flood(1000);

        assertThat(log.kept())
                .extracting(NodeStall::number)
                .hasSize(StallLog.LATEST + StallLog.LONGEST)
                .isSorted()
                .startsWith(1L)
                .endsWith(1001L);
        assertThat(log.count(Cause.GC)).isEqualTo(1000);
        assertThat(log.totalMs(Cause.GC)).isEqualTo(100_000);

        flood(StallLog.PREFERRED_MS);
        assertThat(log.kept()).noneMatch(stall -> stall.number() == 1);
    }

    @Test
    void givenOnlyLongStalls_whenAShortOneFollows_thenItIsKept() {
        for (int i = 0; i < 100; i++) {
            log.add(1000L * i, 900, Reason.of(Cause.FROZEN));
        }
        log.add(200_000, 100, Reason.of(Cause.SYNC));

        assertThat(log.kept().getLast().durationMs()).isEqualTo(100);
    }
}
