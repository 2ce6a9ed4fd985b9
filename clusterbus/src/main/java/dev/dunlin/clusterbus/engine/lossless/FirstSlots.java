// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.Objects;

/// CLUSTER ADDSLOTS in a lossless shard that has no slots yet (ADR 37).
///
/// The slots enter the record first, and [RecordSlots] claims them once it is written. So no write to them is ever asynchronous.
public final class FirstSlots {
    private final Core core;
    private final Terms terms;
    private final WriteLease lease;

    FirstSlots(Core core, Terms terms, WriteLease lease) {
        this.core = core;
        this.terms = terms;
        this.lease = lease;
    }

    /// {@return whether the command is for this rule: the shard has no slots, or it has been given exactly these}
    public boolean handles(ClusterCommand.AddSlots command) {
        ShardRecord record = core.records.mine();
        return record != null
                && record.lossless()
                && core.myself().isPrimary()
                && record.transfers().isEmpty()
                && (record.slots().isEmpty() || record.slots().equals(slots(command)));
    }

    /// The answer OK says that the record is proposed. CLUSTER NODES shows the slots when it is written. The command may be repeated.
    public CommandResult add(ClusterCommand.AddSlots command) {
        SlotSet slots = slots(command);
        if (Objects.requireNonNull(core.records.mine()).slots().equals(slots)) {
            return CommandResult.OK;
        }
        SlotSet recorded = recorded();
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            if (core.table.owner(slot) != null || recorded.contains(slot)) {
                return CommandResult.error("Slot " + slot + " is already busy");
            }
        }
        ShardRecord record = terms.changeable();
        if (record == null || !record.lossless() || core.recovering || !lease.held()) {
            return CommandResult.error(
                    "This primary cannot change its record now" + Phrase.TRY_AGAIN);
        }
        core.info("taking first slots slots=" + slots);
        terms.propose(record.withSlots(slots, List.of()));
        return CommandResult.OK;
    }

    /// Gossip may not show the owner of a slot whose shard is down, but the shard's record does.
    private SlotSet recorded() {
        SlotSet slots = SlotSet.EMPTY;
        for (KeptRecord kept : core.records.all()) {
            ShardRecord record = kept.record();
            if (record != null && record.lossless()) {
                slots = slots.union(record.keptSlots());
            }
        }
        return slots;
    }

    private static SlotSet slots(ClusterCommand.AddSlots command) {
        var slots = SlotSet.builder();
        command.ranges().forEach(range -> slots.addAll(SlotSet.of(range)));
        return slots.build();
    }
}
