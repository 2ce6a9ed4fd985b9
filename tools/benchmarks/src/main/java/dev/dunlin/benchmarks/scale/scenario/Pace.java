// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Limits a rate. After a delay, it catches up on at most a tenth of a second.
///
/// Thread: any.
final class Pace {
    private static final long CATCH_UP_NANOS = 100_000_000;

    private final double nanosPerUnit;
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

    Pace(int unitsPerSecond) {
        nanosPerUnit = 1e9 / unitsPerSecond;
    }

    /// Sleeps until so many more units are due.
    void await(int units) throws InterruptedException {
        long now = System.nanoTime();
        long due =
                dueNanos.updateAndGet(last ->
                        Math.max(last, now - CATCH_UP_NANOS) + (long) (units * nanosPerUnit));
        Thread.sleep(Duration.ofNanos(Math.max(0, due - now)));
    }
}
