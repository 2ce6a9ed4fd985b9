// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.persistence.api.SetAsideCopies;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Decides which keys of slots that have left this node may be deleted, and which are set aside first (ADR 68).
///
/// A key-by-key migration leaves no keys behind, and an atomic one marks its slots in the data set. Any other key of a slot of
/// another shard may be the last copy.
///
/// Thread: owned by the node's loop.
final class LostSlots {
    private final Keyspace keyspace;
    private final SetAsideCopies.Claimed claimed;

    /// Slots that have left, and whose keys are neither old copies nor claimed yet.
    private SlotSet undecided = SlotSet.EMPTY;

    /// Slots that have left during a migration that failed. They still have its mark.
    private SlotSet interrupted = SlotSet.EMPTY;

    /// Slots whose keys become old copies when they are set aside.
    private SlotSet awaitingCopy = SlotSet.EMPTY;

    LostSlots(Keyspace keyspace, SetAsideCopies.Claimed claimed) {
        this.keyspace = keyspace;
        this.claimed = claimed;
    }

    void add(SlotSet slots) {
        undecided = undecided.union(slots.minus(awaitingCopy));
    }

    void addInterrupted(SlotSet slots) {
        add(slots);
        interrupted = interrupted.union(slots);
    }

    /// {@return the slots whose keys must stay, even if they have the mark of a migration}
    SlotSet keptSlots() {
        return interrupted.union(awaitingCopy);
    }

    /// {@return the slots whose keys have become old copies}
    ///
    /// @param view that of a primary
    /// @param undisputed false while a replica may have replaced this node, and may have migrated the slots
    SlotSet decide(ClusterView view, boolean undisputed) {
        if (undecided.isEmpty() && awaitingCopy.isEmpty()) {
            return SlotSet.EMPTY;
        }
        SlotSet back =
                filter(
                        undecided.union(awaitingCopy),
                        slot -> view.isMine(slot) || view.importing().containsKey(slot));
        claimed.remove(back);
        undecided = undecided.minus(back);
        awaitingCopy = awaitingCopy.minus(back);

        SlotSet saved = awaitingCopy.minus(claimed.slots());
        SlotSet unmigrated = unmigrated(undecided);
        SlotSet foreign = filter(unmigrated, slot -> !isInShard(view.ownerOf(slot), view));
        SlotSet taken =
                filter(
                        foreign,
                        slot ->
                                undisputed
                                        && view.ownerOf(slot) != null
                                        && view.inSync().mayDelete(slot));
        SlotSet old = saved.union(undecided.minus(foreign)).minus(foreign);
        undecided = foreign.minus(taken);
        interrupted = interrupted.intersect(undecided);
        awaitingCopy = awaitingCopy.minus(saved).union(taken);
        claimed.add(taken);
        return old;
    }

    private static boolean isInShard(@Nullable NodeView owner, ClusterView view) {
        ShardId shard = view.me().shardId();
        return owner != null && shard != null && shard.equals(owner.shardId());
    }

    /// {@return the slots with keys that no migration has copied, and that the shard in which they were written no longer owns}
    ///
    /// @param stamp of the data's history
    SlotSet claimedFrom(HistoryStamp stamp, ClusterView view) {
        return filter(
                unmigrated(SlotSet.ALL),
                slot -> {
                    NodeView owner = view.ownerOf(slot);
                    ShardId shard = owner == null ? null : owner.shardId();
                    return shard == null || stamp.epoch() < 0 || stamp.isForeignTo(shard);
                });
    }

    private SlotSet unmigrated(SlotSet slots) {
        SlotSet migrated = keyspace.moving().slots().minus(keptSlots());
        return filter(slots.minus(migrated), slot -> keyspace.slotSize(slot) > 0);
    }

    /// The node has another role, so its new primary or the cluster bus decides about these keys.
    void clear() {
        claimed.remove(SlotSet.ALL);
        undecided = SlotSet.EMPTY;
        interrupted = SlotSet.EMPTY;
        awaitingCopy = SlotSet.EMPTY;
    }

    private static SlotSet filter(SlotSet slots, IntPredicate test) {
        var matching = SlotSet.builder();
        slots.forEach(slot -> {
            if (test.test(slot)) {
                matching.add(slot);
            }
        });
        return matching.build();
    }
}
