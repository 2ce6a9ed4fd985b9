// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

/// Measures for how long writes have waited without any commit, with the precision of a tick.
///
/// Pure. Thread: owned by the node's loop.
final class CommitWaitTime {
    private long lastCommitted = -1;
    private long sinceMs;
    private long waitMs;

    void observe(boolean waiting, long committed, long steadyMs) {
        if (!waiting || committed != lastCommitted) {
            sinceMs = steadyMs;
        }
        lastCommitted = waiting ? committed : -1;
        waitMs = steadyMs - sinceMs;
    }

    long waitMs() {
        return waitMs;
    }
}
