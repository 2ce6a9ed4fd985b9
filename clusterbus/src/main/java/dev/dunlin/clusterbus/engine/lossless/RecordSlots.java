// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.slots.Epochs;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.SlotTransfer;
import org.jspecify.annotations.Nullable;

/// Makes the slots that this primary claims in gossip agree with its written record. In lossless mode, gossip only routes clients.
final class RecordSlots {
    private final Core core;
    private final Epochs epochs;

    RecordSlots(Core core, Epochs epochs) {
        this.core = core;
        this.epochs = epochs;
    }

    /// Call this right after `record` was written. Only then is it certain that no other node has moved these slots on.
    ///
    /// @param before the previous record of this leadership, or null
    void apply(@Nullable ShardRecord before, ShardRecord record) {
        Node myself = core.myself();
        SlotSet missing = record.slots().minus(myself.slots());
        SlotSet surplus =
                myself.slots()
                        .minus(record.slots())
                        .minus(record.slotsIn(SlotTransfer.Stage.GIVEN));
        core.table.unbind(surplus);
        core.table.bind(missing, myself);
        if (!missing.isEmpty() || core.refusedClaimEpoch > myself.configEpoch) {
            epochs.takeAbove(core.table.maxEpoch());
            core.info(
                    "slots of the record claimed slots="
                            + missing
                            + " epoch="
                            + myself.configEpoch);
        }
        if (!missing.isEmpty() || !surplus.isEmpty()) {
            core.outbox.save();
            core.topologyChanged();
        }
        SlotSet released =
                before == null
                        ? surplus
                        : before.keptSlots().minus(record.keptSlots()).union(surplus);
        if (!released.isEmpty()) {
            core.outbox.host(new Effect.DropSlotKeys(released));
        }
    }
}
