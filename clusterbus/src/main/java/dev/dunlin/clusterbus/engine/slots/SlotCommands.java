// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.slots;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.membership.Roles;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The CLUSTER subcommands about slots: ADDSLOTS, DELSLOTS, FLUSHSLOTS, SETSLOT.
///
/// None of them asks other nodes; if two nodes claim the same slot, their epochs decide later.
/// Error texts are Redis's.
public final class SlotCommands {
    private final Core core;
    private final Epochs epochs;
    private final Roles roles;
    private final Heartbeats heartbeats;

    public SlotCommands(Core core, Epochs epochs, Roles roles, Heartbeats heartbeats) {
        this.core = core;
        this.epochs = epochs;
        this.roles = roles;
        this.heartbeats = heartbeats;
    }

    public CommandResult addSlots(ClusterCommand.AddSlots command) {
        var slots = SlotSet.builder();
        CommandResult refusal = collect(command.ranges(), slots, true);
        if (refusal != null) {
            return refusal;
        }
        bindToMyself(slots.build());
        return changed();
    }

    private void bindToMyself(SlotSet slots) {
        core.table.importing.keySet().removeIf(slots::contains);
        core.table.bind(slots, core.myself());
    }

    public CommandResult delSlots(ClusterCommand.DelSlots command) {
        var slots = SlotSet.builder();
        CommandResult refusal = collect(command.ranges(), slots, false);
        if (refusal != null) {
            return refusal;
        }
        core.table.unbind(slots.build());
        return changed();
    }

    /// All or nothing: one slot that does not fit makes the whole command fail.
    private @Nullable CommandResult collect(
            List<SlotRange> ranges, SlotSet.Builder slots, boolean add) {
        for (SlotRange range : ranges) {
            for (int slot = range.first(); slot <= range.last(); slot++) {
                boolean bound = core.table.owner(slot) != null;
                if (add && bound) {
                    return CommandResult.error("Slot " + slot + " is already busy");
                }
                if (!add && !bound) {
                    return CommandResult.error("Slot " + slot + " is already unassigned");
                }
                if (slots.contains(slot)) {
                    return CommandResult.error("Slot " + slot + " specified multiple times");
                }
                slots.add(slot);
            }
        }
        return null;
    }

    public CommandResult flushSlots(ClusterCommand.FlushSlots command) {
        if (!command.databaseEmpty()) {
            return CommandResult.error("DB must be empty to perform CLUSTER FLUSHSLOTS.");
        }
        core.table.unbindAll(core.myself());
        return changed();
    }

    public CommandResult migrating(ClusterCommand.SetSlotMigrating command) {
        if (core.myself().isReplica()) {
            return onlyPrimaries();
        }
        if (core.table.owner(command.slot()) != core.myself()) {
            return CommandResult.error("I'm not the owner of hash slot " + command.slot());
        }
        Node target = core.table.find(command.node());
        if (target == null) {
            return CommandResult.error("I don't know about node " + command.node());
        }
        if (target.isReplica()) {
            return CommandResult.error("Target node is not a master");
        }
        core.table.migrating.put(command.slot(), target);
        return changed();
    }

    public CommandResult importing(ClusterCommand.SetSlotImporting command) {
        if (core.myself().isReplica()) {
            return onlyPrimaries();
        }
        if (core.table.owner(command.slot()) == core.myself()) {
            return CommandResult.error("I'm already the owner of hash slot " + command.slot());
        }
        Node source = core.table.find(command.node());
        if (source == null) {
            return CommandResult.error("I don't know about node " + command.node());
        }
        if (source.isReplica()) {
            return CommandResult.error("Target node is not a master");
        }
        core.table.importing.put(command.slot(), source);
        // Without this mark, a restart would delete the keys that are about to arrive.
        core.outbox.saveAndSync();
        return changed();
    }

    public CommandResult stable(ClusterCommand.SetSlotStable command) {
        if (core.myself().isReplica()) {
            return onlyPrimaries();
        }
        core.table.importing.remove(command.slot());
        core.table.migrating.remove(command.slot());
        return changed();
    }

    public CommandResult assign(ClusterCommand.SetSlotNode command) {
        Node myself = core.myself();
        if (myself.isReplica()) {
            return onlyPrimaries();
        }
        int slot = command.slot();
        Node target = core.table.find(command.node());
        if (target == null) {
            return CommandResult.error("Unknown node " + command.node());
        }
        if (target.isReplica()) {
            return CommandResult.error("Target node is not a master");
        }
        if (core.table.owner(slot) == target
                && !core.table.isUnclaimed(slot)
                && !core.table.migrating.containsKey(slot)
                && !core.table.importing.containsKey(slot)) {
            // The new owner's own news was faster.
            return CommandResult.OK;
        }
        boolean wasMine = core.table.owner(slot) == myself;
        if (wasMine && target != myself && command.keysInSlot() != 0) {
            return CommandResult.error(
                    "Can't assign hashslot "
                            + slot
                            + " to a different node while I still hold keys for this hash slot.");
        }
        if (command.keysInSlot() == 0) {
            core.table.migrating.remove(slot);
        }
        core.table.bind(slot, target);
        if (wasMine
                && target != myself
                && myself.slotCount() == 0
                && core.config.allowReplicaMigration()) {
            roles.replicate(target);
            core.outbox.saveAndSync();
        }
        Node source = target == myself ? core.table.importing.remove(slot) : null;
        if (source != null) {
            // The source forgets the slot next, so a power cut must not make us forget it too.
            core.outbox.saveAndSync();
            // The new epoch is what lets our claim win over the source's, everywhere.
            int margin = epochs.unnoticedBumpsMax(source);
            if (margin > 0 && myself.configEpoch <= source.configEpoch + margin) {
                epochs.takeAbove(core.table.maxEpoch() + margin);
            } else if (!epochs.bump()) {
                heartbeats.announceToAll();
            }
        }
        return changed();
    }

    public CommandResult take(ClusterCommand.TakeSlots command) {
        if (core.myself().isReplica()) {
            return onlyPrimaries();
        }
        Node source = core.table.find(command.source());
        SlotSet slots = command.slots();
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            if (source == null || core.table.owner(slot) != source) {
                return CommandResult.error("Slots are no longer owned by source node");
            }
        }
        if (source != null && core.mayBeReplaced(source)) {
            return CommandResult.error("The source node is being replaced");
        }
        if (core.table.maxEpoch() >= command.epochMax()) {
            return CommandResult.error("The epochs of the cluster have changed too much");
        }
        bindToMyself(slots);
        int margin = source == null ? 0 : epochs.unnoticedBumpsMax(source);
        epochs.takeAbove(Math.min(core.table.maxEpoch() + margin, command.epochMax() - 1));
        return changed();
    }

    public CommandResult keep(ClusterCommand.KeepSlots command) {
        if (core.myself().isReplica()) {
            return onlyPrimaries();
        }
        epochs.takeAbove(command.epochMax());
        return changed();
    }

    private static CommandResult onlyPrimaries() {
        return CommandResult.error("Please use SETSLOT only with masters.");
    }

    private CommandResult changed() {
        core.outbox.save();
        core.topologyChanged();
        return CommandResult.OK;
    }
}
