// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.drill.Advice;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The times that `clusterctl backup --list` offers, as Unix times. Pure.
///
/// @param intervals the oldest first
record OfferedTimes(List<Interval> intervals) {
    /// Both ends are included.
    record Interval(long firstMs, long lastMs) {
        long lengthMs() {
            return lastMs - firstMs + 1;
        }
    }

    /// @param output of the command with `-o json`
    static OfferedTimes parse(String output) {
        List<Interval> intervals = new ArrayList<>();
        for (JsonNode each : Advice.document(output).path("restorable")) {
            intervals.add(
                    new Interval(
                            Instant.parse(each.path("from").asText()).toEpochMilli(),
                            Instant.parse(each.path("to").asText()).toEpochMilli()));
        }
        return new OfferedTimes(intervals);
    }

    OfferedTimes within(long firstMs, long lastMs) {
        return new OfferedTimes(
                intervals.stream()
                        .map(each ->
                                new Interval(
                                        Math.max(firstMs, each.firstMs()),
                                        Math.min(lastMs, each.lastMs())))
                        .filter(each -> each.lengthMs() > 0)
                        .toList());
    }

    boolean contains(long timeMs) {
        return within(timeMs, timeMs).lengthMs() > 0;
    }

    boolean reaches(long timeMs) {
        return within(timeMs, Long.MAX_VALUE).lengthMs() > 0;
    }

    long lengthMs() {
        return intervals.stream().mapToLong(Interval::lengthMs).sum();
    }

    /// {@return one of the times, each with the same chance} There must be one.
    long draw(SplittableRandom random) {
        long offsetMs = random.nextLong(lengthMs());
        int index = 0;
        while (offsetMs >= intervals.get(index).lengthMs()) {
            offsetMs -= intervals.get(index++).lengthMs();
        }
        return intervals.get(index).firstMs() + offsetMs;
    }
}
