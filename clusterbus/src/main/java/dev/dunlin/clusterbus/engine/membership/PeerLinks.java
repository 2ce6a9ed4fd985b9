// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.clusterbus.engine.state.Link;
import org.jspecify.annotations.Nullable;

/// The connections that [Links] has to one node.
public final class PeerLinks {
    @Nullable Link outbound;
    @Nullable Link inbound;

    /// A trial connection to an address where it may be now; see [Lookups].
    @Nullable Link trial;

    /// How many connects in a row were refused.
    int refusedConnects;

    long lastRefusedMs;
    long lastConnectMs;

    /// Whether the last links to it were ended by its side.
    boolean linksEndedByPeer;

    public void forgetRefusals() {
        refusedConnects = 0;
    }

    public @Nullable Link outbound() {
        return outbound;
    }

    public @Nullable Link inbound() {
        return inbound;
    }

    public int refusedConnects() {
        return refusedConnects;
    }

    public long lastRefusedMs() {
        return lastRefusedMs;
    }

    public boolean linksEndedByPeer() {
        return linksEndedByPeer;
    }
}
