// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.node.observe.StallCauseRules.Wait;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Notices when the whole process does not run, with a thread that only sleeps. If that wakes up late, the cause cannot be a command.
///
/// Thread: its own, which passes the pauses to the node's loop.
final class PauseWatch {
    private final LongSupplier steadyMs;

    /// Full only if the loop takes none for many seconds. Later pauses are then dropped.
    private final BlockingQueue<Wait> pauses = new ArrayBlockingQueue<>(StallCauseRules.WAITS_MAX);

    private volatile long watchedMs;
    private volatile boolean stopped;

    private record Reading(long steadyMs, long collectedMs) {}

    PauseWatch(LongSupplier steadyMs) {
        this.steadyMs = steadyMs;
    }

    void start(String threadName) {
        Thread.ofPlatform().name(threadName).daemon().start(this::watch);
    }

    /// The thread ends when it next wakes up.
    void stop() {
        stopped = true;
    }

    /// Passes on the pauses since the last call. {@return the time up to which all have been passed on}
    long take(Consumer<Wait> each) {
        long untilMs = watchedMs;
        for (Wait pause = pauses.poll(); pause != null; pause = pauses.poll()) {
            each.accept(pause);
        }
        return untilMs;
    }

    private void watch() {
        Reading before = read();
        while (!stopped) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(StallCauseRules.WATCH_MS));
            Reading now = read();
            StallCauseRules.pause(
                            before.steadyMs, now.steadyMs, now.collectedMs - before.collectedMs)
                    .ifPresent(pauses::offer);
            watchedMs = now.steadyMs;
            before = now;
        }
    }

    /// A collection between the two readings would be counted in one interval and delay the other, which would then look frozen.
    private Reading read() {
        long collectedMs = GarbageCollections.pausedMs();
        long nowMs = steadyMs.getAsLong();
        long collectedAfterMs = GarbageCollections.pausedMs();
        return collectedAfterMs == collectedMs
                ? new Reading(nowMs, collectedMs)
                : new Reading(steadyMs.getAsLong(), collectedAfterMs);
    }
}
