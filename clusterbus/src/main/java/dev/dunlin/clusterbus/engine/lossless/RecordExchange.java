// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.KeeperMessage;
import org.jspecify.annotations.Nullable;

/// Answers requests as a keeper, and spreads the record of our shard.
///
/// A primary sends its written record to every node until that has confirmed it. A node that may have missed a record asks for it.
public final class RecordExchange {
    private static final long REPEAT_MS = 250;

    private final Core core;
    private final HeaderComposer headers;
    private final RecordWriter writer;
    private long changesSeen;
    private long dueMs;

    RecordExchange(Core core, HeaderComposer headers, RecordWriter writer) {
        this.core = core;
        this.headers = headers;
        this.writer = writer;
    }

    public void received(Link link, Node sender, KeeperMessage message) {
        KeptRecord theirs = message.kept();
        ShardRecord record = theirs.record();
        if (record != null) {
            core.records.store(record, theirs.written());
            learnShard(record);
        }
        if (message.kind() == KeeperMessage.Kind.REPLY) {
            writer.answered(sender.id(), theirs, message.nonce());
            if (theirs.shard().equals(core.myself().shardId())) {
                sender.record.confirmedRecord = theirs;
            }
            return;
        }
        if (message.kind() == KeeperMessage.Kind.PREPARE) {
            core.records.promise(theirs.shard(), theirs.promisedTerm(), message.nonce());
        }
        core.outbox.send(
                link,
                new KeeperMessage(
                        headers.header(),
                        KeeperMessage.Kind.REPLY,
                        core.records.of(theirs.shard()),
                        core.records.nonce(theirs.shard())));
    }

    /// A new replica of a dead primary cannot hear the id of its shard from that primary.
    private void learnShard(ShardRecord record) {
        Node myself = core.myself();
        Node primary = myself.primary;
        if (primary != null
                && primary.id().equals(record.primary())
                && primary.isFailed()
                && core.records.of(myself.shardId()).record() == null) {
            primary.shardId(record.shard());
            myself.shardId(record.shard());
            primary.touch();
            myself.touch();
            core.outbox.saves.syncOwnRecord();
            core.outbox.changed();
        }
    }

    /// Sends what we store about `shard`. The answer tells us what `node` stores.
    public void tell(@Nullable Node node, ShardId shard) {
        if (node != null && node.header.isKeeperCapable) {
            core.outbox.send(
                    node.links.outbound,
                    new KeeperMessage(
                            headers.header(), KeeperMessage.Kind.STORE, core.records.of(shard), 0));
        }
    }

    /// {@return whether `node` has confirmed that it stores `record`}
    static boolean stores(Node node, ShardRecord record) {
        return node.record.confirmedRecord != null
                && record.equals(node.record.confirmedRecord.record());
    }

    /// Does what is due. Called at the end of every step of the engine.
    void step() {
        boolean due = core.nowMs >= dueMs;
        if (!due && changesSeen == core.records.changes()) {
            return;
        }
        changesSeen = core.records.changes();
        dueMs = due ? core.nowMs + REPEAT_MS : dueMs;
        if (due && core.myself().leadsSlots()) {
            tellOrphans();
        }
        if (due) {
            askAboutDepartedShards();
        }
        KeptRecord kept = core.records.of(core.myself().shardId());
        ShardRecord record = kept.record();
        if (record == null) {
            return;
        }
        if (core.myself().isPrimary() && (kept.written() || writer.isIdle())) {
            announce(kept, record, due);
        }
        if (due && core.myself().isReplica() && kept.activeRecord() != null) {
            ask(record);
        }
    }

    /// No primary announces its record to the replicas of a failed one. An operator may want to accept a loss on one of them.
    private void tellOrphans() {
        for (Node node : core.table.nodes()) {
            Node primary = node.primary;
            if (primary != null
                    && primary.isFailed()
                    && !node.header.isInSync
                    && core.records.losslessOf(primary) != null) {
                tell(node, primary.shardId());
            }
        }
    }

    /// A shard that was emptied and has left announces its last record no more. A node that has missed it could never forget that shard's nodes.
    private void askAboutDepartedShards() {
        for (KeptRecord kept : core.records.all()) {
            ShardRecord record = kept.record();
            Node primary = record == null ? null : core.table.find(record.primary());
            if (record != null
                    && primary != null
                    && record.protectsData()
                    && hasLeft(primary, record)) {
                askKeepers(record);
            }
        }
    }

    private static boolean hasLeft(Node primary, ShardRecord record) {
        return !primary.shardId().equals(record.shard())
                || (!primary.leadsSlots() && primary.has(NodeFlags.PFAIL | NodeFlags.FAIL));
    }

    private void askKeepers(ShardRecord record) {
        for (Node node : core.table.nodes()) {
            if (record.hasKeeper(node.id())) {
                tell(node, record.shard());
            }
        }
    }

    private void announce(KeptRecord kept, ShardRecord record, boolean repeat) {
        for (Node node : core.table.nodes()) {
            KeptRecord theirs = node.record.confirmedRecord;
            boolean knows =
                    theirs != null && stores(node, record) && (theirs.written() || !kept.written());
            // A primary without a term keeps asking the keepers, because it may be in a newer
            // record.
            boolean mayKnowMore = repeat && core.recovering && record.hasKeeper(node.id());
            if ((!knows || mayKnowMore) && (repeat || !kept.equals(node.record.sentRecord))) {
                node.record.sentRecord = kept;
                tell(node, kept.shard());
            }
        }
    }

    /// A primary that the record does not name must learn of that. If our primary has failed, the keepers may know that we have joined.
    private void ask(ShardRecord record) {
        Node primary = core.myself().primary;
        if (primary != null && !primary.id().equals(record.primary())) {
            tell(primary, record.shard());
        }
        if (primary != null
                && primary.has(NodeFlags.PFAIL | NodeFlags.FAIL)
                && core.records.isExcluded()) {
            askKeepers(record);
        }
    }
}
