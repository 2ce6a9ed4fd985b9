// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import org.jspecify.annotations.Nullable;

/// The connections that `Links` has to one node.
public final class PeerLinks {
    public @Nullable Link outbound;
    public @Nullable Link inbound;

    /// A trial connection to an address where it may be now; see `Lookups`.
    public @Nullable Link trial;

    /// How many connects in a row were refused.
    public int refusedConnects;

    public long lastRefusedMs;
    public long lastConnectMs;

    /// Whether the last links to it were ended by its side.
    public boolean linksEndedByPeer;

    public void forgetRefusals() {
        refusedConnects = 0;
    }
}
