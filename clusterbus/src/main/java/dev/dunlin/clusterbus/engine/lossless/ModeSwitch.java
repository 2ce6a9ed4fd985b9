// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Switches lossless mode on and off for our shard, and changes its `min-copies`.
///
/// Switching on takes two records. The first is not lossless yet. Every node of the shard must store it, and from then on asks the keepers
/// before it leads. The second is lossless, with the primary as its only member. The replicas then join as usual.
public final class ModeSwitch {
    /// How many node timeouts a switch may take. After that the shard stays as it is.
    private static final int TIMEOUTS = 3;

    private final Core core;
    private final Terms terms;
    private final WriteLease lease;
    private final KeeperChoice keepers;
    private final SlotTransfers transfers;
    private ClusterCommand.@Nullable SetDurability wanted;
    private long deadlineMs;

    ModeSwitch(
            Core core,
            Terms terms,
            WriteLease lease,
            KeeperChoice keepers,
            SlotTransfers transfers) {
        this.core = core;
        this.terms = terms;
        this.lease = lease;
        this.keepers = keepers;
        this.transfers = transfers;
    }

    /// The answer OK says that the switch has begun. The [InSyncView] shows when it is done.
    public CommandResult set(ClusterCommand.SetDurability command) {
        ShardRecord held = terms.held();
        if (core.myself().isReplica()) {
            return CommandResult.error("This node is a replica. " + Phrase.SEND_TO_PRIMARY);
        }
        if (core.recovering || !lease.held() || (held == null && core.records.mine() != null)) {
            return CommandResult.error(
                    "This primary does not serve at the moment" + Phrase.TRY_AGAIN);
        }
        if (!command.lossless() && held != null && isMigrating(held)) {
            return CommandResult.error("A slot migration is not finished yet" + Phrase.TRY_AGAIN);
        }
        if (command.lossless() && held == null) {
            List<NodeId> chosen = keepers.choose();
            String obstacle = obstacle(chosen.size());
            if (obstacle != null) {
                return CommandResult.error("Lossless mode is not possible: " + obstacle);
            }
            terms.claim(new Terms.Claim(Terms.Purpose.SWITCH, null, chosen, _ -> {}));
        }
        wanted = command;
        deadlineMs = core.nowMs + TIMEOUTS * core.config.nodeTimeoutMs();
        return CommandResult.OK;
    }

    /// The answer OK says that both shards are lossless, or that ours has begun to switch.
    public CommandResult match(ClusterCommand.MatchDurability command) {
        Node source = core.table.find(command.source());
        if (source == null) {
            return CommandResult.error("I don't know about node " + command.source());
        }
        ShardRecord theirs = core.records.losslessOf(source);
        boolean isLossless = core.records.mine() != null;
        if (theirs == null || (!isLossless && core.myself().leadsSlots())) {
            return CommandResult.error(
                    "Slots migrate only between shards of the same durability. Run clusterctl durability lossless, or async");
        }
        if (isLossless || wanted != null) {
            return CommandResult.OK;
        }
        if (core.table.shardPeers().size() + 1 < theirs.copiesMin()) {
            return CommandResult.error(
                    "The source has min-copies "
                            + theirs.copiesMin()
                            + ". Add the replicas of this node before it gets slots");
        }
        return set(new ClusterCommand.SetDurability(true, theirs.copiesMin()));
    }

    private boolean isMigrating(ShardRecord record) {
        ShardRecord pending = terms.pending();
        return !record.transfers().isEmpty()
                || !transfers.isIdle()
                || (pending != null && !pending.transfers().isEmpty());
    }

    /// {@return why the mode cannot be switched on, or null}
    private @Nullable String obstacle(int keepersFound) {
        for (Node node : core.table.nodes()) {
            if (!node.isMyself()
                    && node.pings.answeredMs != 0
                    && !node.inHandshake()
                    && !node.header.isKeeperCapable) {
                return "node " + node.id() + " runs Redis or Valkey. Replace it";
            }
            ShardRecord theirs =
                    node.isMyself() || !node.isPrimary() ? null : core.records.losslessOf(node);
            if (theirs != null && theirs.slots().intersects(core.myself().slots())) {
                return "the lossless shard of node " + node.id() + " owns slots of this node";
            }
        }
        for (Node peer : core.table.shardPeers()) {
            if (!peer.linked() || peer.has(NodeFlags.PFAIL | NodeFlags.FAIL)) {
                return "node "
                        + peer.id()
                        + " of this shard does not answer. Start it, or remove it with CLUSTER FORGET";
            }
        }
        if (!core.table.migrating.isEmpty() || !core.table.importing.isEmpty()) {
            return "a slot is migrating or importing. Finish its migration first";
        }
        return keepersFound < ShardRecord.KEEPERS
                ? "it needs " + ShardRecord.KEEPERS + " reachable nodes as keepers. Add nodes"
                : null;
    }

    /// Does what is due. Called at the end of every step of the engine.
    void step() {
        if (wanted != null
                && (core.nowMs >= deadlineMs || (terms.held() == null && !terms.isClaiming()))) {
            if (wanted.lossless()) {
                core.warn(
                        "change of durability given up: a keeper, a node of this shard or the append-only file was not ready");
            }
            wanted = null;
            terms.withdraw(Terms.Purpose.SWITCH);
        }
        ShardRecord record = terms.changeable();
        if (record == null) {
            return;
        }
        if (wanted != null && wanted.lossless() && !record.lossless()) {
            switchOn(record, wanted.copiesMin());
        } else if (wanted != null && wanted.lossless()) {
            if (record.copiesMin() != wanted.copiesMin()) {
                terms.propose(record.withMode(true, wanted.copiesMin()));
            }
            wanted = null;
        } else if (!record.lossless() || (wanted != null && !isMigrating(record))) {
            core.warn("durability changes to=async");
            wanted = null;
            terms.propose(record.withMode(false, record.copiesMin()));
        }
    }

    private void switchOn(ShardRecord record, int copiesMin) {
        if (core.inSync.acknowledges()
                && lease.held()
                && core.table.shardPeers().stream()
                        .allMatch(peer -> RecordExchange.stores(peer, record))) {
            core.info("durability changes to=lossless min_copies=" + copiesMin);
            wanted = null;
            terms.propose(
                    record.withMode(true, copiesMin).withSlots(core.myself().slots(), List.of()));
        }
    }
}
