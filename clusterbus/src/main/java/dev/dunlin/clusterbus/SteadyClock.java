// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The clock for durations and deadlines: Unix time at start plus the time that has passed since,
/// so that setting the wall clock has no effect. Dates, such as when a key expires, come from the
/// wall clock.
///
/// `System.nanoTime` does not advance while the machine is suspended, but the other nodes carry on.
/// Where the kernel reports its uptime including suspension (`/proc/uptime`), the time spent
/// suspended is therefore added.
///
/// Thread: [#nowMs] any, [#observeSuspension] one.
public final class SteadyClock {
    private static final Path UPTIME = Path.of("/proc/uptime");

    /// `/proc/uptime` has a resolution of 10 ms; a difference below this limit is taken for
    /// rounding.
    private static final long SUSPENSION_MS_MIN = 50;

    private final long startNanos = System.nanoTime();
    private final long startUnixMs;
    private final Path uptime;
    private final long uptimeAheadMs;
    private final LongSupplier wallClock;
    private volatile long suspendedMs;

    /// How far the wall clock was ahead of the elapsed time when the uptime was last read.
    private long wallAheadMs;

    /// Starts at the wall clock's time.
    public SteadyClock() {
        this(System::currentTimeMillis, UPTIME);
    }

    SteadyClock(LongSupplier wallClock, Path uptime) {
        this.wallClock = wallClock;
        this.startUnixMs = wallClock.getAsLong();
        this.wallAheadMs = startUnixMs;
        this.uptime = uptime;
        Long up = uptimeMs();
        this.uptimeAheadMs = up == null ? 0 : up - elapsedMs();
    }

    /// {@return Unix time in milliseconds that never goes back and does not jump}
    public long nowMs() {
        return at(System.nanoTime());
    }

    /// {@return the time at which `System.nanoTime` had this value, for callers that have just
    /// asked for it}
    public long at(long nanoTime) {
        return startUnixMs + TimeUnit.NANOSECONDS.toMillis(nanoTime - startNanos) + suspendedMs;
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    /// Checks whether the machine was suspended since the last call. A suspension also moves the wall clock, so the uptime is
    /// read only when that has jumped.
    void observeSuspension() {
        long wallAheadNowMs = wallClock.getAsLong() - elapsedMs();
        if (Math.abs(wallAheadNowMs - wallAheadMs) < SUSPENSION_MS_MIN / 2) {
            return;
        }
        wallAheadMs = wallAheadNowMs;
        Long up = uptimeMs();
        if (up != null) {
            long ahead = up - elapsedMs() - uptimeAheadMs;
            if (ahead > suspendedMs + SUSPENSION_MS_MIN) {
                suspendedMs = ahead;
            }
        }
    }

    /// {@return time since boot including suspension, or null where it is not available}
    private @Nullable Long uptimeMs() {
        try {
            String text = Files.readString(uptime, US_ASCII);
            int space = text.indexOf(' ');
            return space < 0 ? null : (long) (Double.parseDouble(text.substring(0, space)) * 1000);
        } catch (IOException | NumberFormatException _) {
            // Not Linux, or not allowed to read it: suspension goes unnoticed, as in Redis.
            return null;
        }
    }
}
