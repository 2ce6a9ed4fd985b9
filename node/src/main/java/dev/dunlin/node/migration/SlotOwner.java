// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;

/// The owner of the slots in a migration, as its source or its target sees it.
enum SlotOwner {
    MYSELF,
    /// The other one of the two.
    PARTNER,
    /// Another node owns the slots, or no node does, or they have different owners.
    OTHER;

    static SlotOwner of(ClusterView view, SlotSet slots, NodeId partner) {
        int first = slots.next(0);
        NodeId owner = view.owners().owner(first);
        for (int slot = first; slot >= 0; slot = slots.next(slot + 1)) {
            if (owner == null || !owner.equals(view.owners().owner(slot))) {
                return OTHER;
            }
        }
        if (view.myself().equals(owner)) {
            return MYSELF;
        }
        return partner.equals(owner) ? PARTNER : OTHER;
    }
}
