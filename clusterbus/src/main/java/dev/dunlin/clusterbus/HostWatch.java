// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.clusterbus.engine.Event;
import org.jspecify.annotations.Nullable;

/// Notices when the data loop stalls, and when it resumes. If the bus kept answering for a data
/// loop that hangs, other nodes would not take over its slots.
///
/// A loop is stalled when it has not polled its sockets for a node timeout, however many tasks it
/// runs. A loop that polls and lets its clients wait is not stalled.
final class HostWatch {
    /// After a longer gap between two ticks, the whole process may have been frozen.
    private static final long TICK_GAP_MS_MAX = 250;

    private boolean stalled;
    private boolean stuck;
    private long lastTickMs;

    /// A stall that begins before this time continues the previous one.
    private long recoveredMs = Long.MIN_VALUE;

    /// How much of the current stall the bus has been running for.
    private long watchedMs;

    /// {@return the change to report to the engine, or null when there is none}
    @Nullable Event observe(long millisSinceLastTurn, long nodeTimeoutMs, long nowMs) {
        watchedMs =
                Math.min(
                        millisSinceLastTurn,
                        watchedMs + Math.min(nowMs - lastTickMs, TICK_GAP_MS_MAX));
        lastTickMs = nowMs;
        boolean stalledNow = millisSinceLastTurn > nodeTimeoutMs;
        if (stalledNow != stalled) {
            stalled = stalledNow;
            stuck = false;
            if (!stalledNow) {
                recoveredMs = nowMs + nodeTimeoutMs / 5;
            }
            return stalledNow ? new Event.HostStalled(nowMs) : new Event.HostResumed(nowMs);
        }
        // Redis counts the node timeout from the next ping, so it tolerates a little more too.
        // But a loop that polls once between two stalls serves nobody, and gets that time only
        // once.
        long graceMs = nowMs - millisSinceLastTurn < recoveredMs ? 0 : nodeTimeoutMs / 5;
        if (stalled && !stuck && watchedMs - nodeTimeoutMs > graceMs) {
            stuck = true;
            return new Event.HostStuck(nowMs);
        }
        return null;
    }
}
