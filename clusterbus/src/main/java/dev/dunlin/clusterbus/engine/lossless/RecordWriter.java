// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.KeeperMessage;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Gets the keepers of our shard to promise a term, or to store a record. These are the two phases of Paxos.
///
/// One request is under way at a time. It is repeated until a majority agrees or one keeper has promised another term.
final class RecordWriter {
    private static final long REPEAT_MS = 100;

    /// How a request has ended.
    enum Outcome {
        /// It has not ended, or there is none.
        OPEN,
        /// A majority has promised the term. The `RecordStore` has the newest record of their answers.
        PROMISED,
        WRITTEN,
        REFUSED
    }

    private final Core core;
    private final HeaderComposer headers;
    private final TreeSet<NodeId> agreed = new TreeSet<>();
    private @Nullable ShardId shard;
    private long term;
    private long nonce;

    /// The keepers to ask for a promise instead of those of the newest record; usually empty.
    private List<NodeId> newKeepers = List.of();

    private @Nullable ShardRecord proposal;
    private boolean refused;
    private long sentMs;

    /// The highest term that a keeper has said it has promised.
    private long seenTerm;

    RecordWriter(Core core, HeaderComposer headers) {
        this.core = core;
        this.headers = headers;
    }

    boolean isIdle() {
        return shard == null;
    }

    long term() {
        return term;
    }

    /// Asks for promises for a term that is `step` above all that we know of.
    void claim(long step, List<NodeId> keepersInstead) {
        ShardId mine = core.myself().shardId();
        begin(mine, Math.max(seenTerm, core.records.of(mine).promisedTerm()) + step, null);
        seenTerm = term;
        nonce = core.random.nextLong(1, Long.MAX_VALUE);
        newKeepers = keepersInstead;
        send(mine);
    }

    void write(ShardRecord record) {
        begin(record.shard(), record.term(), record);
        core.records.store(record, false);
        send(record.shard());
    }

    void cancel() {
        shard = null;
    }

    private void begin(ShardId newShard, long newTerm, @Nullable ShardRecord newProposal) {
        shard = newShard;
        term = newTerm;
        proposal = newProposal;
        refused = false;
        agreed.clear();
    }

    /// `node` has told us what it stores, and for which attempt its promise is.
    void answered(NodeId node, KeptRecord theirs, long theirNonce) {
        if (!theirs.shard().equals(shard)) {
            return;
        }
        seenTerm = Math.max(seenTerm, theirs.promisedTerm());
        if (theirs.promisedTerm() > term) {
            refused = true;
        } else if (theirs.promisedTerm() == term && proposal == null && theirNonce != nonce) {
            refused = true;
        } else if (theirs.promisedTerm() == term
                && (proposal == null || proposal.equals(theirs.record()))) {
            agreed.add(node);
        }
    }

    /// Repeats the request if that is due. {@return how it has ended; the writer is then idle}
    Outcome poll() {
        ShardId asked = shard;
        if (asked == null) {
            return Outcome.OPEN;
        }
        ShardRecord newest = core.records.of(asked).record();
        if (refused || (proposal == null && newest != null && newest.term() >= term)) {
            shard = null;
            return Outcome.REFUSED;
        }
        if (quorums(asked).stream().allMatch(this::hasMajority)) {
            shard = null;
            return proposal == null ? Outcome.PROMISED : Outcome.WRITTEN;
        }
        if (core.nowMs - sentMs >= REPEAT_MS) {
            send(asked);
        }
        return Outcome.OPEN;
    }

    /// {@return the lists of keepers of which a majority must agree} An answer may bring a newer record with other keepers.
    private List<List<NodeId>> quorums(ShardId asked) {
        ShardRecord record = proposal != null ? proposal : core.records.of(asked).record();
        if (record == null || (proposal == null && !newKeepers.isEmpty())) {
            return List.of(newKeepers);
        }
        return record.nextKeepers().isEmpty()
                ? List.of(record.keepers())
                : List.of(record.keepers(), record.nextKeepers());
    }

    private boolean hasMajority(List<NodeId> keepers) {
        return keepers.stream().filter(agreed::contains).count() > keepers.size() / 2;
    }

    private void send(ShardId asked) {
        sentMs = core.nowMs;
        var missing = new TreeSet<NodeId>();
        quorums(asked).forEach(missing::addAll);
        missing.removeAll(agreed);
        for (NodeId id : missing) {
            Node keeper = core.table.find(id);
            if (keeper != null && keeper.isMyself()) {
                if (proposal == null) {
                    core.records.promise(asked, term, nonce);
                }
                answered(id, core.records.of(asked), core.records.nonce(asked));
            } else if (keeper != null) {
                core.outbox.send(keeper.links.outbound, request(asked));
            }
        }
    }

    private KeeperMessage request(ShardId asked) {
        if (proposal != null) {
            return new KeeperMessage(
                    headers.header(),
                    KeeperMessage.Kind.STORE,
                    new KeptRecord(asked, term, proposal, false),
                    0);
        }
        KeptRecord known = core.records.of(asked);
        return new KeeperMessage(
                headers.header(),
                KeeperMessage.Kind.PREPARE,
                new KeptRecord(asked, term, known.record(), known.written()),
                nonce);
    }
}
