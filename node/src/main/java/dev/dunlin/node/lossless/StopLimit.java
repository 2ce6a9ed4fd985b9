// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

/// Limits how long commands wait for a lossless shard that cannot run them, because it has no term or a slot migration is undecided.
///
/// The limit is two node timeouts, and at least five seconds. That is enough for a failover of the other shard. The time begins with
/// the first command that waits, and again with each change of the shard's record.
///
/// Thread: owned by the node's loop.
public final class StopLimit {
    private static final long TIMEOUT_MS_MIN = 2500;

    private long serial = -1;
    private long sinceMs;

    /// {@return whether a command may wait} Otherwise it is refused.
    ///
    /// @param viewSerial that of the [dev.dunlin.clusterbus.model.InSyncView] which stops the command
    public boolean allowsWait(long viewSerial, long nodeTimeoutMs, long steadyMs) {
        if (viewSerial != serial) {
            serial = viewSerial;
            sinceMs = steadyMs;
        }
        return steadyMs - sinceMs < limitMs(nodeTimeoutMs);
    }

    public static long limitMs(long nodeTimeoutMs) {
        return 2 * Math.clamp(nodeTimeoutMs, TIMEOUT_MS_MIN, Long.MAX_VALUE / 2);
    }
}
