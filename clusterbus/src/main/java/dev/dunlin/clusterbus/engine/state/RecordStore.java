// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The shard records that this node stores, and its promises as a keeper (ADR 37).
///
/// A node stores every record that is newer than its own, from any sender. A proposer counts the node only if its promised term is
/// still the proposer's. Nothing is ever removed: a former keeper's record leads a candidate to the present keepers.
public final class RecordStore {
    /// As many as a cluster can have nodes.
    private static final int SHARDS_MAX = ClusterTable.NODES_MAX;

    private final Core core;
    private final TreeMap<ShardId, KeptRecord> kept = new TreeMap<>();

    /// The attempt that got the last promise. A restart forgets it, so that the promise is not repeated.
    private final TreeMap<ShardId, Long> nonces = new TreeMap<>();

    private long changes;

    RecordStore(Core core, List<KeptRecord> loaded) {
        this.core = core;
        loaded.forEach(one -> kept.put(one.shard(), one));
    }

    public List<KeptRecord> all() {
        return List.copyOf(kept.values());
    }

    public KeptRecord of(ShardId shard) {
        KeptRecord found = kept.get(shard);
        return found == null ? KeptRecord.none(shard) : found;
    }

    public long nonce(ShardId shard) {
        return nonces.getOrDefault(shard, 0L);
    }

    /// {@return a number that rises whenever a record changes}
    public long changes() {
        return changes;
    }

    /// {@return the record of our shard if it is lossless or may be, or else null}
    public @Nullable ShardRecord mine() {
        return kept.isEmpty() ? null : of(core.myself().shardId()).activeRecord();
    }

    public boolean isLossless() {
        ShardRecord mine = mine();
        return mine != null && mine.lossless();
    }

    /// {@return whether the newest record that we know has us in its in-sync set}
    public boolean isMember() {
        ShardRecord mine = mine();
        return mine != null && mine.lossless() && mine.members().contains(core.asMember());
    }

    /// {@return whether our shard is lossless and we are not in its in-sync set}
    public boolean isExcluded() {
        return isLossless() && !isMember();
    }

    /// {@return whether we must stay in our shard, because it counts on our data}
    public boolean bindsUs() {
        ShardRecord mine = mine();
        return mine != null && mine.protectsData() && isMember();
    }

    /// {@return the lossless record of the shard that `primary` leads, or null}
    public @Nullable ShardRecord losslessOf(Node primary) {
        ShardRecord record = of(primary.shardId()).record();
        return record != null && record.lossless() ? record : null;
    }

    /// {@return the lossless records that own some of `slots`} A record of a shard that has left the cluster does not count.
    public List<ShardRecord> owning(SlotSet slots) {
        var found = new ArrayList<ShardRecord>();
        for (KeptRecord one : kept.values()) {
            ShardRecord record = one.record();
            if (record != null && record.lossless() && record.keptSlots().intersects(slots)) {
                Node primary = core.table.find(record.primary());
                if (primary != null && primary.shardId().equals(record.shard())) {
                    found.add(record);
                }
            }
        }
        return found;
    }

    /// {@return whether another node is of a lossless shard} Its header shows that before its record has arrived.
    public boolean isLossless(Node node) {
        return node.header.isInSync || losslessOf(node) != null;
    }

    /// {@return a record that needs `node` as a member or a keeper, or null}
    public @Nullable ShardRecord needing(NodeId node) {
        for (KeptRecord one : kept.values()) {
            if (needs(one.record(), node)) {
                return one.record();
            }
        }
        return outdatedAt(node);
    }

    private static boolean needs(@Nullable ShardRecord record, NodeId node) {
        return record != null
                && record.protectsData()
                && (record.hasMember(node) || record.hasKeeper(node));
    }

    /// {@return the record of our shard by which a working `node` still believes that it is needed} Once we have forgotten that node,
    /// nobody would tell it otherwise, and it would refuse CLUSTER RESET for ever.
    private @Nullable ShardRecord outdatedAt(NodeId id) {
        Node node = mine() != null && core.myself().leadsSlots() ? core.table.find(id) : null;
        KeptRecord theirs =
                node == null || node.has(NodeFlags.PFAIL | NodeFlags.FAIL)
                        ? null
                        : node.record.confirmedRecord;
        return theirs != null
                        && theirs.shard().equals(core.myself().shardId())
                        && needs(theirs.record(), id)
                ? theirs.record()
                : null;
    }

    /// Promises `term` to the attempt `nonce`, unless that term or a higher one is promised already.
    public void promise(ShardId shard, long term, long nonce) {
        KeptRecord old = of(shard);
        if (term > old.promisedTerm()
                && put(new KeptRecord(shard, term, old.record(), old.written()))) {
            nonces.put(shard, nonce);
            core.outbox.saves.syncPromise();
        }
    }

    /// Stores `record` if it is newer than ours, and notes whether it is written.
    public void store(ShardRecord record, boolean written) {
        KeptRecord old = of(record.shard());
        if (record.isNewerThan(old.record())) {
            long promised = Math.max(old.promisedTerm(), record.term());
            if (!put(new KeptRecord(record.shard(), promised, record, written))) {
                return;
            }
            if (promised != old.promisedTerm()) {
                nonces.remove(record.shard());
            }
            if (record.shard().equals(core.myself().shardId())) {
                core.outbox.saves.syncOwnRecord();
            } else if (record.hasKeeper(core.myself().id())) {
                core.outbox.saves.syncPromise();
            } else {
                core.outbox.saveSoon(core.nowMs);
            }
        } else if (written && !old.written() && record.equals(old.record())) {
            put(new KeptRecord(record.shard(), old.promisedTerm(), record, true));
            core.outbox.saveSoon(core.nowMs);
        }
    }

    /// CLUSTER RESET HARD: no record names the new id of this node.
    public void clear() {
        kept.clear();
        nonces.clear();
        changes++;
    }

    private boolean put(KeptRecord next) {
        if (kept.size() >= SHARDS_MAX && !kept.containsKey(next.shard())) {
            core.warn("table of shard records is full shard=" + next.shard());
            return false;
        }
        kept.put(next.shard(), next);
        changes++;
        return true;
    }
}
