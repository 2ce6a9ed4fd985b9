// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// Two sets of nodes that should have the same keys: two clusters, or a primary and one replica.
///
/// @param name stays the same for as long as the copy does
/// @param slots those that should be compared
/// @param obstacle why the nodes lack some of these slots, if they do
record CopyPair(String name, SlotSet slots, List<Shard> source, List<Shard> copy, String obstacle) {
    /// {@return the slots that both sides serve}
    SlotSet served() {
        return slots(source).intersect(slots(copy));
    }

    static SlotSet slots(List<Shard> shards) {
        return shards.stream().map(Shard::slots).reduce(SlotSet.EMPTY, SlotSet::union);
    }
}
