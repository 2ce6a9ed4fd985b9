// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.config.BufferLimits;

/// Decides when a client that does not read its replies takes too much of the node's memory (`client-output-buffer-limit`).
///
/// Above the hard limit the client must be disconnected at once; above the soft limit, when it has stayed
/// there for the configured time without a break. Replicas are not limited here: the data for all of them
/// waits once, in the log, which has a limit of its own.
///
/// Thread: owned by the node's loop.
final class OutputWatch {
    private static final long BELOW = -1;

    /// When the client went above its soft limit, by the steady clock.
    private long overSoftSinceMs = BELOW;

    /// What does not count towards the limits.
    private long excusedBytes;

    private long lastTakenBytes = Long.MIN_VALUE;
    private long takenSinceMs;

    /// {@return for how many milliseconds `takenBytes`, the total that the client has taken, has not
    /// changed} Counts from the first call with this total.
    long sameForMs(long takenBytes, long steadyMs) {
        // With TLS the total seems to fall when more waits, because records are longer than their
        // content.
        if (takenBytes > lastTakenBytes) {
            takenSinceMs = steadyMs;
        }
        lastTakenBytes = takenBytes;
        return steadyMs - takenSinceMs;
    }

    /// Notes how many bytes of messages the node is holding back. The client could not read them, and then gets them all at once. So
    /// the longest such backlog does not count until the client has caught up.
    void excuse(long heldBytes) {
        excusedBytes = Math.max(excusedBytes, heldBytes);
    }

    /// {@return whether a client for which this many bytes are waiting must be disconnected}
    boolean exceeds(BufferLimits.Limit limit, long waitingBytes, long steadyMs) {
        excusedBytes = Math.min(excusedBytes, waitingBytes);
        long pendingBytes = waitingBytes - excusedBytes;
        if (limit.hardBytes() > 0 && pendingBytes > limit.hardBytes()) {
            return true;
        }
        if (limit.softBytes() == 0 || pendingBytes <= limit.softBytes()) {
            overSoftSinceMs = BELOW;
            return false;
        }
        if (overSoftSinceMs == BELOW) {
            overSoftSinceMs = steadyMs;
        }
        return steadyMs - overSoftSinceMs > limit.softSeconds() * 1000L;
    }
}
