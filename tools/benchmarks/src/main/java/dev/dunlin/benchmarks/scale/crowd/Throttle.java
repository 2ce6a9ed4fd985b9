// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import java.io.IOException;
import java.time.Duration;

/// Slows a transfer until some time from now. So clients that a server serves in turn do not each add that time.
///
/// Thread: one.
final class Throttle {
    private final long endNanos;
    private final int bytesPerSecond;
    private long startNanos;
    private long movedBytes;

    /// @param bytesPerSecond 0 for a pause
    Throttle(int slowMs, int bytesPerSecond) {
        endNanos = System.nanoTime() + Duration.ofMillis(slowMs).toNanos();
        this.bytesPerSecond = bytesPerSecond;
    }

    /// Sleeps until the bytes that were just moved are due.
    void moved(int bytes) throws IOException {
        if (movedBytes == 0) {
            startNanos = System.nanoTime();
        }
        movedBytes += bytes;
        long dueNanos =
                (long)
                        Math.min(
                                (double) (endNanos - startNanos),
                                movedBytes * 1e9 / bytesPerSecond);
        long earlyNanos = dueNanos - (System.nanoTime() - startNanos);
        try {
            if (earlyNanos > 0) {
                Thread.sleep(Duration.ofNanos(earlyNanos));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the client was stopped", e);
        }
    }
}
