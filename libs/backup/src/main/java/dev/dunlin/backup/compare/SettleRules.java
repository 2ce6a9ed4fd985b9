// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides about one key that has differed once, from further looks at both sides (ADR 106).
///
/// Pure. Thread: one.
final class SettleRules {
    static final String CHANGING = "it kept changing";
    static final String LAGGING = "one side has not caught up with the other";

    /// A key that flips between two values, such as a lock, can look unchanged a few times by chance.
    private static final int LOOKS = 10;

    private static final int LOOKS_AT_LARGE_VALUE = 3;
    private static final long FIRST_PAUSE_MS = 5;

    /// Redis and Valkey do not replicate every read of a group.
    private static final Set<Aspect> NOT_REPLICATED_BY_REDIS =
            Set.of(Aspect.DELIVERY_COUNTS, Aspect.CONSUMERS);

    /// The same write can have another result in Redis, and a digest does not show how large the difference is.
    private static final Map<Aspect, String> NOT_REPEATABLE =
            Map.of(
                    Aspect.TOP_K_COUNTS, "its counts differ, perhaps only by chance",
                    Aspect.VECTORS, "its vectors differ, perhaps only by rounding");

    /// One side of a look.
    ///
    /// @param position from before the reading
    record Side(NodePosition position, Reading reading) {}

    /// @param reason why it is undecided; else empty
    record Verdict(Outcome outcome, Set<Aspect> aspects, String reason, boolean isLagging) {
        Verdict(Outcome outcome, Set<Aspect> aspects, String reason) {
            this(outcome, aspects, reason, false);
        }
    }

    private record Look(Side source, Side copy) {}

    /// The horizon is kept with it, or a key whose TTL is refreshed would seem to have expired later on.
    private record Seen(Reading reading, long horizonMs) {}

    private final long settleMs;
    private final long toleranceMs;
    private final boolean onlyDunlin;
    private final long beganMs;
    private final List<Seen> sourceReadings = new ArrayList<>();
    private long pauseMs = FIRST_PAUSE_MS;
    private long dueMs;
    private @Nullable Look previous;

    /// The second of the unchanged looks. Its positions include every write that the first has seen.
    private @Nullable Look mark;

    private int unchangedLooks;
    private long unchangedSinceMs;
    private Set<Aspect> tolerated = Set.of();

    /// @param nowMs of a clock that never jumps
    SettleRules(long nowMs, long settleMs, long toleranceMs, boolean onlyDunlin) {
        this.beganMs = nowMs;
        this.dueMs = nowMs + pauseMs;
        this.settleMs = settleMs;
        this.toleranceMs = toleranceMs;
        this.onlyDunlin = onlyDunlin;
    }

    /// {@return when to look again}
    long dueMs() {
        return dueMs;
    }

    /// {@return the verdict; empty if it needs another look}
    ///
    /// @param horizonMs see [DifferenceRules#between]
    Optional<Verdict> look(long nowMs, long horizonMs, Side source, Side copy) {
        sourceReadings.add(new Seen(source.reading, horizonMs));
        // A copy that lags behind a busy key shows what the source had at an earlier look.
        if (sourceReadings.stream()
                .anyMatch(earlier ->
                        DifferenceRules.between(
                                        earlier.reading,
                                        copy.reading,
                                        toleranceMs,
                                        earlier.horizonMs)
                                .isEmpty())) {
            return Optional.of(new Verdict(Outcome.EQUAL, Set.of(), ""));
        }
        var look = new Look(source, copy);
        count(nowMs, look);
        Verdict found =
                classify(
                        DifferenceRules.between(
                                source.reading, copy.reading, toleranceMs, horizonMs),
                        look);
        tolerated = found.outcome == Outcome.TOLERATED ? found.aspects : tolerated;
        boolean large = isLarge(source.reading) || isLarge(copy.reading);
        int needed = large ? LOOKS_AT_LARGE_VALUE : LOOKS;
        boolean settled = unchangedLooks >= needed && nowMs - unchangedSinceMs >= settleMs;
        if (settled && hasCaughtUp(look)) {
            return Optional.of(found);
        }
        if (sourceReadings.size() >= 2 * needed && nowMs - beganMs >= 2 * settleMs) {
            return Optional.of(
                    tolerated.isEmpty()
                            ? new Verdict(
                                    Outcome.UNDECIDED,
                                    found.aspects,
                                    settled ? LAGGING : CHANGING,
                                    settled)
                            : new Verdict(Outcome.TOLERATED, tolerated, ""));
        }
        pauseMs =
                Math.max(
                        FIRST_PAUSE_MS, large ? settleMs / 2 : Math.min(2 * pauseMs, settleMs / 6));
        dueMs = nowMs + pauseMs;
        return Optional.empty();
    }

    private void count(long nowMs, Look look) {
        if (previous != null
                && DifferenceRules.isUnchanged(previous.source.reading, look.source.reading)
                && DifferenceRules.isUnchanged(previous.copy.reading, look.copy.reading)) {
            unchangedLooks++;
            mark = mark == null ? look : mark;
        } else {
            unchangedLooks = 1;
            unchangedSinceMs = nowMs;
            mark = null;
        }
        previous = look;
    }

    /// The user may name the two sides in either order.
    private boolean hasCaughtUp(Look look) {
        return mark != null
                && look.copy.position.hasReached(mark.source.position)
                && look.source.position.hasReached(mark.copy.position);
    }

    private Verdict classify(Set<Aspect> aspects, Look look) {
        String doubt =
                doubt(look.source.reading).isEmpty()
                        ? doubt(look.copy.reading)
                        : doubt(look.source.reading);
        Set<Aspect> certain = EnumSet.copyOf(aspects);
        if (!doubt.isEmpty()) {
            certain.remove(Aspect.VALUE);
        }
        if (!onlyDunlin) {
            certain.removeAll(NOT_REPLICATED_BY_REDIS);
            certain.removeAll(NOT_REPEATABLE.keySet());
        }
        if (!certain.isEmpty()) {
            return new Verdict(Outcome.DIFFERENT, certain, "");
        }
        for (Aspect aspect : aspects) {
            String reason = NOT_REPEATABLE.get(aspect);
            if (reason != null) {
                return new Verdict(Outcome.UNDECIDED, aspects, reason);
            }
        }
        return doubt.isEmpty()
                ? new Verdict(Outcome.TOLERATED, aspects, "")
                : new Verdict(Outcome.UNDECIDED, Set.of(), doubt);
    }

    private static String doubt(Reading reading) {
        return reading instanceof Reading.Value value ? value.doubt() : "";
    }

    private static boolean isLarge(Reading reading) {
        return reading instanceof Reading.Value value && value.large();
    }
}
