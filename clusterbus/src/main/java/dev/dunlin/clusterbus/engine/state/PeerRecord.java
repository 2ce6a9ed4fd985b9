// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.model.KeptRecord;
import org.jspecify.annotations.Nullable;

/// How far `RecordExchange` has brought one node.
public final class PeerRecord {
    /// What we last sent it about the record of our shard, and what it has answered since we connected.
    public @Nullable KeptRecord sentRecord;

    public @Nullable KeptRecord confirmedRecord;

    public void reconnected() {
        confirmedRecord = null;
    }
}
