// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The promise of lossless mode: the node that serves a slot has every acknowledged write of it. A write that a client has read counts as
/// acknowledged.
///
/// A reply shows only writes that `min-copies` nodes have stored, and that are in two memories or on a disk, unless its primary
/// has inherited them.
///
/// No fault excuses a loss. The promise ends only when an operator switches the mode off or accepts a loss.
final class LosslessInvariant {
    /// The first words of every failure of this invariant.
    static final String LOSS = "an acknowledged write is lost";

    /// The first words of a failure of `min-copies`.
    static final String TOO_FEW_COPIES = "a reply shows a write with too few copies";

    private final SimCluster cluster;
    private final Map<Integer, Write> acknowledged = new HashMap<>();

    private record Term(SimNode primary, long term) {}

    /// For each term, how much of its log each node has ever stored.
    private final Map<Term, Map<SimNode, Long>> stored = new HashMap<>();

    /// Shards whose operator has asked for asynchronous mode.
    private final Set<ShardId> switchedOff = new HashSet<>();

    /// Whether this cluster uses the mode. The invariants of asynchronous mode do not apply then.
    boolean isOn;

    LosslessInvariant(SimCluster cluster) {
        this.cluster = cluster;
    }

    int acknowledgedWrites(int slot) {
        return lastAcknowledged(slot).count;
    }

    Write lastAcknowledged(int slot) {
        return acknowledged.getOrDefault(slot, Write.NONE);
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
        cluster.nodes().forEach(node -> node.host.inSync.forgetRepliesInDoubt(record.keptSlots()));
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

    private static Term termOf(SimNode primary) {
        InSyncView.Leadership leadership = primary.host.inSync.tracker.leadership();
        return new Term(primary, leadership == null ? 0 : leadership.term());
    }

    /// `node` has a part of the log of `primary`.
    void stored(SimNode node, SimNode primary) {
        stored.computeIfAbsent(termOf(primary), _ -> new HashMap<>())
                .merge(node, node.host.inSync.durableOffset(), Math::max);
    }

    /// `primary` sends a reply that shows its log up to `offset`.
    void checkCopies(SimNode primary, long offset) {
        ShardRecord record = primary.view().inSync().record();
        long copies =
                stored.getOrDefault(termOf(primary), Map.of()).values().stream()
                        .filter(theirs -> theirs >= offset)
                        .count();
        boolean onlyInOneMemory = copies < 2 && primary.host.syncedOffset() < offset;
        if (record != null
                && record.lossless()
                && (copies < record.copiesMin() || onlyInOneMemory)) {
            throw cluster.failure(TOO_FEW_COPIES + ": n" + primary.index + " has " + copies);
        }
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
