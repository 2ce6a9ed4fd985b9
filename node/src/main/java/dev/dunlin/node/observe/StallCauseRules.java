// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decides which waits are stalls, and what has caused each (ADR 133).
///
/// One delay is measured in several places: while the process is frozen, a command, a sync and a commit all seem slow. So the time that an
/// earlier [Cause] explains is taken off a wait, and only what is left can be a stall of its own.
///
/// ```
/// frozen       |----------|            a stall
/// command     |-------------------|    a stall, but only for the time after the freeze
/// commit     |---------------------|   none
/// ```
///
/// Pure. Thread: owned by the node's loop.
final class StallCauseRules {
    static final long STALL_MS = 100;

    /// How often [PauseWatch] wakes up. A freeze may have begun so much earlier than it is measured.
    static final long WATCH_MS = 50;

    /// A shorter pause of the process is taken for the scheduler's usual delay.
    private static final long PAUSE_MS_MIN = 20;

    /// The limit of the waits that are not judged yet, and of those that are kept to explain others.
    static final int WAITS_MAX = 256;

    /// Times are those of the steady clock.
    record Wait(Reason reason, long startMs, long durationMs) {
        static Wait until(long endMs, long durationMs, Reason reason) {
            return new Wait(reason, endMs - durationMs, durationMs);
        }

        long endMs() {
            return startMs + durationMs;
        }

        Cause cause() {
            return reason.cause();
        }

        boolean isStall() {
            return durationMs >= STALL_MS;
        }

        long earliestStartMs() {
            return startMs - (cause() == Cause.FROZEN ? WATCH_MS : 0);
        }

        /// The disk works beside the loop, so a slow command does not delay it.
        boolean explains(Wait other) {
            return cause().compareTo(other.cause()) <= 0
                    && !(cause() == Cause.COMMAND && other.cause() == Cause.SYNC);
        }
    }

    private final List<Wait> unjudged = new ArrayList<>();

    /// The waits that were stalls, at their full length, and the pauses that were too short for that.
    private final ArrayDeque<Wait> judged = new ArrayDeque<>();

    /// {@return the pause of the process between two wake-ups of [PauseWatch], if there was one}
    ///
    /// @param collectedMs for how long collections have stopped the process in that time
    static Optional<Wait> pause(long sleptAtMs, long wokeAtMs, long collectedMs) {
        long lateMs = wokeAtMs - sleptAtMs - WATCH_MS;
        Wait pause =
                2 * collectedMs >= lateMs
                        ? Wait.until(wokeAtMs, Math.max(collectedMs, lateMs), Reason.of(Cause.GC))
                        : Wait.until(wokeAtMs, lateMs, Reason.of(Cause.FROZEN));
        return Optional.of(pause).filter(_ -> pause.durationMs() >= PAUSE_MS_MIN);
    }

    /// Takes a pause, or another wait of at least [#STALL_MS].
    void add(Wait wait) {
        unjudged.add(wait);
        if (unjudged.size() > WAITS_MAX) {
            unjudged.remove(Collections.min(unjudged, Comparator.comparingLong(Wait::durationMs)));
        }
    }

    /// {@return the new stalls, by their start}
    ///
    /// @param watchedMs all pauses up to this time have been added; a wait that has ended later is left for the next call
    List<Wait> judge(long watchedMs) {
        if (unjudged.isEmpty()) {
            return List.of();
        }
        List<Wait> due =
                unjudged.stream()
                        .filter(wait -> wait.endMs() <= watchedMs)
                        .sorted(Comparator.comparing(Wait::cause))
                        .toList();
        unjudged.removeIf(wait -> wait.endMs() <= watchedMs);
        var stalls = new ArrayList<Wait>();
        for (Wait wait : due) {
            boolean isPause = wait.cause() == Cause.FROZEN || wait.cause() == Cause.GC;
            Wait own = isPause ? wait : unexplained(wait);
            if (own.isStall()) {
                stalls.add(own);
            }
            if (own.isStall() || isPause) {
                remember(wait);
            }
        }
        stalls.sort(Comparator.comparingLong(Wait::startMs));
        return stalls;
    }

    private void remember(Wait wait) {
        judged.addLast(wait);
        if (judged.size() > WAITS_MAX) {
            judged.removeFirst();
        }
    }

    /// Pauses that are no stalls themselves are the cause if they make up half of what is left.
    private Wait unexplained(Wait wait) {
        long leftMs = wait.durationMs() - explainedMs(wait);
        long frozenMs = shortPausesMs(wait, Cause.FROZEN);
        long collectedMs = shortPausesMs(wait, Cause.GC);
        Reason reason =
                2 * (frozenMs + collectedMs) >= leftMs
                        ? Reason.of(frozenMs > collectedMs ? Cause.FROZEN : Cause.GC)
                        : wait.reason();
        return new Wait(reason, wait.startMs(), leftMs);
    }

    private long explainedMs(Wait wait) {
        List<Wait> stalls =
                judged.stream()
                        .filter(other -> other.isStall() && other.explains(wait))
                        .sorted(Comparator.comparingLong(Wait::earliestStartMs))
                        .toList();
        long explainedMs = 0;
        long fromMs = wait.startMs();
        for (Wait stall : stalls) {
            long toMs = Math.min(stall.endMs(), wait.endMs());
            explainedMs += Math.max(0, toMs - Math.max(fromMs, stall.earliestStartMs()));
            fromMs = Math.max(fromMs, toMs);
        }
        return explainedMs;
    }

    private long shortPausesMs(Wait wait, Cause cause) {
        return judged.stream()
                .filter(pause -> !pause.isStall() && pause.cause() == cause)
                .mapToLong(pause ->
                        Math.min(pause.endMs(), wait.endMs())
                                - Math.max(pause.startMs(), wait.startMs()))
                .filter(overlapMs -> overlapMs > 0)
                .sum();
    }
}
