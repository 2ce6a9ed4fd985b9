// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the long stops of one follower, and decides whether `clusterctl check` has reported them.
///
/// All times are Unix times. Pure. Thread: any.
final class StopRules {
    static final long STOP_MS_MAX = 60_000;

    enum Judgement {
        REPORTED,
        /// A check ran wholly within the stop and after its first minute, and found nothing.
        MISSED,
        /// The stop ended before a check could tell.
        UNCHECKED
    }

    /// @param fromMs the last progress before it
    /// @param untilMs the last time at which it was seen to last
    record Stop(long fromMs, long untilMs) {
        long lengthMs() {
            return untilMs - fromMs;
        }
    }

    /// One run of the command that has had a result.
    record Check(long beganMs, long endedMs, boolean reported) {}

    private final Map<Long, Stop> stops = new TreeMap<>();
    private final List<Check> checks = new ArrayList<>();

    synchronized void sample(long nowMs, long progressMs) {
        if (nowMs - progressMs > STOP_MS_MAX) {
            // Slots resume one after the other, which is still one stop.
            long fromMs =
                    stops.values().stream()
                            .filter(stop -> stop.untilMs() > progressMs + STOP_MS_MAX / 2)
                            .mapToLong(Stop::fromMs)
                            .findFirst()
                            .orElse(progressMs);
            stops.put(fromMs, new Stop(fromMs, nowMs));
        }
    }

    synchronized void add(Check check) {
        checks.add(check);
    }

    synchronized List<Stop> stops() {
        return List.copyOf(stops.values());
    }

    /// {@return whether a stop that has lasted beyond this time was checked after its first minute}
    synchronized boolean hasCheckedStopAfter(long timeMs) {
        return stops.values().stream()
                .anyMatch(stop -> stop.untilMs() > timeMs && decisive(stop).findAny().isPresent());
    }

    synchronized Judgement judge(Stop stop) {
        if (decisive(stop).anyMatch(check -> !check.reported())) {
            return Judgement.MISSED;
        }
        return checks.stream()
                        .anyMatch(check ->
                                check.reported()
                                        && check.beganMs() >= stop.fromMs()
                                        && check.beganMs() <= stop.untilMs())
                ? Judgement.REPORTED
                : Judgement.UNCHECKED;
    }

    private Stream<Check> decisive(Stop stop) {
        return checks.stream()
                .filter(check ->
                        check.beganMs() > stop.fromMs() + STOP_MS_MAX
                                && check.endedMs() <= stop.untilMs());
    }
}
