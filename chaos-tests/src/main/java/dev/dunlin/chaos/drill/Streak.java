// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import java.time.Duration;
import java.util.Collection;
import java.util.OptionalLong;

/// The latest writes to one slot that were all acknowledged. Times are those of the history. Pure.
///
/// @param firstNs when the first of them was acknowledged
/// @param lastNs when the last of them was acknowledged
/// @param ended whether a write has failed since
record Streak(long firstNs, long lastNs, boolean ended) {
    /// {@return the streak after one more write}
    Streak after(boolean acknowledged, long nowNs) {
        return acknowledged
                ? new Streak(ended ? nowNs : firstNs, nowNs, false)
                : new Streak(firstNs, lastNs, true);
    }

    /// {@return for how long before `atNs` some slot has had no acknowledgement; zero if each has had one since}
    static Duration failing(Collection<Streak> slots, long atNs) {
        long oldestNs = slots.stream().mapToLong(Streak::lastNs).min().orElse(atNs);
        return Duration.ofNanos(Math.max(0, atNs - oldestNs));
    }

    /// {@return the moment, not before `fromNs`, since which all slots are served; empty until that has lasted for `steady`}
    ///
    /// A primary that has lost its majority still serves for a moment, which must not count.
    static OptionalLong servedSince(Collection<Streak> slots, long fromNs, Duration steady) {
        long sinceNs = slots.stream().mapToLong(Streak::firstNs).reduce(fromNs, Math::max);
        return slots.stream()
                        .allMatch(slot -> !slot.ended && slot.lastNs - sinceNs >= steady.toNanos())
                ? OptionalLong.of(sinceNs)
                : OptionalLong.empty();
    }
}
