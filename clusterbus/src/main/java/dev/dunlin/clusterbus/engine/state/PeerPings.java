// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

/// The pings to one node, and when it was last heard. `FailureDetection` judges by them.
public final class PeerPings {
    /// When we sent the ping that is still unanswered, 0 when there is none. Kept across
    /// reconnects.
    public long pingSentMs;

    public long pongReceivedMs;

    /// When its last message of any kind arrived.
    public long dataReceivedMs;

    /// The same, but not moved when this node forgives the silence of its own freeze.
    public long lastMessageMs;

    /// When we last sent it a PING.
    public long lastPingMs;

    /// When it last answered a ping of ours, 0 if it has not since we started.
    public long answeredMs;

    public void sent(long nowMs) {
        lastPingMs = nowMs;
        pingSentMs = nowMs;
    }

    /// A ping has been unanswered since then, unless an earlier one has.
    public void unansweredSince(long sinceMs) {
        pingSentMs = pingSentMs == 0 ? sinceMs : Math.min(pingSentMs, sinceMs);
    }

    /// A message of any kind has arrived.
    public void heard(long nowMs) {
        lastMessageMs = nowMs;
        dataReceivedMs = nowMs;
    }

    /// A PONG has arrived on our own link.
    public void answered(long nowMs) {
        answeredMs = nowMs;
        pongReceivedMs = nowMs;
        heard(nowMs);
        pingSentMs = 0;
    }

    /// Gossip or nodes.conf tells of a PONG.
    public void answeredOthers(long pongMs) {
        pongReceivedMs = Math.max(pongReceivedMs, pongMs);
    }
}
