// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.slots;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.membership.Roles;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.Update;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Decides which slots belong to which node, by epochs alone (cluster spec, "Hash slots
/// configuration propagation").
///
/// A claim wins a slot that is unbound, no longer claimed by its owner, or claimed under an older
/// epoch. A slot that its owner stops claiming stays bound to it, so that clients are redirected
/// somewhere, but any other node can claim it.
///
/// A primary that has been replaced wins only slots that no node claims. It may have taken others
/// just before it died, without announcing it; with them it would stay a primary, and its shard
/// would be split in two (ADR 21). The same holds for one that has restarted, because its replica
/// may be elected at any moment.
///
/// An asynchronous node wins no slot of a lossless shard, whatever its epoch is (ADR 37).
public final class SlotOwnership {
    private final Core core;
    private final HeaderComposer headers;
    private final Roles roles;
    private final Epochs epochs;
    private final WriteLease lease;
    private final StrayKeys strayKeys;
    private final BiConsumer<Node, ShardId> sendRecord;

    public SlotOwnership(
            Core core,
            HeaderComposer headers,
            Roles roles,
            Epochs epochs,
            WriteLease lease,
            StrayKeys strayKeys,
            BiConsumer<Node, ShardId> sendRecord) {
        this.core = core;
        this.strayKeys = strayKeys;
        this.sendRecord = sendRecord;
        this.headers = headers;
        this.roles = roles;
        this.epochs = epochs;
        this.lease = lease;
    }

    /// The outcome for one claimed slot.
    public enum Claim {
        /// It is bound to the claimant already.
        CONFIRMED,
        /// It goes to the claimant.
        WON,
        /// It stays where it is.
        REFUSED
    }

    /// The rule for one slot, alone.
    public static Claim decide(
            boolean boundToClaimant, boolean unclaimed, long ownerEpoch, long claimEpoch) {
        if (boundToClaimant) {
            return Claim.CONFIRMED;
        }
        return unclaimed || ownerEpoch < claimEpoch ? Claim.WON : Claim.REFUSED;
    }

    /// A primary says that it owns `slots` under `epoch`, in its header or through an UPDATE.
    public void claimed(Node claimant, long epoch, SlotSet slots, boolean wasReplica) {
        if (claimant.isMyself()) {
            return;
        }
        ClusterTable table = core.table;
        boolean differs = !slots.equals(claimant.slots());
        if (!differs && !table.hasUnclaimed() && !wasReplica) {
            return;
        }
        Node head = core.myself().head();
        var lostByHead = SlotSet.builder();
        var lostByShard = SlotSet.builder();
        boolean rebound = false;
        table.confirmClaims(claimant, slots);
        SlotSet others = slots.minus(claimant.slots());
        if (!others.isEmpty() && !core.records.isLossless(claimant)) {
            others = withoutLosslessSlots(claimant, others, epoch);
        }
        if (!others.isEmpty()
                && (table.isReplaced(claimant) || claimant.header.recoveringSinceMs != 0)) {
            others = withoutLateClaims(claimant, others, epoch);
        }
        for (SlotRange run : table.runsOf(others)) {
            int slot = run.first();
            Node owner = table.owner(slot);
            long ownerEpoch = owner == null ? 0 : core.epochToBeat(owner, claimant);
            switch (decide(owner == claimant, table.isUnclaimed(slot), ownerEpoch, epoch)) {
                case CONFIRMED, REFUSED -> {}
                case WON -> {
                    if (owner == head) {
                        lostByHead.add(run);
                    }
                    if (owner != null && ClusterTable.sameShard(owner, head)) {
                        lostByShard.add(run);
                    }
                    openSlotsLost(run, claimant);
                    table.bindRun(run, claimant);
                    rebound = true;
                }
            }
        }
        table.relinquish(claimant.slots().minus(slots));
        followTargetFailover(claimant, slots);
        if (rebound) {
            // A new epoch is synced where it is learned. Slots that migrate one by one under the
            // same epoch are saved as by SETSLOT, which does not wait for the device.
            if (wasReplica) {
                core.outbox.syncEpochOf(claimant);
            } else {
                core.outbox.save();
            }
            core.topologyChanged();
        }
        if (rebound && core.myself().isReplica() && !ClusterTable.sameShard(claimant, head)) {
            strayKeys.lostByShard(lostByShard.build());
        }
        afterwards(claimant, epoch, head, lostByHead.build(), wasReplica);
    }

    /// The claimant gets the records that stand in its way. If one of ours is out of date, its answer brings the newer one.
    private SlotSet withoutLosslessSlots(Node claimant, SlotSet slots, long epoch) {
        SlotSet left = slots;
        for (ShardRecord record : core.records.owning(slots)) {
            left = left.minus(record.keptSlots());
            sendRecord.accept(claimant, record.shard());
            if (record.slots().intersects(slots) && record.primary().equals(core.myself().id())) {
                core.refusedClaimEpoch = Math.max(core.refusedClaimEpoch, epoch);
            }
        }
        return left;
    }

    /// {@return those of `slots` that a replaced or restarted primary may still win under `epoch`}
    ///
    /// We keep our own under a newer epoch, which tells it so. Without a lease we may not, and give
    /// the slots up: the majority may have accepted its claim.
    private SlotSet withoutLateClaims(Node claimant, SlotSet slots, long epoch) {
        Node myself = core.myself();
        var left = SlotSet.builder();
        boolean mine = false;
        for (SlotRange run : core.table.runsOf(slots)) {
            boolean late = core.table.isLateClaim(claimant, run.first());
            if (!late || core.table.owner(run.first()) == myself) {
                left.add(run);
                // The keys of a migrating slot are with the claimant already.
                mine |= late && within(core.table.migrating, run).size() < run.count();
            }
        }
        if (mine && epoch > myself.configEpoch && lease.held()) {
            core.warn(
                    "new configEpoch taken to override the claim of a replaced or restarted primary epoch="
                            + epoch);
            epochs.takeAbove(epoch);
        }
        return left.build();
    }

    /// Updates the migrating and importing marks of slots that have a new owner. They follow a
    /// failover on the other side, and are removed when the slot went elsewhere.
    private void openSlotsLost(SlotRange run, Node claimant) {
        if (!ClusterTable.sameShard(claimant, core.myself())) {
            within(core.table.migrating, run).clear();
        }
        SortedMap<Integer, Node> sources = within(core.table.importing, run);
        sources.values().removeIf(source -> !ClusterTable.sameShard(claimant, source));
        sources.replaceAll((_, _) -> claimant);
    }

    private static SortedMap<Integer, Node> within(SortedMap<Integer, Node> marks, SlotRange run) {
        return marks.subMap(run.first(), run.last() + 1);
    }

    private void followTargetFailover(Node claimant, SlotSet claimed) {
        ClusterTable table = core.table;
        for (Map.Entry<Integer, Node> open : List.copyOf(table.migrating.entrySet())) {
            Node target = open.getValue();
            if (!claimed.contains(open.getKey())
                    && target != claimant
                    && ClusterTable.sameShard(target, claimant)
                    && (target.isReplica() || target.configEpoch < claimant.configEpoch)) {
                table.migrating.put(open.getKey(), claimant);
                core.outbox.save();
            }
        }
    }

    private void afterwards(
            Node claimant, long epoch, Node head, SlotSet lost, boolean wasReplica) {
        Node myself = core.myself();
        boolean sameShard = ClusterTable.sameShard(claimant, myself);
        if (core.records.isLossless()) {
            // A lossless shard has one primary, and never follows another shard. RecordSlots
            // deletes the keys of slots that have left.
            // A replica that was reset is a primary without slots, and may have a higher epoch from
            // before it joined. If such a node was really elected, the record says so.
            boolean newer =
                    head.configEpoch < epoch && (claimant.slotCount() > 0 || head.slotCount() == 0);
            if (claimant.shardId().equals(myself.shardId())
                    && claimant != head
                    && (!lost.isEmpty() || newer)) {
                roles.replicate(claimant, false);
            }
            return;
        }
        boolean followWinner =
                !lost.isEmpty()
                        && head.slotCount() == 0
                        && (core.config.allowReplicaMigration() || sameShard);
        // Of two empty primaries of one shard, the one with the older epoch follows the other.
        boolean followNewer =
                lost.isEmpty()
                        && claimant != head
                        && head.slotCount() == 0
                        && claimant.slotCount() == 0
                        && sameShard
                        && head.configEpoch < epoch;
        // One that was away may hear of the new primary of its shard first, and only then that its
        // other slots had migrated to another shard.
        Node newPrimary =
                !lost.isEmpty() && head.slotCount() == 0 && !sameShard
                        ? core.table.newPrimaryOf(head)
                        : null;
        if (newPrimary != null) {
            roles.replicate(newPrimary, myself.isPrimary() && !strayKeys.keepsKeysOfNewPrimary());
        } else if (followWinner || followNewer) {
            if (myself.primary != claimant) {
                roles.replicate(claimant);
            }
        } else if (!lost.isEmpty() && head == myself && myself.isPrimary()) {
            if (sameShard && wasReplica) {
                strayKeys.lostToNewPrimary(lost);
            } else {
                core.outbox.host(new Effect.DropSlotKeys(lost));
            }
        }
    }

    /// Corrects a primary that claims a slot which another node owns under a newer epoch. One
    /// UPDATE at a time is enough: if the primary still claims too much, its next message shows it.
    public void correct(Node sender, BusHeader header) {
        if (!header.isPrimary() || header.slots().equals(sender.slots())) {
            return;
        }
        Node owner = newerOwner(header.slots().minus(sender.slots()), sender, header.configEpoch());
        if (owner != null) {
            sendUpdate(sender, owner);
        }
    }

    public void sendUpdate(Node to, Node owner) {
        core.outbox.send(
                to.links.outbound,
                new Update(
                        headers.header(),
                        owner.id(),
                        owner.configEpoch,
                        core.table.claimedSlots(owner)));
    }

    /// {@return the owner of the first of `slots` that is not `claimant`'s and is known under a
    /// newer epoch, or null}
    public @Nullable Node newerOwner(SlotSet slots, @Nullable Node claimant, long epoch) {
        for (SlotRange run : core.table.runsOf(slots)) {
            int slot = run.first();
            Node owner = core.table.owner(slot);
            if (owner != null
                    && owner != claimant
                    && !core.table.isUnclaimed(slot)
                    && owner.configEpoch > epoch) {
                return owner;
            }
        }
        return null;
    }

    /// Another node tells us which slots `subject` owns. We ignore it if that is this node.
    public void updateReceived(NodeId subject, long epoch, SlotSet slots) {
        Node node = core.table.find(subject);
        if (node == null || node.isMyself() || node.inHandshake()) {
            return;
        }
        // We may have learned the epoch from one of its replicas, without the slots.
        boolean slotsUnknown =
                node.configEpoch == epoch && node.isPrimary() && node.slotCount() == 0;
        if (node.configEpoch >= epoch && !slotsUnknown) {
            return;
        }
        boolean wasReplica = node.isReplica();
        if (wasReplica) {
            roles.becamePrimary(node);
        }
        node.configEpoch = epoch;
        node.touch();
        core.outbox.syncEpochOf(node);
        claimed(node, epoch, slots, wasReplica);
    }
}
