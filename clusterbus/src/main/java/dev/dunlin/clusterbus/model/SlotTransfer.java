// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;

/// One shard's state of an unfinished slot migration in lossless mode (ADR 37).
///
/// @param id the version of the source's first record with this migration
/// @param peer the other shard
/// @param peerVersion in stage GIVEN, a version of the target's record that has the migration as PREPARED; otherwise 0
public record SlotTransfer(Stage stage, long id, ShardId peer, SlotSet slots, long peerVersion) {
    public enum Stage {
        /// The source still owns the slots. It aborts the migration by removing this entry.
        OFFERED,
        /// The target has committed all keys. It keeps them until the source has decided.
        PREPARED,
        /// The source has decided for the target. It keeps the keys until the target owns the slots.
        GIVEN
    }
}
