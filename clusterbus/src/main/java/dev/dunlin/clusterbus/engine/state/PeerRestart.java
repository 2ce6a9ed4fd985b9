// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.DataPosition;
import org.jspecify.annotations.Nullable;

/// What `RestartCheck` has heard from one of this node's replicas.
public final class PeerRestart {
    /// Its data at the last comparison. That is what it takes over with, whereas its later offsets include new writes.
    public @Nullable DataPosition position;
}
