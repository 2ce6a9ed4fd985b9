// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.slots;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;

/// Decides what a node that begins to be a primary does with keys of slots that it does not own.
///
/// - Keys from a file are deleted unless the slot is marked as importing. The file is older than
///   the slot's migration, and the keys may have been changed or deleted since.
/// - The same holds for a former primary that has not synced since, and for a replica whose primary
///   lost the slot while replication was down.
/// - Any other keys of a replica were being imported by its primary, so the slot is marked as
///   importing.
/// - Slots without an owner are taken only if no other node has slots. That is how a data set gets
///   into a new cluster.
public final class StrayKeys {
    private final Core core;

    /// Whether the data is as it was loaded, or as this node had it when it was a primary, so that
    /// it lacks later deletions.
    private boolean unsynced = true;

    /// Slots that our shard has lost, and whose keys our primary may not have deleted here yet.
    private SlotSet lost = SlotSet.EMPTY;

    private long lostAtMs;

    /// Slots that our former replica has taken while we still have others.
    private SlotSet withNewPrimary = SlotSet.EMPTY;

    public StrayKeys(Core core) {
        this.core = core;
    }

    void lostByShard(SlotSet slots) {
        if (!slots.isEmpty()) {
            lost = lost.union(slots);
            lostAtMs = core.nowMs;
        }
    }

    /// Our other slots have probably been migrated since, and we will follow the new primary when
    /// we hear of that. It may then need our data, so we keep it unless a majority lets us go on as
    /// a primary.
    void lostToNewPrimary(SlotSet slots) {
        withNewPrimary = withNewPrimary.union(slots);
        lostAtMs = core.nowMs;
    }

    boolean keepsKeysOfNewPrimary() {
        return !withNewPrimary.isEmpty();
    }

    /// @param leaseSinceMs when the majority confirmed our lease
    public void tick(long leaseSinceMs) {
        if (core.myself().isReplica()) {
            withNewPrimary = SlotSet.EMPTY;
        } else if (keepsKeysOfNewPrimary() && leaseSinceMs > lostAtMs) {
            core.outbox.host(new Effect.DropSlotKeys(withNewPrimary));
            withNewPrimary = SlotSet.EMPTY;
        }
    }

    /// The host has reported a new [Core#status].
    public void statusChanged() {
        core.keysAreBeingDeleted &= core.myself().isPrimary();
        if (core.status.link() == HostStatus.Link.UP) {
            unsynced = false;
            if (core.status.sinceMs() > lostAtMs + core.config.nodeTimeoutMs()) {
                lost = SlotSet.EMPTY;
            }
        } else if (core.myself().isReplica()
                && core.status.link() == HostStatus.Link.NEVER_SYNCED) {
            unsynced = true;
        }
    }

    /// Our data set has keys in `slots`.
    public void found(SlotSet slots) {
        Node myself = core.myself();
        boolean beingDeleted = core.keysAreBeingDeleted;
        core.keysAreBeingDeleted = false;
        if (!myself.isPrimary() || beingDeleted) {
            return;
        }
        boolean newCluster = core.table.primariesWithSlots() == (myself.leadsSlots() ? 1 : 0);
        var stale = SlotSet.builder();
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            Node owner = core.table.owner(slot);
            if (owner == myself || core.table.importing.containsKey(slot)) {
                continue;
            }
            if (core.records.isLossless()) {
                // The data node deletes only keys that the record does not keep.
                stale.add(slot);
            } else if (owner == null && newCluster) {
                core.table.bind(slot, myself);
                changed();
            } else if (owner == null || unsynced || lost.contains(slot)) {
                stale.add(slot);
            } else {
                core.table.importing.put(slot, owner);
                changed();
            }
        }
        SlotSet dropped = stale.build();
        if (!dropped.isEmpty()) {
            core.warn("deleting stale keys of slots that this node does not own slots=" + dropped);
            core.outbox.host(new Effect.DropSlotKeys(dropped));
        }
        unsynced = false;
        lost = SlotSet.EMPTY;
    }

    private void changed() {
        core.outbox.saveAndSync();
        core.topologyChanged();
    }
}
