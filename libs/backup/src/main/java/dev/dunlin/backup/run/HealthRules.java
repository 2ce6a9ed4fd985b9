// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport.State;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells a follower's lasting problems from passing ones (ADR 74). Pure; `nowMs` is a steady time.
///
/// A follower has stalled unless it shows progress. So a failure that no code reports is still noticed.
///
/// Thread: one at a time.
final class HealthRules {
    /// It is longer than a failover, and leaves time to report a stop within a minute.
    static final long STALL_MS = 30_000;

    /// An error that has recurred for so long is lasting, even if the log advances.
    static final long RECURRING_MS = 60_000;

    /// An error has passed after this time. It is longer than the pauses between retries.
    static final long PASSED_MS = 45_000;

    /// It is longer than every timeout, so that no outside fault restarts the process.
    static final long HUNG_MS = 30 * 60_000;

    private static final int ENTRIES_MAX = 32;
    private static final Problem UNKNOWN =
            new Problem(
                    Problem.Kind.ERROR,
                    "it makes no progress, and no request has failed yet",
                    "check that the nodes and any store answer, and see its log");

    /// Errors of one sort that have followed each other.
    private record Series(Problem last, boolean mayPass, long firstMs, long lastMs) {
        boolean hasLasted(long timeMs) {
            return lastMs - firstMs >= timeMs;
        }
    }

    /// By their next step, because the text of an error may differ each time. The newest comes last.
    private final LinkedHashMap<String, Series> series = new LinkedHashMap<>();

    private final Map<String, Problem> raised = new LinkedHashMap<>();
    private State state = State.STARTING;
    private String detail = "it is starting";
    private long progressMs;
    private long activeMs;
    private long untilMs;
    private long errors;

    HealthRules(long nowMs) {
        progressMs = nowMs;
        activeMs = nowMs;
    }

    /// The first time is that which an earlier process has reached, so it shows no progress.
    void advanced(long nextMs, long nowMs) {
        activeMs = nowMs;
        if (untilMs != 0 && nextMs > untilMs) {
            progress(State.WORKING, "", nowMs);
        }
        untilMs = nextMs > 0 ? nextMs : untilMs;
    }

    void preparing(String what, long nowMs) {
        activeMs = nowMs;
        // A copy that begins again and again is no progress.
        if (recent(nowMs).noneMatch(each -> each.hasLasted(STALL_MS / 2))) {
            progress(State.PREPARING, what, nowMs);
        }
    }

    void waiting(String reason, long nowMs) {
        activeMs = nowMs;
        progress(State.WAITING, reason, nowMs);
    }

    private void progress(State next, String text, long nowMs) {
        if (isStalled(nowMs)) {
            // Their cause is gone.
            series.clear();
        }
        state = next;
        detail = text;
        progressMs = nowMs;
    }

    /// @param mayPass whether it is about a node or a connection. That matters only if it stops the work
    void failed(Problem error, boolean mayPass, long nowMs) {
        activeMs = nowMs;
        errors++;
        Series old = series.remove(error.next());
        long firstMs = old != null && nowMs - old.lastMs <= PASSED_MS ? old.firstMs : nowMs;
        series.put(error.next(), new Series(error, mayPass, firstMs, nowMs));
        if (series.size() > ENTRIES_MAX) {
            series.pollFirstEntry();
        }
    }

    /// {@return whether the problem is new or has changed}
    boolean raise(String name, Problem problem) {
        return (raised.size() >= ENTRIES_MAX && !raised.containsKey(name))
                || !problem.equals(raised.put(name, problem));
    }

    Optional<Problem> clear(String name) {
        return Optional.ofNullable(raised.remove(name));
    }

    FollowerState health(long nowMs) {
        boolean live = nowMs - activeMs < HUNG_MS;
        if (isStalled(nowMs)) {
            Problem cause = cause().orElse(UNKNOWN);
            return new FollowerState(
                    State.STALLED,
                    cause.sentence(),
                    withRaised(Stream.of(cause)),
                    untilMs,
                    errors,
                    live);
        }
        return new FollowerState(
                state,
                state == State.STARTING ? cause().map(Problem::sentence).orElse(detail) : detail,
                withRaised(
                        recent(nowMs)
                                .filter(each -> !each.mayPass && each.hasLasted(RECURRING_MS))
                                .map(Series::last)),
                untilMs,
                errors,
                live);
    }

    private List<Problem> withRaised(Stream<Problem> found) {
        return Stream.concat(found, raised.values().stream()).distinct().toList();
    }

    /// {@return the last error since the work has stopped} A refusal says more than a lost connection of the same time.
    private Optional<Problem> cause() {
        long lastMs =
                series.values().stream().mapToLong(Series::lastMs).reduce(progressMs, Math::max);
        return recent(lastMs)
                .max(
                        Comparator.<Series, Boolean>comparing(each -> each.lastMs >= progressMs)
                                .thenComparing(each -> !each.mayPass)
                                .thenComparingLong(Series::lastMs))
                .map(Series::last);
    }

    private boolean isStalled(long nowMs) {
        return nowMs - progressMs >= STALL_MS;
    }

    private Stream<Series> recent(long nowMs) {
        return series.values().stream().filter(each -> nowMs - each.lastMs <= PASSED_MS);
    }
}
