// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

/// Decides when the append-only file is rewritten automatically: when it has grown by a certain
/// percentage since the last rewrite.
///
/// After three failures in a row the next attempt waits for a minute, and after each further failure twice as long, up to an
/// hour. Rewrites that a client asks for do not wait.
///
/// Thread: the node's loop. No clock: the caller passes in the times.
public final class RewriteRules {
    private static final int FAILURES_WITHOUT_DELAY = 3;
    private static final long DELAY_STEP_MS = 60_000;
    private static final long DELAY_MAX_MS = 60 * DELAY_STEP_MS;

    private long baseBytes;
    private int failures;
    private long lastFailureMs;

    /// Sets the size from which growth is measured, which is that of the base at startup. After a rewrite
    /// it is that of all files.
    public void startFrom(long bytes) {
        baseBytes = bytes;
    }

    /// {@return the size from which growth is measured, INFO's `aof_base_size`}
    public long baseBytes() {
        return baseBytes;
    }

    public void succeeded(long bytes) {
        failures = 0;
        baseBytes = bytes;
    }

    public void failed(long steadyMs) {
        failures++;
        lastFailureMs = steadyMs;
    }

    /// {@return failures since the last success, INFO's `aof_rewrites_consecutive_failures`}
    public int failures() {
        return failures;
    }

    /// {@return whether the next attempt has to wait because earlier ones have failed}
    public boolean isLimited(long steadyMs) {
        if (failures < FAILURES_WITHOUT_DELAY) {
            return false;
        }
        int doublings = Math.min(failures - FAILURES_WITHOUT_DELAY, 6);
        long delayMs = Math.min(DELAY_STEP_MS << doublings, DELAY_MAX_MS);
        return steadyMs - lastFailureMs < delayMs;
    }

    /// {@return whether a rewrite is due}
    ///
    /// @param percentage `auto-aof-rewrite-percentage`, 0 for never
    /// @param minBytes `auto-aof-rewrite-min-size`
    public boolean isDue(long currentBytes, int percentage, long minBytes, long steadyMs) {
        if (percentage == 0 || currentBytes <= minBytes || isLimited(steadyMs)) {
            return false;
        }
        long base = Math.max(1, baseBytes);
        // Growth in percent of the base, without overflow for files of many terabytes.
        return (double) (currentBytes - base) * 100.0 / base >= percentage;
    }
}
