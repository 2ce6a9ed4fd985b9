// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.node.observe.LatencyHistogram;
import java.util.concurrent.TimeUnit;

/// Measures the time from a write to its commit. One write is measured at a time, so that the cost does not grow with the load.
///
/// Pure.
final class CommitLatency {
    private static final long NONE = -1;
    private static final long PERIOD_MS = 60_000;

    private long offset = NONE;
    private long sinceNs;
    private long samples;
    private long nanoseconds;

    private long longestNs;
    private long longestEndNs;

    /// Both get every sample, in microseconds, so that they reach beyond a second. The older one is shown, and replaced by the newer one
    /// after each period.
    private LatencyHistogram older = new LatencyHistogram();

    private LatencyHistogram newer = new LatencyHistogram();
    private long periodMs;

    void observe(long logOffset, long committed, long nowNs) {
        if (offset != NONE && committed >= offset) {
            long tookNs = nowNs - sinceNs;
            samples++;
            nanoseconds += tookNs;
            if (tookNs > longestNs) {
                longestNs = tookNs;
                longestEndNs = nowNs;
            }
            older.record(TimeUnit.NANOSECONDS.toMicros(tookNs), 1);
            newer.record(TimeUnit.NANOSECONDS.toMicros(tookNs), 1);
            offset = NONE;
        }
        if (offset == NONE && logOffset > committed) {
            offset = logOffset;
            sinceNs = nowNs;
        }
    }

    void cancel() {
        offset = NONE;
    }

    long samples() {
        return samples;
    }

    /// {@return the sum over all samples}
    long nanoseconds() {
        return nanoseconds;
    }

    /// {@return the longest sample since the last call, or 0}
    long takeLongestNs() {
        long longest = longestNs;
        longestNs = 0;
        return longest;
    }

    /// {@return when the sample of [#takeLongestNs] has ended}
    long longestEndNs() {
        return longestEndNs;
    }

    void tick(long steadyMs) {
        if (steadyMs - periodMs >= PERIOD_MS) {
            periodMs = steadyMs;
            older = newer;
            newer = new LatencyHistogram();
        }
    }

    /// {@return the 99th percentile of the last one to two minutes; 0 without a commit}
    long p99Microseconds() {
        return older.total() == 0 ? 0 : Math.max(1, older.percentile(99));
    }
}
