// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopStatsTest {
    private long busyNs;
    private int readings;

    @Test
    void givenTicks_whenSampled_thenTheBusyTimeIsReadOnceASecondAndForInfo() {
        var stats =
                new LoopStats(() -> {
                    readings++;
                    return busyNs;
                });

        for (int tick = 1; tick <= 25; tick++) {
            busyNs += 1_000_000;
            stats.sample(100L * tick, 20L * tick);
        }

        assertThat(readings).isEqualTo(2);
        var text = new InfoText(0);
        stats.writeInfo(text);
        assertThat(text.toString().lines())
                .contains(
                        "eventloop_duration_sum:25000", "instantaneous_eventloop_duration_usec:50");

        stats.writeInfo(text);
        assertThat(readings).isEqualTo(3);
        busyNs += 1_000_000;
        stats.sample(2600, 520);
        stats.writeInfo(text);
        assertThat(text.toString().lines()).contains("eventloop_duration_sum:26000");
    }
}
