// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.SlotTransfer;
import dev.dunlin.clusterbus.wire.BusHeader;
import org.jspecify.annotations.Nullable;

/// Which nodes are primaries, and which are replicas of which primary; this node included.
///
/// Legal transitions of this node: `replica -> primary` by winning an election, by TAKEOVER, by
/// RESET; `primary -> replica` by losing its last slot to a node of newer epoch or by CLUSTER
/// REPLICATE; `replica -> replica` of another primary. Other nodes have the role that their own
/// headers say.
public final class Roles {
    private final Core core;
    private final Heartbeats heartbeats;
    private final WriteLease lease;
    private final Runnable endManualFailover;

    public Roles(Core core, Heartbeats heartbeats, WriteLease lease, Runnable endManualFailover) {
        this.core = core;
        this.heartbeats = heartbeats;
        this.lease = lease;
        this.endManualFailover = endManualFailover;
    }

    /// Takes the place of our primary: role, slots and epoch. All this is on disk before other
    /// nodes are notified.
    ///
    /// @param record the record that we have just written, or null in an asynchronous shard
    public void promote(long epoch, @Nullable ShardRecord record) {
        Node myself = core.myself();
        Node failed = myself.primary;
        myself.configEpoch = Math.max(myself.configEpoch, epoch);
        becomePrimary();
        // If we once voted for our own replacement, that vote is settled,
        // or we could not have been elected.
        myself.vote.settle();
        if (record != null && record.lossless()) {
            core.table.bind(inherited(record, failed), myself);
        } else if (failed != null) {
            core.table.bind(failed.slots(), myself);
        }
        core.outbox.host(new Effect.PromoteSelf(core.newStamp()));
        core.outbox.saveAndSync();
        core.topologyChanged();
        endManualFailover.run();
        lease.underNewEpoch();
        heartbeats.announceToAll();
        // Each voter gets our claims first, on the same link;
        // its answer to this ping confirms our lease.
        heartbeats.pingVoters();
        core.info("promoted epoch=" + myself.configEpoch + " slots=" + myself.slotCount());
    }

    /// Changes only the flags and relations.
    public void becomePrimary() {
        Node myself = core.myself();
        myself.clear(NodeFlags.REPLICA);
        myself.set(NodeFlags.PRIMARY);
        core.table.setPrimary(myself, null);
    }

    /// Makes this node a replica of `primary`.
    ///
    /// If our data is that of another shard, it is useless there, and the offset starts at zero;
    /// with the old offset we could win elections.
    public void replicate(Node primary) {
        replicate(primary, !ClusterTable.sameShard(core.myself(), primary));
    }

    /// @param fullSync whether our data is useless to a replica of `primary`
    public void replicate(Node primary, boolean fullSync) {
        Node myself = core.myself();
        boolean sameShard = ClusterTable.sameShard(myself, primary);
        if (fullSync) {
            core.table.migrating.clear();
            core.table.importing.clear();
            core.status = new HostStatus(0, primary.id(), HostStatus.Link.NO_DATA, 0);
        }

        myself.clear(NodeFlags.PRIMARY | NodeFlags.MIGRATE_TO);
        myself.set(NodeFlags.REPLICA);
        core.table.unbindAll(myself);
        core.table.setPrimary(myself, primary);
        myself.shardId(primary.shardId());
        endManualFailover.run();
        core.outbox.host(follow(primary, fullSync));
        if (fullSync || !sameShard) {
            core.outbox.saveAndSync();
        } else {
            // If a power cut undoes this, we restart in the same shard and hear of its primary
            // again.
            core.outbox.saves.sync();
        }
        core.topologyChanged();
        heartbeats.announceToAll();
        core.info("replicating primary=" + primary.id() + " fullSync=" + fullSync);
    }

    /// {@return the order to replicate from `primary`, by its numeric address if that is known}
    public static Effect.ReplicateFrom follow(Node primary, boolean fullSync) {
        String ip = primary.dialIp();
        return new Effect.ReplicateFrom(
                primary.id(), ip == null ? primary.address : primary.address.withIp(ip), fullSync);
    }

    /// Applies what `sender` says about its own role.
    public void heard(Node sender, BusHeader header) {
        if (header.isPrimary()) {
            if (sender.isReplica()) {
                becamePrimary(sender);
            }
            return;
        }
        Node primary = core.table.find(header.primary());
        if (primary != null && isFromBeforeElection(sender, primary, header)) {
            return;
        }
        if (sender.isPrimary()) {
            becameReplica(sender, primary, header);
        }
        if (primary != null && primary != sender && sender.primary != primary) {
            core.table.setPrimary(sender, primary);
            sender.shardId(primary.shardId());
            if (primary.isMyself()) {
                // After a power cut we must know which nodes may have newer data.
                core.outbox.saveAndSync();
            } else {
                core.outbox.save();
            }
            core.topologyChanged();
        }
        followGrandPrimary();
    }

    /// {@return whether a replica's header was overtaken, on the other link, by the news that it
    /// has replaced `primary`} Its siblings would go back to the old primary.
    private static boolean isFromBeforeElection(Node sender, Node primary, BusHeader header) {
        return sender.leadsSlots()
                && ClusterTable.sameShard(primary, sender)
                && header.configEpoch() < sender.configEpoch
                && header.currentEpoch() <= sender.configEpoch;
    }

    /// Records that another node is a primary now.
    public void becamePrimary(Node node) {
        boolean hadPrimary = node.primary != null;
        core.table.setPrimary(node, null);
        node.clear(NodeFlags.REPLICA);
        node.set(NodeFlags.PRIMARY);
        if (hadPrimary) {
            node.set(NodeFlags.MIGRATE_TO);
        }
        core.outbox.save();
        core.topologyChanged();
    }

    /// A primary has become a replica. If the new primary is known to be of the same shard, the
    /// slots stay where they are until the new primary claims them: without an owner in between,
    /// clients would be refused for no reason.
    private void becameReplica(Node sender, @Nullable Node primary, BusHeader header) {
        if (primary != null && ClusterTable.sameShard(primary, sender)) {
            boolean stale = sender.configEpoch > header.configEpoch();
            if (!stale && primary.isReplica() && !primary.isMyself()) {
                primary.configEpoch = Math.max(primary.configEpoch, header.configEpoch());
                becamePrimary(primary);
            }
        } else {
            core.table.unbindAll(sender);
        }
        sender.clear(NodeFlags.PRIMARY | NodeFlags.MIGRATE_TO);
        sender.set(NodeFlags.REPLICA);
        core.outbox.save();
        core.topologyChanged();
    }

    /// Our primary turned out to be a replica itself: replicas are never chained, so we follow its
    /// primary.
    private void followGrandPrimary() {
        Node myself = core.myself();
        Node primary = myself.primary;
        if (primary == null || !primary.isReplica()) {
            return;
        }
        Node grandPrimary = primary.primary;
        if (grandPrimary != null
                && grandPrimary != myself
                && grandPrimary.isPrimary()
                && (!core.records.bindsUs() || grandPrimary.shardId().equals(myself.shardId()))) {
            replicate(grandPrimary);
        }
    }

    /// {@return the slots that a replica takes when it replaces `failed` under `record`}
    /// Clients of slots that are being given away wait here until the target claims them.
    private static SlotSet inherited(ShardRecord record, @Nullable Node failed) {
        SlotSet given = record.slotsIn(SlotTransfer.Stage.GIVEN);
        return failed == null
                ? record.slots()
                : record.slots().union(given.intersect(failed.slots()));
    }
}
