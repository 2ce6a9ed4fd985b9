// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.SlotTransfer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides who owns slots that migrate between two lossless shards (ADR 37).
///
/// ```
/// source:  OFFERED --------------------> GIVEN -------------> (removed; keys deleted)
/// target:           (copies)  PREPARED -------> (removed; slots owned)
/// ```
///
/// Each step is a written record, and follows from the written record of the other shard. So any successor of either primary goes on
/// from there. No timeout undoes GIVEN. The source aborts by removing its offer, and a successor always does.
public final class SlotTransfers {
    /// The limit keeps a record small.
    private static final int TRANSFERS_MAX = 64;

    /// A migration that the data node of this primary works on.
    private static final class Offer {
        final ShardId target;
        final SlotSet slots;

        /// Whether the data node has stopped serving the slots, and has sent all their writes.
        boolean isComplete;

        /// The id of its transfer, 0 until that is proposed.
        long id;

        Offer(ShardId target, SlotSet slots) {
            this.target = target;
            this.slots = slots;
        }
    }

    private final Core core;
    private final Terms terms;
    private final List<Offer> offers = new ArrayList<>();

    /// Imports whose keys are committed, and that no record has yet.
    private final List<SlotTransfer> imports = new ArrayList<>();

    private long term;
    private long changesSeen;
    private long commands;

    SlotTransfers(Core core, Terms terms) {
        this.core = core;
        this.terms = terms;
    }

    /// {@return a number that rises with every command}
    long commands() {
        return commands;
    }

    /// {@return the slots that must not be served, because they may be given away at any moment}
    SlotSet stopped() {
        return offers.stream()
                .filter(offer -> offer.isComplete)
                .map(offer -> offer.slots)
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return the slots whose keys must be kept, although no record says so yet}
    SlotSet arrived() {
        return imports.stream().map(SlotTransfer::slots).reduce(SlotSet.EMPTY, SlotSet::union);
    }

    boolean isIdle() {
        return offers.isEmpty() && imports.isEmpty();
    }

    public CommandResult offer(ClusterCommand.OfferSlots command) {
        ShardRecord record = newest();
        ShardRecord target = peerOf(command.target());
        if (record == null || target == null) {
            return notLossless();
        }
        SlotSet slots = command.slots();
        if (!record.slots().containsAll(slots)
                || offers.stream().anyMatch(offer -> offer.slots.intersects(slots))
                || record.slotsIn(SlotTransfer.Stage.OFFERED).intersects(slots)
                || isFull(record)) {
            return busy();
        }
        offers.add(new Offer(target.shard(), slots));
        return accepted();
    }

    public CommandResult give(ClusterCommand.GiveSlots command) {
        for (Offer offer : offers) {
            if (offer.slots.equals(command.slots())) {
                offer.isComplete = true;
                return accepted();
            }
        }
        return CommandResult.error("These slots are not offered");
    }

    public CommandResult withdraw(ClusterCommand.WithdrawSlots command) {
        offers.removeIf(offer -> offer.slots.equals(command.slots()));
        return accepted();
    }

    public CommandResult prepare(ClusterCommand.PrepareSlots command) {
        ShardRecord record = newest();
        ShardRecord source = peerOf(command.source());
        if (record == null || source == null) {
            return notLossless();
        }
        if (record.keptSlots().union(arrived()).intersects(command.slots()) || isFull(record)) {
            return busy();
        }
        imports.add(
                new SlotTransfer(
                        SlotTransfer.Stage.PREPARED,
                        command.id(),
                        source.shard(),
                        command.slots(),
                        0));
        return accepted();
    }

    /// {@return our newest record if we hold a term and stay lossless, or else null}
    private @Nullable ShardRecord newest() {
        ShardRecord held = terms.held();
        ShardRecord newest = terms.pending() != null ? terms.pending() : held;
        return held != null && held.lossless() && newest != null && newest.lossless()
                ? newest
                : null;
    }

    private @Nullable ShardRecord peerOf(String primary) {
        Node node = core.table.find(primary);
        return node == null || node.shardId().equals(core.myself().shardId())
                ? null
                : core.records.losslessOf(node);
    }

    private boolean isFull(ShardRecord record) {
        return record.transfers().size() + offers.size() + imports.size() >= TRANSFERS_MAX;
    }

    private CommandResult accepted() {
        commands++;
        changesSeen = -1;
        return CommandResult.OK;
    }

    private static CommandResult notLossless() {
        return CommandResult.error(
                "Both shards must be in lossless mode, and this primary must hold its term");
    }

    private static CommandResult busy() {
        return CommandResult.error("An earlier migration is not finished yet" + Phrase.TRY_AGAIN);
    }

    /// Does what is due. Called at the end of every step of the engine.
    void step() {
        if (terms.held() == null || term != terms.firstTerm()) {
            term = terms.held() == null ? 0 : terms.firstTerm();
            offers.clear();
            imports.clear();
            changesSeen = -1;
        }
        ShardRecord record = terms.changeable();
        if (record == null || !record.lossless() || changesSeen == core.records.changes()) {
            return;
        }
        changesSeen = core.records.changes();
        ShardRecord next = record;
        for (SlotTransfer transfer : record.transfers()) {
            next =
                    switch (transfer.stage()) {
                        case OFFERED -> decide(next, transfer);
                        case PREPARED -> follow(next, transfer);
                        case GIVEN -> finish(next, transfer);
                    };
        }
        var transfers = new ArrayList<>(next.transfers());
        transfers.addAll(imports);
        imports.clear();
        for (Offer offer : offers) {
            // An id names one migration, so a record gets one new offer.
            if (offer.id == 0) {
                offer.id = record.version() + 1;
                transfers.add(
                        new SlotTransfer(
                                SlotTransfer.Stage.OFFERED,
                                offer.id,
                                offer.target,
                                offer.slots,
                                0));
                break;
            }
        }
        if (!transfers.equals(record.transfers())) {
            terms.propose(next.withSlots(next.slots(), transfers));
        }
    }

    /// The source gives the slots away when both data nodes are done.
    private ShardRecord decide(ShardRecord record, SlotTransfer transfer) {
        Offer offer =
                offers.stream().filter(one -> one.id == transfer.id()).findFirst().orElse(null);
        if (offer == null) {
            core.info("slot migration aborted slots=" + transfer.slots());
            return replace(record, transfer, null, record.slots());
        }
        ShardRecord target = core.records.of(transfer.peer()).writtenRecord();
        if (!offer.isComplete || target == null || counterpart(target, record, transfer) == null) {
            return record;
        }
        offers.remove(offer);
        core.info("giving slots away slots=" + transfer.slots() + " shard=" + transfer.peer());
        var given =
                new SlotTransfer(
                        SlotTransfer.Stage.GIVEN,
                        transfer.id(),
                        transfer.peer(),
                        transfer.slots(),
                        target.version());
        return replace(record, transfer, given, record.slots().minus(transfer.slots()));
    }

    /// The target does what the source has decided. A record that is older than the offer says nothing.
    private ShardRecord follow(ShardRecord record, SlotTransfer transfer) {
        ShardRecord source = core.records.of(transfer.peer()).writtenRecord();
        if (source == null || source.version() < transfer.id()) {
            return record;
        }
        SlotTransfer theirs = counterpart(source, record, transfer);
        if (theirs == null) {
            return replace(record, transfer, null, record.slots());
        }
        return theirs.stage() == SlotTransfer.Stage.GIVEN
                ? replace(record, transfer, null, record.slots().union(transfer.slots()))
                : record;
    }

    /// The source forgets the migration when the target has taken the slots.
    private ShardRecord finish(ShardRecord record, SlotTransfer transfer) {
        ShardRecord target = core.records.of(transfer.peer()).writtenRecord();
        boolean taken =
                target != null
                        && target.version() > transfer.peerVersion()
                        && counterpart(target, record, transfer) == null;
        return taken ? replace(record, transfer, null, record.slots()) : record;
    }

    /// {@return the entry of the other shard for the same migration, or null}
    private static @Nullable SlotTransfer counterpart(
            ShardRecord theirs, ShardRecord mine, SlotTransfer transfer) {
        boolean importing = transfer.stage() == SlotTransfer.Stage.PREPARED;
        for (SlotTransfer other : theirs.transfers()) {
            if (other.id() == transfer.id()
                    && other.peer().equals(mine.shard())
                    && other.slots().equals(transfer.slots())
                    && (other.stage() == SlotTransfer.Stage.PREPARED) != importing) {
                return other;
            }
        }
        return null;
    }

    private static ShardRecord replace(
            ShardRecord record, SlotTransfer old, @Nullable SlotTransfer next, SlotSet slots) {
        var transfers = new ArrayList<>(record.transfers());
        transfers.remove(old);
        if (next != null) {
            transfers.add(next);
        }
        return record.withSlots(slots, transfers);
    }
}
