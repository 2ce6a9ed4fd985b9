// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.os;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The CPU time of a server without that of its JIT compilers. Threads and children that have ended count too.
///
/// Thread: one.
public final class WorkClock {
    private static final Duration REST_WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration COMPILER_WAIT_MAX = Duration.ofSeconds(3);
    private static final long REST_POLL_NANOS = 20_000;
    private static final long COMPILER_POLL_NANOS = 1_000_000;

    private final long pid;
    private ProcessCpu compilers;
    private long compilerNanos;

    public WorkClock(long pid) throws IOException {
        this.pid = pid;
        compilers = ProcessCpu.ofCompilers(pid);
    }

    /// {@return the time so far, from an arbitrary origin}
    ///
    /// It first waits until the server rests, because Linux adds a running thread's time only at the next tick, and
    /// because memory that is freed in the background is part of a command's cost.
    public long nanos() throws IOException {
        awaitRest(false, REST_WAIT_MAX, REST_POLL_NANOS);
        return roughNanos();
    }

    /// {@return the same without the wait, so it can be a tick behind}
    public long roughNanos() throws IOException {
        while (true) {
            long total = ProcessCpu.totalNanos(pid);
            // If a compiler has run, the total may be from before or after that, so it is read
            // again.
            if (!update(compilers.again(pid))) {
                return total - compilerNanos;
            }
        }
    }

    /// {@return the compilers' CPU time at the last reading, from an arbitrary origin}
    public long compilerNanos() {
        return compilerNanos;
    }

    /// {@return whether the server has JIT compilers}
    public boolean compiles() {
        return !compilers.nanosByThread().isEmpty();
    }

    /// Waits until the compilers have nothing to do, or for some seconds.
    public void awaitCompilers() throws IOException {
        awaitRest(true, COMPILER_WAIT_MAX, COMPILER_POLL_NANOS);
        // On many cores, the JVM starts and ends compiler threads.
        update(ProcessCpu.ofCompilers(pid));
    }

    private boolean update(ProcessCpu now) {
        long used = now.nanosSince(compilers);
        compilerNanos += used;
        compilers = now;
        return used > 0;
    }

    private void awaitRest(boolean ofCompilers, Duration limit, long pollNanos) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (ProcessCpu.isRunning(pid, ofCompilers) && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(pollNanos);
        }
    }
}
