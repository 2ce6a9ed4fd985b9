// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import java.util.TreeSet;

/// What `Heartbeats` still has to tell one node.
public final class PeerGossip {
    /// Until when it counts as a new member, which is told of other nodes at once.
    public long newUntilMs;

    /// Whether it has become a member by a handshake with us, so that the other nodes depend on us to hear of it.
    public boolean metByUs;

    /// When we last sent it a complete gossip section.
    public long fullGossipSentMs;

    /// Nodes that it suspects, and of which we know that they have failed. Our next heartbeat tells it.
    public final TreeSet<Node> missedFailures = new TreeSet<>();
}
