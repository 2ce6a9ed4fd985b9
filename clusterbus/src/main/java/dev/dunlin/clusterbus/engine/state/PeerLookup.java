// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.model.NodeAddress;
import org.jspecify.annotations.Nullable;

/// What `Lookups` has found out about one node's name.
public final class PeerLookup {
    /// The address behind the name that this node announces in place of one. Null until the name is
    /// resolved, and for a node that announces an address.
    public @Nullable String resolvedIp;

    /// The address that it had when another node last answered there. It is not saved.
    public @Nullable NodeAddress lostAddress;

    /// When its name was last looked up, 0 for never, and whether the answer is outstanding.
    public long lookedUpMs;

    public boolean lookupPending;

    /// Whether the last look-up found no address, so that this is logged only once.
    public boolean lookupFailed;

    /// How many addresses were tried, from which the next one is chosen.
    public int lookups;
}
