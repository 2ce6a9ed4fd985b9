// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.failover;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.NodeId;

/// A replica that may replace its primary.
///
/// @param priority `replica-priority`
public record Candidate(DataPosition position, int priority, NodeId id) {
    /// {@return whether it asks for votes before `other`} The one with more data does. With equal data the lower priority does, and then
    /// the smaller id, so that two never ask at once.
    public boolean isAheadOf(Candidate other) {
        if (position.isAheadOf(other.position) || other.position.isAheadOf(position)) {
            return position.isAheadOf(other.position);
        }
        return priority != other.priority ? priority < other.priority : id.compareTo(other.id) < 0;
    }
}
