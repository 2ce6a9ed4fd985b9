// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.load.TrafficMeter.Counters;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrafficMeterTest {
    private static final HostPort NODE = new HostPort("127.0.0.1", 1);

    private final TrafficMeter meter = new TrafficMeter();

    private Map<HostPort, Counters> advance(long commands, Map<Long, Long> durations) {
        return meter.advance(
                Map.of(NODE, new Counters(commands, commands / 10, 0, 0, 0, durations)));
    }

    @Test
    void givenSlowCommandsEarlier_whenAdvanced_thenOnlyTheIntervalCounts() {
        assertThat(advance(1000, Map.of(1024L, 1000L))).isEmpty();
        assertThat(advance(2000, Map.of(2L, 980L, 64L, 15L, 1024L, 1005L)).values())
                .singleElement()
                .returns(1000L, Counters::commands)
                .returns(100L, Counters::errors)
                .returns(OptionalLong.of(64), Counters::p99Microseconds);
    }

    @Test
    void givenARestart_whenAdvanced_thenNoRateIsNegative() {
        var _ = advance(1000, Map.of(2L, 1000L));

        assertThat(advance(10, Map.of(2L, 10L))).isEmpty();
    }

    @Test
    void givenCumulativeHistograms_whenRead_thenBucketsAreSeparateAndMonitoringIsLeftOut() {
        Reply histogram =
                new Reply.Array(
                        List.of(
                                new Reply.Text("histogram_usec"),
                                new Reply.Array(
                                        Stream.of(1, 5, 8, 7)
                                                .<Reply>map(Reply.Whole::new)
                                                .toList())));

        assertThat(
                        LatencyReader.durations(
                                new Reply.Array(
                                        List.of(
                                                new Reply.Text("get"),
                                                histogram,
                                                new Reply.Text("cluster|nodes"),
                                                histogram))))
                .isEqualTo(Map.of(1L, 5L, 8L, 2L));
    }
}
