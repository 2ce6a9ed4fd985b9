// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Lets clients write often when something happens, and seldom while an outage merely lasts. So a small machine can run many clusters at once.
///
/// Thread: any.
final class WritePace {
    private static final long SHORT_PAUSE_MS = 20;
    private static final long LONG_PAUSE_MS = 500;
    private static final long HASTE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Semaphore wakeUps = new Semaphore(0);
    private volatile long eventNs = System.nanoTime();

    /// A move or a fault begins or ends, or a node has begun to answer differently.
    void hasten() {
        eventNs = System.nanoTime();
        wakeUps.release(wakeUps.getQueueLength());
    }

    /// Waits until the next write is due, or the thread is interrupted.
    void await() {
        long pauseMs = System.nanoTime() - eventNs < HASTE_NS ? SHORT_PAUSE_MS : LONG_PAUSE_MS;
        try {
            var _ = wakeUps.tryAcquire(pauseMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
