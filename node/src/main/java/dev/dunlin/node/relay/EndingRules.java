// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import dev.dunlin.clusterbus.model.NodeView;

/// Decides when a relay that passes on no more requests stops waiting. The client may read its last replies as slowly as it likes, but
/// not stop.
///
/// Thread: owned by the node's loop.
final class EndingRules {
    static final long CHECK_PERIOD_MS = 1000;

    /// How long a client may take none of its replies. A direct client has the same time.
    static final long STUCK_MS_MAX = 10_000;

    /// How long the former primary may neither send a reply nor close the connection.
    private static final long SILENT_MS_MAX = 5000;

    private long readsSeen;
    private long waitingBytesSeen;
    private long stillMs;

    EndingRules(long reads, long waitingBytes) {
        readsSeen = reads;
        waitingBytesSeen = waitingBytes;
    }

    /// {@return whether no more replies can be expected from a primary} One that has failed but answers pings, as with a stuck disk, still
    /// sends those of its writes that survive (ADR 142).
    static boolean isSilent(NodeView primary, long nodeTimeoutMs, long nowMs) {
        return primary.isDown()
                && primary.pingSentMs() != 0
                && nowMs - primary.pingSentMs() > nodeTimeoutMs / 10;
    }

    /// Called once in each [#CHECK_PERIOD_MS].
    ///
    /// @param reads how often replies have come from the primary
    /// @param waitingBytes the replies that the client's socket has not taken
    /// @return whether the connection is closed now
    boolean givesUp(long reads, long waitingBytes) {
        boolean moved = reads != readsSeen || waitingBytes != waitingBytesSeen;
        readsSeen = reads;
        waitingBytesSeen = waitingBytes;
        stillMs = moved ? 0 : stillMs + CHECK_PERIOD_MS;
        return stillMs >= (waitingBytes > 0 ? STUCK_MS_MAX : SILENT_MS_MAX);
    }
}
