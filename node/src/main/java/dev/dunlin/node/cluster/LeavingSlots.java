// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;

/// On a replica, the slots that its primary may have given away, although the replica's view still shows them as the primary's.
///
/// The primary deletes the keys of such a slot through the log. The cluster bus may name the new owner much later.
///
/// Thread: owned by the node's loop.
final class LeavingSlots {
    private SlotSet slots = SlotSet.EMPTY;

    /// The primary has logged that another node has keys of these slots too.
    void add(SlotSet copied, ClusterView view) {
        slots = slots.union(copied);
        viewChanged(view);
    }

    void viewChanged(ClusterView view) {
        if (!slots.isEmpty()) {
            NodeView primary = view.myPrimary();
            slots = primary == null ? SlotSet.EMPTY : slots.intersect(primary.slots());
        }
    }

    boolean contains(int slot) {
        return slots.contains(slot);
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }
}
