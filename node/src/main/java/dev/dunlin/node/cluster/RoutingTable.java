// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The slots that this node serves without further checks.
///
/// In a healthy cluster they cover nearly every command, so the check is a single memory access. Everything else goes to
/// [SlotRouter], which may be slower. A new table is built only when the parts of the view that it depends on have changed.
///
/// Immutable.
final class RoutingTable {
    private final SlotSet plain;
    private final SlotSet mine;
    private final Map<Integer, NodeId> migrating;
    private final boolean ok;
    private final boolean primary;
    private final long serial;
    private final SlotSet stopped;
    private final boolean keepsOthers;
    private final boolean leadsSlots;
    private final SlotSet ofShard;
    private final boolean unsharded;

    private RoutingTable(ClusterView view) {
        this.mine = view.me().slots();
        this.migrating = view.migrating();
        this.ok = view.health().ok();
        this.primary = view.isPrimary();
        InSyncView.Leadership leadership =
                view.inSync().lossless() ? view.inSync().leadership() : null;
        this.serial = view.inSync().serial();
        this.stopped = leadership == null ? SlotSet.EMPTY : mine.minus(leadership.slots());
        this.keepsOthers =
                leadership != null && !leadership.slots().containsAll(leadership.keptSlots());
        this.plain = ok ? kept(mine, migrating) : SlotSet.EMPTY;
        this.leadsSlots = primary && !mine.isEmpty();
        this.ofShard = view.myShardSlots();
        this.unsharded =
                view.me().endpoints().primary().isOpen()
                        && ofShard.count() == Slot.COUNT
                        && migrating.isEmpty()
                        && stopped.isEmpty();
    }

    private static SlotSet kept(SlotSet mine, Map<Integer, NodeId> migrating) {
        if (migrating.isEmpty()) {
            return mine;
        }
        var kept = mine.toBuilder();
        migrating.keySet().forEach(kept::remove);
        return kept.build();
    }

    /// {@return the table for `view`, or `before` itself when nothing that matters has changed}
    static RoutingTable of(ClusterView view, @Nullable RoutingTable before) {
        return before != null && before.fits(view) ? before : new RoutingTable(view);
    }

    /// {@return whether the cluster is up, and this node owns the slot and is not moving it to another node}
    boolean isPlain(int slot) {
        return plain.contains(slot);
    }

    boolean leadsSlots() {
        return leadsSlots;
    }

    boolean isUnsharded() {
        return unsharded;
    }

    SlotSet stopped() {
        return stopped;
    }

    boolean keepsOthers() {
        return keepsOthers;
    }

    /// Same as [ClusterView#isPrimary], which has to search among all nodes.
    boolean isPrimary() {
        return primary;
    }

    @SuppressWarnings("ReferenceEquality") // Consecutive views share what did not change.
    private boolean fits(ClusterView view) {
        return mine == view.me().slots()
                && ofShard == view.myShardSlots()
                && migrating.equals(view.migrating())
                && ok == view.health().ok()
                && serial == view.inSync().serial()
                && primary == view.isPrimary();
    }
}
