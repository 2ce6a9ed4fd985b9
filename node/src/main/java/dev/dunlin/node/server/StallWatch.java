// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.loop.NodeLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits for the loop of a node that is ending, and gives up if that loop is stuck in something that cannot be interrupted.
///
/// A loop that turns, or a dump file that grows, is progress, and is waited for without a limit. Stalls are counted in polls and not by the
/// clock, so a pause of the whole process is not a stall.
///
/// Thread: any but the loop.
final class StallWatch {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    static final int POLL_MS = 100;
    private static final int STALLED_POLLS = 100;

    /// A healthy loop turns at each tick.
    private static final int IDLE_MS_MAX = 5 * NodeLoop.TICK_MS;

    private final int pollMs;
    private final LongSupplier idleMs;
    private final LongSupplier savedBytes;
    private volatile boolean stalled;

    /// @param idleMs time since the loop last turned
    /// @param savedBytes size of the dump file that is being written
    StallWatch(int pollMs, LongSupplier idleMs, LongSupplier savedBytes) {
        this.pollMs = pollMs;
        this.idleMs = idleMs;
        this.savedBytes = savedBytes;
    }

    /// {@return true when `done` has completed, false when the loop has stalled, now or in an earlier wait}
    boolean await(CompletableFuture<Boolean> done) {
        int polls = 0;
        long bytes = savedBytes.getAsLong();
        while (!stalled
                && !done.copy().completeOnTimeout(false, pollMs, TimeUnit.MILLISECONDS).join()) {
            long before = bytes;
            bytes = savedBytes.getAsLong();
            polls = idleMs.getAsLong() > IDLE_MS_MAX && bytes == before ? polls + 1 : 0;
            if (polls == STALLED_POLLS) {
                LOG.error(
                        "exiting without saving: the event loop has stalled ms={}",
                        idleMs.getAsLong());
                stalled = true;
            }
        }
        return !stalled;
    }
}
