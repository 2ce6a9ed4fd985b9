// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

/// What a step may cost its clients.
///
/// Pure.
///
/// @param gapMs      the longest time without an acknowledged write
/// @param goalMs     the gap to aim for; 0 where there is no other than `gapMs`
/// @param lossWindowMs writes acknowledged less than this before the fault, or after it, may be lost; 0 when none may be
record GapLimit(long gapMs, long goalMs, long lossWindowMs) {
    /// The gap to aim for where clients should notice nothing.
    private static final long GOAL_MS = 200;

    /// A write is sent to the replicas before it is acknowledged, but the primary does not wait for them.
    static final long ASYNCHRONOUS_MS = 1000;

    /// {@return the bar for planned work, which clients should not notice}
    static GapLimit planned(long gapMs) {
        return new GapLimit(gapMs, GOAL_MS, 0);
    }

    /// {@return the bar for a node that disappears without warning}
    static GapLimit sudden(long nodeTimeoutMs, boolean lossless) {
        return new GapLimit(nodeTimeoutMs + 1000, 0, lossless ? 0 : ASYNCHRONOUS_MS);
    }

    /// {@return the bar for pods whose data has no other copy: the time until they are back, and a little more}
    static GapLimit untilBack(long backAfterMs) {
        return new GapLimit(backAfterMs + 10_000, 0, 0);
    }

    /// {@return the bar for a recovery by an operator} With a whole shard, writes of any age are gone.
    static GapLimit recovery(long recoveredAfterMs, boolean lossless, boolean shardGone) {
        long lossWindowMs = lossless ? 0 : ASYNCHRONOUS_MS;
        return new GapLimit(
                untilBack(recoveredAfterMs).gapMs, 0, shardGone ? Long.MAX_VALUE : lossWindowMs);
    }

    /// {@return the bar for an installation}
    static GapLimit install() {
        return new GapLimit(120_000, 0, 0);
    }

    /// {@return whether a write may be lost that was acknowledged this long before the fault}
    boolean excuses(long ageMs) {
        return lossWindowMs > 0 && ageMs <= lossWindowMs;
    }
}
