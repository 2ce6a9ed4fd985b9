// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What `Heartbeats` still has to tell one node.
public final class PeerGossip {
    /// Until when it counts as a new member, which is told of other nodes at once.
    public long newUntilMs;

    /// Whether it has become a member by a handshake with us, so that the other nodes depend on us to hear of it.
    public boolean metByUs;

    /// What it has said of its cluster in a handshake, while we had no cluster id.
    public @Nullable ClusterSummaryExt clusterAtHandshake;

    /// When we last sent it a complete gossip section.
    public long fullGossipSentMs;

    /// Nodes that it suspects, and of which we know that they have failed. Our next heartbeat tells it.
    public final TreeSet<Node> missedFailures = new TreeSet<>();
}
