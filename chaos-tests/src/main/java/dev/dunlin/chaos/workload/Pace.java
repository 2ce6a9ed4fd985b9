// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import java.util.concurrent.locks.LockSupport;

/// A fixed rate. A late caller continues at the next slot from now, so that a stall is not followed by a burst.
///
/// Thread: one owner.
public final class Pace {
    private final long intervalNs;
    private long nextNs = System.nanoTime();

    public Pace(double perSecond) {
        intervalNs = (long) (1e9 / perSecond);
    }

    /// Waits for the next slot, or until the thread is interrupted.
    public void await() {
        long nowNs = System.nanoTime();
        nextNs = Math.max(nextNs + intervalNs, nowNs - intervalNs);
        while (nowNs < nextNs && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(nextNs - nowNs);
            nowNs = System.nanoTime();
        }
    }
}
