// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.planner;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;

/// A shard as the planner sees it.
///
/// @param primary the id of its primary
/// @param slots what it owns
/// @param weight its share relative to the others; 0 for a shard that is to be emptied
public record ShardSlots(NodeId primary, SlotSet slots, double weight) {
    /// Throws `IllegalArgumentException` for a weight that is negative, infinite or not a number.
    public ShardSlots {
        if (!(weight >= 0) || Double.isInfinite(weight)) {
            throw new IllegalArgumentException("weight of " + primary + " must be 0 or more");
        }
    }
}
