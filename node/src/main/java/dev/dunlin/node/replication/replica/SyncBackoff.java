// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

/// How long a replica waits before it asks for another full sync, each of which costs the primary a snapshot.
///
/// The wait starts at [#DELAY_MS_MIN] and doubles with each failure, up to [#DELAY_MS_MAX]. A successful sync does not reset it,
/// because the next command may fail again. A link that has stayed up for [#DELAY_MS_MAX] does.
///
/// Thread: none of its own.
final class SyncBackoff {
    static final long DELAY_MS_MIN = 1000;
    static final long DELAY_MS_MAX = 60_000;

    private int failures;
    private long delayMs;
    private long failedMs;
    private long upSinceMs;

    /// A full sync has failed, or has become necessary because a command has failed.
    void failed(long steadyMs) {
        failures++;
        delayMs = Math.clamp(2 * delayMs, DELAY_MS_MIN, DELAY_MS_MAX);
        failedMs = steadyMs;
    }

    /// The link has begun to carry the command stream.
    void linkUp(long steadyMs) {
        upSinceMs = steadyMs;
    }

    /// The link still carries the command stream.
    void linkStillUp(long steadyMs) {
        if (steadyMs - upSinceMs >= DELAY_MS_MAX) {
            reset();
        }
    }

    /// Allows the next attempt at once.
    void reset() {
        failures = 0;
        delayMs = 0;
    }

    /// {@return failures since the last reset}
    int failures() {
        return failures;
    }

    /// {@return milliseconds until the next attempt is allowed; 0 if it is allowed now}
    long remainingMs(long steadyMs) {
        return failures == 0 ? 0 : Math.max(0, failedMs + delayMs - steadyMs);
    }
}
