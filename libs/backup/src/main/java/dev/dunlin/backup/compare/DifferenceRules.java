// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/// Decides in what two readings of a key differ.
///
/// Pure.
final class DifferenceRules {
    /// An expiry time that is calculated from PTTL is late by the delay of the reply.
    static final long RELATIVE_TTL_TOLERANCE_MS = 2000;

    private DifferenceRules() {}

    /// {@return the least offset of a server's clock that explains its time, which it has read between two local times}
    static long clockOffsetMs(long beforeMs, long serverMs, long afterMs) {
        return serverMs - Math.clamp(serverMs, beforeMs, Math.max(beforeMs, afterMs));
    }

    /// {@return the differences; none if the copies are equal} A value that was not read is never equal.
    ///
    /// @param horizonMs the time of the clock that is furthest ahead. A key that expires up to then may be gone.
    static Set<Aspect> between(Reading source, Reading copy, long toleranceMs, long horizonMs) {
        if (isGone(source, toleranceMs, horizonMs) && isGone(copy, toleranceMs, horizonMs)) {
            return Set.of();
        }
        if (source instanceof Reading.Value first && copy instanceof Reading.Value second) {
            if (!first.type().equals(second.type())) {
                return Set.of(Aspect.TYPE);
            }
            Set<Aspect> found = EnumSet.noneOf(Aspect.class);
            if (!first.doubt().isEmpty() || !second.doubt().isEmpty()) {
                if (first.sums().isEmpty() || !first.sums().equals(second.sums())) {
                    found.add(Aspect.VALUE);
                }
            } else {
                for (Aspect aspect : Aspect.values()) {
                    if (!Objects.equals(first.sums().get(aspect), second.sums().get(aspect))) {
                        found.add(aspect);
                    }
                }
            }
            if (!isClose(first.expiry(), second.expiry(), toleranceMs)) {
                found.add(Aspect.TTL);
            }
            return found;
        }
        if (source == Reading.None.ABSENT && copy instanceof Reading.Value) {
            return Set.of(Aspect.EXTRA);
        }
        return Set.of(
                copy == Reading.None.ABSENT && source instanceof Reading.Value
                        ? Aspect.MISSING
                        : Aspect.VALUE);
    }

    /// {@return whether two readings from one node show no change}
    static boolean isUnchanged(Reading before, Reading now) {
        if (before instanceof Reading.Value first && now instanceof Reading.Value second) {
            return first.type().equals(second.type())
                    && first.sums().equals(second.sums())
                    && isClose(first.expiry(), second.expiry(), 0);
        }
        return before == Reading.None.ABSENT && now == Reading.None.ABSENT;
    }

    private static boolean isGone(Reading reading, long toleranceMs, long horizonMs) {
        return reading == Reading.None.ABSENT
                || (reading instanceof Reading.Value value
                        && value.expiry().timeMs() <= horizonMs + toleranceMs);
    }

    private static boolean isClose(Reading.Expiry first, Reading.Expiry second, long toleranceMs) {
        if (first.timeMs() == Reading.NEVER || second.timeMs() == Reading.NEVER) {
            return first.timeMs() == second.timeMs();
        }
        return Math.abs(first.timeMs() - second.timeMs())
                <= toleranceMs + (first.exact() && second.exact() ? 0 : RELATIVE_TTL_TOLERANCE_MS);
    }
}
