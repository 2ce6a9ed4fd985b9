// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.InterruptedIOException;
import java.time.Duration;

/// Keeps work below a rate. Each piece of work costs the time that it may take at that rate.
///
/// Thread: any.
public final class Throttle {
    private static final Duration PAUSE_MIN = Duration.ofMillis(20);

    /// Waits are never exact, so it may catch up by so much.
    private static final Duration CREDIT_MAX = Duration.ofMillis(100);

    private long dueNs = System.nanoTime();

    /// Waits if the work is ahead of its rate.
    public void spend(long costNs) throws InterruptedIOException {
        long aheadNs = charge(costNs);
        if (aheadNs >= PAUSE_MIN.toNanos()) {
            Parallel.pause(Duration.ofNanos(aheadNs));
        }
    }

    private synchronized long charge(long costNs) {
        long nowNs = System.nanoTime();
        long aheadNs = Math.max(dueNs - nowNs + costNs, -CREDIT_MAX.toNanos());
        dueNs = nowNs + aheadNs;
        return aheadNs;
    }
}
