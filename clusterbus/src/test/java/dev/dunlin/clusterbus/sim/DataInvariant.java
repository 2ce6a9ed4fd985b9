// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The node that serves a slot has every write that had reached all live copies of its shard, and no deleted key returns.
///
/// A live copy is a running process of the shard, also one that is frozen or cut off. Only these events excuse a loss:
/// - No running process of the shard has the write any more, because all that had it have ended or left the shard.
/// - A restarted primary has waited ten node timeouts for a copy that it could not hear.
/// - With `cluster-replica-validity-factor 0`, a replica is elected with old data of its own shard.
/// - A slot was migrated while the target did not list a running node of its shard as its replica.
/// - The slot is disputed; see [ClusterInvariants#disputed].
final class DataInvariant {
    private static final int SILENT_TIMEOUTS = 10;

    private final SimCluster cluster;

    /// By slot, the last write that must not be lost.
    private final Map<Integer, Write> safe = new HashMap<>();

    /// By slot, the shard that served it last, and the shard that it is being migrated to.
    private final Map<Integer, ShardId> servedBy = new HashMap<>();

    private final Map<Integer, ShardId> migratedTo = new HashMap<>();

    /// By replication id, the shard whose primary began that history.
    private final Map<String, ShardId> histories = new HashMap<>();

    DataInvariant(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// {@return how many writes are protected at present}
    int safeWrites() {
        return safe.values().stream().mapToInt(write -> write.count).sum();
    }

    /// `node` answers clients for `slot`.
    void serves(SimNode node, int slot) {
        if (cluster.lossless.isOn || cluster.invariants.disputed.contains(slot)) {
            safe.remove(slot);
            return;
        }
        Write has = node.host.data.of(slot);
        Write needed = safe.getOrDefault(slot, Write.NONE);
        int kept = has.commonWith(needed).count;
        if (kept < needed.count) {
            throw cluster.failure(
                    "n"
                            + node.index
                            + " serves slot "
                            + slot
                            + " without "
                            + (needed.count - kept)
                            + " of "
                            + needed.count
                            + " writes that had reached all live copies; deleted keys that are back: "
                            + Integer.bitCount(has.keys & ~needed.keys));
        }
        servedBy.put(slot, shardOf(node));
        if (!node.host.inUse.contains(slot) || shardOf(node).equals(migratedTo.get(slot))) {
            migratedTo.remove(slot);
        }
        advance(node, slot, copiesOf(shardOf(node)));
    }

    /// A replica has got writes of `primary`.
    void replicated(SimNode primary) {
        if (!primary.serves()) {
            return;
        }
        for (int slot : DataSet.SLOTS) {
            if (primary.slots().contains(slot)
                    && shardOf(primary).equals(servedBy.get(slot))
                    && !cluster.invariants.disputed.contains(slot)) {
                advance(primary, slot, copiesOf(shardOf(primary)));
            }
        }
    }

    private void advance(SimNode primary, int slot, List<SimNode> copies) {
        Write common = primary.host.data.of(slot);
        for (SimNode copy : copies) {
            Write theirs = copy.host.data.of(slot);
            if (theirs.count <= safe.getOrDefault(slot, Write.NONE).count) {
                return;
            }
            common = common.commonWith(theirs);
        }
        safe.merge(slot, common, (old, now) -> now.count > old.count ? now : old);
    }

    /// Keys of `slot` arrive one by one at `node`, where they are merged with what it has.
    void merges(SimNode node, int slot, Write arriving) {
        if ((node.host.data.of(slot).keys & ~arriving.keys) != 0
                && !cluster.invariants.disputed.contains(slot)) {
            throw cluster.failure("deleted keys of slot " + slot + " return on n" + node.index);
        }
    }

    /// `target` is about to take `slot`.
    void migrates(int slot, SimNode target) {
        migratedTo.put(slot, shardOf(target));
        for (SimNode copy : copiesOf(shardOf(target))) {
            var seen = target.view().node(copy.id());
            if (seen == null || (copy != target && !target.id().equals(seen.primary()))) {
                safe.computeIfPresent(
                        slot, (_, write) -> write.commonWith(copy.host.data.of(slot)));
            }
        }
    }

    /// A process has ended or has left its shard.
    void copyLost() {
        for (int slot : DataSet.SLOTS) {
            keepWhatIsLeft(slot, servedBy.get(slot), _ -> true);
            keepWhatIsLeft(slot, migratedTo.get(slot), _ -> true);
        }
    }

    private void keepWhatIsLeft(int slot, @Nullable ShardId shard, Predicate<SimNode> counts) {
        Write needed = safe.get(slot);
        if (shard == null || needed == null) {
            return;
        }
        Write best = Write.NONE;
        for (SimNode copy : copiesOf(shard)) {
            Write has = copy.host.ownData().of(slot).commonWith(needed);
            best = counts.test(copy) && has.count > best.count ? has : best;
        }
        safe.put(slot, best);
    }

    /// `node`, which has restarted as a primary, goes on as one or nominates a replica.
    void recovered(SimNode node) {
        if (node.upMs() >= SILENT_TIMEOUTS * node.config.nodeTimeoutMs()) {
            keepOnly(shardOf(node), copy -> copy == node || node.hasHeard(copy));
        }
    }

    /// `node` was elected. A new replica may have synced before it heard the id of its shard, so that of `primary` counts too.
    void elected(SimNode node, @Nullable SimNode primary) {
        ShardId origin = histories.get(node.host.data.id());
        if (!shardOf(node).equals(origin)
                && (primary == null || !shardOf(primary).equals(origin))) {
            throw cluster.failure("n" + node.index + " was elected without data of its shard");
        }
        if (node.config.replicaValidityFactor() == 0 && !node.host.hasSynced()) {
            keepOnly(shardOf(node), copy -> copy == node);
        }
    }

    private void keepOnly(ShardId shard, Predicate<SimNode> counts) {
        for (int slot : DataSet.SLOTS) {
            if (shard.equals(servedBy.get(slot)) || shard.equals(migratedTo.get(slot))) {
                keepWhatIsLeft(slot, shard, counts);
            }
        }
    }

    void historyBegins(SimNode primary) {
        histories.put(primary.host.data.id(), shardOf(primary));
    }

    /// Checks every slot that `node` serves now.
    void check(SimNode node) {
        SlotSet slots = node.slots();
        for (int slot : DataSet.SLOTS) {
            if (slots.contains(slot)) {
                serves(node, slot);
            }
        }
    }

    private List<SimNode> copiesOf(ShardId shard) {
        var copies = new ArrayList<SimNode>();
        for (SimNode node : cluster.nodes()) {
            if (node.running() && !node.retired && shard.equals(node.shard())) {
                copies.add(node);
            }
        }
        return copies;
    }

    private static ShardId shardOf(SimNode node) {
        return Objects.requireNonNull(node.shard());
    }
}
