// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.membership.Roles;
import dev.dunlin.clusterbus.engine.slots.Epochs;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;

/// The rules of lossless mode (ADR 37), in the order in which they run. Read [Terms] first, then [InSyncSet] and [SlotTransfers].
///
/// Epochs and votes decide who tries to lead a shard, and where clients are sent. The shard's record decides who may commit, serve
/// a slot, or delete data.
public final class LosslessMode {
    public final Terms terms;
    public final RecordExchange exchange;
    public final SlotTransfers transfers;
    public final ModeSwitch modeSwitch;
    public final FirstSlots firstSlots;

    private final Core core;
    private final WriteLease lease;
    private final Roles roles;
    private final Epochs epochs;
    private final Departures departures;
    private final InSyncSet set;
    private final KeeperChoice keepers;
    private final InSyncViews views;
    private long slotsDueMs;

    public LosslessMode(
            Core core, HeaderComposer headers, WriteLease lease, Roles roles, Epochs epochs) {
        this.core = core;
        this.lease = lease;
        this.roles = roles;
        this.epochs = epochs;
        var writer = new RecordWriter(core, headers);
        terms = new Terms(core, writer, lease, new RecordSlots(core, epochs));
        exchange = new RecordExchange(core, headers, writer);
        departures = new Departures(core);
        set = new InSyncSet(core, terms, lease, departures);
        keepers = new KeeperChoice(core, terms, departures);
        transfers = new SlotTransfers(core, terms);
        modeSwitch = new ModeSwitch(core, terms, lease, keepers, transfers);
        firstSlots = new FirstSlots(core, terms, lease);
        views = new InSyncViews(core, terms, set, transfers);
    }

    public InSyncView view() {
        return views.view();
    }

    /// Lets the term holder change its record. Of several changes, the most urgent is proposed first.
    public void changeRecord() {
        followRecord();
        views.refresh();
        set.step(views.view().serial());
        transfers.step();
        modeSwitch.step();
        reclaimSlots();
        keepers.step();
        exchange.step();
        views.refresh();
    }

    /// A node without a term follows the primary of the record. While the mode is being switched, a primary finishes the switch.
    ///
    /// A replica needs this too: it may hear the claims of a new node before it learns that this node is of its shard.
    private void followRecord() {
        ShardRecord record = core.records.mine();
        Node myself = core.myself();
        if (myself.isReplica()) {
            terms.withdraw(Terms.Purpose.RESUMPTION);
            terms.withdraw(Terms.Purpose.SWITCH);
        }
        if (record == null || (myself.isReplica() && !record.lossless()) || terms.held() != null) {
            return;
        }
        Node named = core.table.find(record.primary());
        if (named != null
                && named.isPrimary()
                && !named.isFailed()
                && named.header.recoveringSinceMs == 0
                && named.configEpoch > myself.head().configEpoch
                && named.shardId().equals(myself.shardId())) {
            roles.replicate(named, false);
        } else if (!record.lossless() && !core.recovering) {
            terms.claim(new Terms.Claim(Terms.Purpose.RESUMPTION, null, List.of(), _ -> {}));
        }
    }

    /// Gossip has given slots of our record to another shard, or one claims them. The next written record claims them again; see [RecordSlots].
    private void reclaimSlots() {
        ShardRecord record = terms.changeable();
        if (record != null && core.nowMs >= slotsDueMs && lease.held()) {
            slotsDueMs = core.nowMs + core.config.heartbeatIntervalMs();
            if (!core.myself().slots().containsAll(record.slots())
                    || (record.lossless() && core.refusedClaimEpoch > core.myself().configEpoch)) {
                terms.propose(record);
            }
        }
    }

    public CommandResult release(ClusterCommand.ReleaseNode command) {
        Node node = core.table.find(command.node());
        if (node == null) {
            return CommandResult.error("Unknown node " + command.node());
        }
        departures.add(node.id());
        return CommandResult.OK;
    }

    /// Starts the shard from this node, whatever it may lack. If the keepers do not answer, new ones are chosen.
    ///
    /// The record counts a loss only if there may be one; see [LostKeepers] and [Terms].
    public CommandResult acceptLoss() {
        ShardRecord record = core.records.mine();
        if (record == null) {
            return CommandResult.error("This shard is not in lossless mode");
        }
        if (KeeperChoice.isReachable(terms.replacingKeepers(), core)) {
            return CommandResult.OK;
        }
        boolean hasKeepers = KeeperChoice.areReachable(record, core);
        Node primary = core.myself().primary;
        boolean isLed =
                primary != null && !primary.isFailed() && primary.header.recoveringSinceMs == 0;
        if (isLed || (terms.held() != null && hasKeepers)) {
            return CommandResult.error(
                    "This shard has a working primary, so there is no loss to accept");
        }
        ShardRecord held = terms.held();
        if (held != null && LostKeepers.areTheOnlyLoss(core, held, record)) {
            List<NodeId> chosen = keepers.choose();
            core.info("changing keepers from=" + record.keepers() + " to=" + chosen);
            terms.claim(new Terms.Claim(Terms.Purpose.KEEPERS, null, chosen, _ -> {}));
            return CommandResult.OK;
        }
        core.warn(
                "an operator accepts the loss of writes: this node becomes the only member of the in-sync set members="
                        + record.members()
                        + " new_keepers="
                        + !hasKeepers);
        terms.claim(
                new Terms.Claim(
                        Terms.Purpose.LOSS,
                        null,
                        hasKeepers ? List.of() : keepers.choose(),
                        this::takeOver));
        return CommandResult.OK;
    }

    private void takeOver(ShardRecord record) {
        if (core.myself().isReplica()) {
            epochs.takeAbove(core.table.maxEpoch());
            roles.promote(core.myself().configEpoch, record);
        }
    }
}
