// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import java.util.concurrent.locks.LockSupport;

/// A fixed rate. A late caller waits for the next tick, so that a stall is not followed by a burst.
///
/// Callers with the same rate and phase wake up together, so their operations are concurrent. Thread: any.
public final class Pace {
    private final long intervalNs;
    private final long phaseNs;

    public Pace(double perSecond) {
        this(perSecond, 0);
    }

    /// @param phase shifts the ticks by this part of their interval
    public Pace(double perSecond, double phase) {
        intervalNs = (long) (1e9 / perSecond);
        phaseNs = (long) (phase * intervalNs);
    }

    /// Waits for the next tick, or until the thread is interrupted.
    public void await() {
        long nowNs = System.nanoTime();
        long nextNs = nowNs + intervalNs - Math.floorMod(nowNs - phaseNs, intervalNs);
        while (nowNs < nextNs && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(nextNs - nowNs);
            nowNs = System.nanoTime();
        }
    }
}
