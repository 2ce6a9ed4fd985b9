// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.ShardId;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.SlotSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The promise of lossless mode: the node that serves a slot has every acknowledged write of it. A write that a client has read counts as
/// acknowledged.
///
/// No fault excuses a loss. The promise ends only when an operator switches the mode off or accepts a loss.
final class LosslessInvariant {
    /// The first words of every failure of this invariant.
    static final String LOSS = "an acknowledged write is lost";

    private final SimCluster cluster;
    private final Map<Integer, Write> acknowledged = new HashMap<>();

    /// Shards whose operator has asked for asynchronous mode.
    private final Set<ShardId> switchedOff = new HashSet<>();

    /// Whether this cluster uses the mode. The invariants of asynchronous mode do not apply then.
    boolean isOn;

    LosslessInvariant(SimCluster cluster) {
        this.cluster = cluster;
    }

    int acknowledgedWrites(int slot) {
        return acknowledged.getOrDefault(slot, Write.NONE).count;
    }

    /// {@return whether `primary` would tell an operator that its shard is lossless}
    boolean isPromised(SimNode primary) {
        InSyncView.Leadership leadership = primary.view().inSync().leadership();
        return leadership != null
                && leadership.written().lossless()
                && !switchedOff.contains(primary.shard());
    }

    void switchedOff(ShardRecord record) {
        switchedOff.add(record.shard());
        givenUp(record);
    }

    void switchedOn(ShardId shard) {
        switchedOff.remove(shard);
    }

    /// An operator gives up the writes of this shard so far.
    void givenUp(ShardRecord record) {
        acknowledged.keySet().removeIf(record.keptSlots()::contains);
    }

    void acknowledged(SimNode node, int slot, Write history) {
        Write before = acknowledged.getOrDefault(slot, Write.NONE);
        if (switchedOff.contains(node.shard()) || before.contains(history)) {
            return;
        }
        if (!history.contains(before)) {
            throw cluster.failure(
                    LOSS
                            + ": n"
                            + node.index
                            + " acknowledges a write of slot "
                            + slot
                            + " without earlier acknowledged writes");
        }
        acknowledged.put(slot, history);
        cluster.nodes().forEach(this::check);
    }

    void check(SimNode node) {
        if (!isOn || !node.serves()) {
            return;
        }
        SlotSet slots = node.slots();
        for (int slot : DataSet.SLOTS) {
            Write needed = acknowledged.getOrDefault(slot, Write.NONE);
            if (slots.contains(slot) && !node.host.data.of(slot).contains(needed)) {
                throw cluster.failure(
                        LOSS
                                + ": n"
                                + node.index
                                + " serves slot "
                                + slot
                                + " without "
                                + (needed.count - node.host.data.of(slot).commonWith(needed).count)
                                + " of "
                                + needed.count
                                + " acknowledged writes");
            }
        }
    }
}
