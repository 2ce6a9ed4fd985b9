// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stats;

import dev.dunlin.node.observe.InfoText;

/// Periods in which clients had to wait, because a primary had no valid lease.
///
/// Thread: owned by the node's loop.
public final class LeaseWaits {
    private static final long NONE = -1;

    private long count;
    private long longestMs;
    private long sinceMs = NONE;

    /// A client has to wait.
    public void begin(long steadyMs) {
        if (sinceMs == NONE) {
            sinceMs = steadyMs;
            count++;
        }
    }

    /// No client has to wait any more.
    public void end(long steadyMs) {
        if (sinceMs != NONE) {
            longestMs = Math.max(longestMs, steadyMs - sinceMs);
            sinceMs = NONE;
        }
    }

    /// The longest period may be the current one.
    public void writeInfo(InfoText text, long steadyMs) {
        text.field("cluster_lease_waits", count)
                .field(
                        "cluster_lease_wait_max_ms",
                        sinceMs == NONE ? longestMs : Math.max(longestMs, steadyMs - sinceMs));
    }

    void reset() {
        count = 0;
        longestMs = 0;
    }
}
