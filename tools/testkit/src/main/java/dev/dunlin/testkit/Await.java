// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Waits for conditions that other threads or processes bring about.
public final class Await {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(150);

    /// Below `repl-timeout`, so that no condition comes true only because that has expired.
    public static final long TIMEOUT_MS = 50_000;

    private Await() {}

    /// A condition; it may throw, because it may have to ask a process.
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws Exception;
    }

    /// Returns as soon as `condition` holds; fails when it does not within `timeoutMs`.
    ///
    /// An I/O error counts as "not yet", because a node closes connections when it starts, ends or changes its role. The last
    /// such error is the cause of the failure.
    public static void until(String what, long timeoutMs, Condition condition) {
        long start = System.nanoTime();
        long deadline = start + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Exception lastError = null;
        while (true) {
            long pollStart = System.nanoTime();
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (IOException | UncheckedIOException e) {
                lastError = e;
            } catch (Exception e) {
                throw new AssertionError("cannot check: " + what, e);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + timeoutMs + " ms: " + what, lastError);
            }
            pause(start, pollStart);
        }
    }

    /// The same with [#TIMEOUT_MS].
    public static void until(String what, Condition condition) {
        until(what, TIMEOUT_MS, condition);
    }

    /// Waits as above, but a failure also shows `details`, such as a log.
    public static void until(
            String what, long timeoutMs, Condition condition, Io.Call<String> details) {
        try {
            until(what, timeoutMs, condition);
        } catch (AssertionError failure) {
            throw new AssertionError(failure.getMessage() + "\n" + Io.get(details), failure);
        }
    }

    /// Fails as soon as `condition` does not hold; returns when it held for `durationMs`.
    public static void holds(String what, long durationMs, Condition condition) throws Exception {
        long start = System.nanoTime();
        long end = start + TimeUnit.MILLISECONDS.toNanos(durationMs);
        do {
            long pollStart = System.nanoTime();
            if (!condition.holds()) {
                throw new AssertionError("did not hold: " + what);
            }
            pause(start, pollStart);
        } while (System.nanoTime() - end < 0);
    }

    /// Each poll takes CPU time from the processes that it waits for. So a long wait polls less often, and so does one whose polls take long.
    private static void pause(long startNanos, long pollStartNanos) {
        long nowNanos = System.nanoTime();
        long pauseNanos = Math.max((nowNanos - startNanos) / 15, 3 * (nowNanos - pollStartNanos));
        LockSupport.parkNanos(Math.clamp(pauseNanos, POLL_NANOS, POLL_NANOS_MAX));
    }
}
