// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Cluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// A moment on the monotonic clock, and the waits that end there.
record Deadline(long nanos) {
    private static final long RETRY_MS = 100;

    static Deadline in(long millis) {
        return new Deadline(System.nanoTime()).plus(millis);
    }

    Deadline plus(long millis) {
        return new Deadline(nanos + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    long remainingMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - System.nanoTime()));
    }

    /// {@return whether an attempt succeeded in time; there is at least one}
    boolean retry(BooleanSupplier attempt) {
        while (!attempt.getAsBoolean()) {
            if (remainingMs() == 0) {
                return false;
            }
            sleep(RETRY_MS);
        }
        return true;
    }

    static void sleep(long millis) {
        Cluster.pass(Duration.ofMillis(millis));
    }
}
