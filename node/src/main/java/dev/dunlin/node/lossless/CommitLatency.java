// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

/// Measures the time from a write to its commit. One write is measured at a time, so that the cost does not grow with the load.
///
/// Pure.
final class CommitLatency {
    private static final long NONE = -1;

    private long offset = NONE;
    private long sinceNs;
    private long samples;
    private long nanoseconds;

    void observe(long logOffset, long committed, long nowNs) {
        if (offset != NONE && committed >= offset) {
            samples++;
            nanoseconds += nowNs - sinceNs;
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
}
