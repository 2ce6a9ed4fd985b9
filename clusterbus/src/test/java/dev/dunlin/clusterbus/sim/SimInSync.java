// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Ancestry;
import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.engine.DiskWatch;
import dev.dunlin.clusterbus.engine.InDoubtWrites;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The part of a [SimHost] that lossless mode adds: the incarnation, acknowledgements, and replies that wait for the commit.
final class SimInSync {
    private static final long ACK_MICROS_MAX = 5_000;

    /// A reply that shows `history`, and may be sent when the log is committed up to `offset`.
    record Reply(int slot, Write history, long offset, int period, boolean isOfWrite) {}

    /// A reply that was in doubt, and what has become of it.
    record Decided(Reply reply, boolean isSent) {}

    private static final int PERIODS = 8;

    private final SimCluster cluster;
    private final SimNode node;
    private final SimHost host;
    private final SplittableRandom random;
    private final ArrayDeque<Reply> replies = new ArrayDeque<>();

    /// Whether this node has `appendfsync always`. Otherwise it acknowledges from memory.
    boolean syncsAlways = true;

    /// Whether the append-only file can be neither written nor synced.
    boolean diskIsStuck;

    /// Whether that is because all syncs hang, also those of nodes.conf. Otherwise the disk is full.
    boolean diskHangs;

    /// The end of the log when this node last began to commit.
    private long inheritedOffset;

    final List<Decided> decided = new ArrayList<>();
    private InDoubtWrites inDoubt = new InDoubtWrites(PERIODS);
    private Ancestry ancestry = new Ancestry();
    private boolean wasCutOff;

    /// For how long this process has run since its last period ended.
    private long doubtMs;

    CommitTracker tracker = new CommitTracker();
    long incarnation;

    /// The incarnation in the data files, 0 if there is none.
    private long storedIncarnation;

    private InSyncView view = InSyncView.ASYNC;

    SimInSync(SimCluster cluster, SimNode node, SimHost host, long seed) {
        this.cluster = cluster;
        this.node = node;
        this.host = host;
        this.random = new SplittableRandom(seed);
        this.incarnation = random.nextLong(1, Long.MAX_VALUE);
    }

    /// {@return whether this node has the data of `member`, or will have it when it starts}
    boolean is(Member member) {
        return member.node().equals(node.id())
                && member.incarnation() == (node.running() ? incarnation : storedIncarnation);
    }

    boolean isLossless() {
        return view.lossless();
    }

    boolean mayLead() {
        return !view.lossless() || tracker.leadership() != null;
    }

    /// {@return those of `slots` that it may serve}
    SlotSet servable(SlotSet slots) {
        InSyncView.Leadership leadership = view.leadership();
        if (!view.lossless()) {
            return slots;
        }
        if (leadership == null) {
            return SlotSet.EMPTY;
        }
        return leadership.slots().equals(slots) ? slots : slots.intersect(leadership.slots());
    }

    InSyncStatus status() {
        DiskWatch.State trouble = diskHangs ? DiskWatch.State.BACKLOGGED : DiskWatch.State.FAILING;
        // With `always`, the missing syncs show a stuck disk.
        tracker.observeDisk(
                diskIsStuck && !syncsAlways ? trouble : DiskWatch.State.WORKING,
                host.syncedOffset(),
                host.data.offset(),
                node.nowMs());
        Lineage lineage = isCommitting() ? lineage() : Lineage.NONE;
        return tracker.status(
                incarnation, acknowledges(), lineage, host.data.offset(), node.nowMs());
    }

    private boolean isCommitting() {
        return view.lossless() && tracker.leadership() != null;
    }

    private Lineage lineage() {
        return ancestry.lineage(host.histories());
    }

    private void endPeriod(long committed) {
        inDoubt.endPeriod(host.data.id(), host.data.offset(), committed);
        doubtMs = 0;
    }

    /// Does what the node's `InDoubtWatch` does.
    private void watchWritesInDoubt() {
        boolean cutOff =
                isCommitting()
                        && !node.view().lease().validAt(node.nowMs())
                        && !node.view().health().ok();
        if (cutOff && !wasCutOff) {
            endPeriod(tracker.committed());
        }
        wasCutOff = cutOff;
        NodeView primary = node.view().myPrimary();
        CommittedLog log = primary == null ? null : primary.log();
        if (log != null) {
            ancestry.heard(host.histories(), log.lineage());
            inDoubt.learn(log);
        }
        inDoubt.tick(node.config.nodeTimeoutMs(), node.nowMs());
        sendReplies();
        doubtMs += node.config.tickIntervalMs();
        // A tick after a freeze counts here, and not in the node.
        if (doubtMs > 2 * node.config.nodeTimeoutMs() && hasRepliesInDoubt()) {
            throw cluster.failure("a reply is in doubt for too long: n" + node.index);
        }
    }

    boolean hasRepliesInDoubt() {
        return replies.stream().anyMatch(reply -> reply.period() != inDoubt.period());
    }

    boolean hasWaitingWrites() {
        return replies.stream().anyMatch(Reply::isOfWrite);
    }

    /// The promise ends for the writes of these slots.
    void forgetRepliesInDoubt(SlotSet slots) {
        replies.removeIf(
                reply -> reply.period() != inDoubt.period() && slots.contains(reply.slot()));
    }

    void apply(InSyncView next) {
        boolean wasLossless = view.lossless();
        view = next;
        InSyncView.Leadership before = tracker.leadership();
        long committed = tracker.committed();
        tracker.apply(view, incarnation, host.data.offset(), node.nowMs());
        InSyncView.Leadership after = tracker.leadership();
        if (before != null && (after == null || after.term() != before.term())) {
            endPeriod(committed);
        }
        if (!wasLossless || before == null || after == null || after.term() != before.term()) {
            inheritedOffset = host.data.offset();
        }
        sendReplies();
    }

    /// Syncs the append-only file now and then, and acknowledges what this node has.
    void tick() {
        watchWritesInDoubt();
        if (view.record() == null || !syncsAlways) {
            storedIncarnation = 0;
        } else if (host.hasData() && !diskIsStuck && random.nextInt(4) != 0) {
            host.saveNow();
            storedIncarnation = incarnation;
        }
        if (tracker.isAlone() && !syncsAlways && !diskIsStuck && random.nextBoolean()) {
            host.saveNow();
        }
        if (acknowledges()) {
            cluster.lossless.stored(node, node);
            tracker.acknowledgedHere(durableOffset(), host.syncedOffset());
            sendReplies();
        }
    }

    private boolean acknowledges() {
        return view.record() != null
                && host.hasData()
                && (!syncsAlways || storedIncarnation == incarnation);
    }

    /// A client reads `slot`.
    void reply(int slot) {
        reply(slot, false);
    }

    /// A client has written to `slot`.
    void written(int slot) {
        reply(slot, true);
    }

    private void reply(int slot, boolean isOfWrite) {
        if (view.lossless() && cluster.lossless.isPromised(node)) {
            // The reply may be sent however late, so it must be fresh now.
            if (!host.data.of(slot).contains(cluster.lossless.lastAcknowledged(slot))) {
                throw cluster.failure(
                        LosslessInvariant.LOSS + ": n" + node.index + " makes a stale reply");
            }
            replies.add(
                    new Reply(
                            slot,
                            host.data.of(slot),
                            host.data.offset(),
                            inDoubt.period(),
                            isOfWrite));
            sendReplies();
        }
    }

    /// {@return up to where this node has the log as durably as its `appendfsync` promises}
    long durableOffset() {
        return syncsAlways ? host.syncedOffset() : host.data.offset();
    }

    boolean acceptsWrites() {
        return mayLead() && tracker.stall() == CommitTracker.Stall.NONE;
    }

    /// No lease is checked here: writes must be safe without one.
    private void sendReplies() {
        if (inDoubt.hasAny() && isCommitting()) {
            inDoubt.learn(new CommittedLog(lineage(), tracker.committed()));
        }
        replies.removeIf(
                reply -> reply.period() == inDoubt.period() ? commit(reply) : decide(reply));
    }

    private boolean commit(Reply reply) {
        boolean due = reply.offset() <= tracker.committed();
        if (due) {
            if (reply.offset() > inheritedOffset) {
                cluster.lossless.checkCopies(node, reply.offset());
            }
            send(reply);
        }
        return due;
    }

    private boolean decide(Reply reply) {
        InDoubtWrites.Outcome outcome = inDoubt.outcome(reply.period(), reply.offset());
        if (outcome == InDoubtWrites.Outcome.IN_DOUBT) {
            return false;
        }
        decided.add(new Decided(reply, outcome == InDoubtWrites.Outcome.COMMITTED));
        if (outcome == InDoubtWrites.Outcome.COMMITTED) {
            send(reply);
        }
        return true;
    }

    private void send(Reply reply) {
        cluster.lossless.acknowledged(node, reply.slot(), reply.history());
    }

    // ---- As a replica

    /// {@return whether this replica and `primary` both agree to a replication link}
    boolean mayLinkTo(SimNode primary) {
        SimInSync theirs = primary.host.inSync;
        return view.mayFollow(primary.id())
                && (!theirs.view.lossless() || theirs.tracker.accepts(termFor(primary)));
    }

    private long termFor(SimNode primary) {
        ShardRecord record = view.record();
        return record != null && record.primary().equals(primary.id()) ? record.term() : 0;
    }

    boolean mayFullySyncFrom(SimNode primary) {
        return primary.host.inSync.tracker.allowsFullSync(new Member(node.id(), incarnation));
    }

    /// A full sync deletes the data.
    void dataGoes() {
        storedIncarnation = 0;
        incarnation = random.nextLong(1, Long.MAX_VALUE);
    }

    void acknowledge(SimNode primary) {
        if (!acknowledges()) {
            return;
        }
        var member = new Member(node.id(), incarnation);
        long term = termFor(primary);
        long offset = durableOffset();
        cluster.lossless.stored(node, primary);
        SimInSync theirs = primary.host.inSync;
        CommitTracker receiver = theirs.tracker;
        String history = primary.host.data.id();
        cluster.clock.after(
                random.nextLong(ACK_MICROS_MAX),
                () -> {
                    // The connection ends with the primary's process, and with its history.
                    if (primary.running()
                            && !primary.frozen()
                            && theirs.tracker == receiver
                            && primary.host.data.id().equals(history)) {
                        receiver.acknowledged(
                                member, term, offset, primary.host.data.offset(), primary.nowMs());
                        theirs.sendReplies();
                    }
                });
    }

    /// This replica closes its link.
    void disconnect(SimNode primary) {
        if (primary.running() && !cluster.network.isCut(node.index, primary.index)) {
            primary.host.inSync.tracker.disconnected(new Member(node.id(), incarnation));
        }
    }

    // ---- The process

    /// A clean shutdown keeps the incarnation, whatever `appendfsync` is.
    void shutDown() {
        if (view.record() != null && host.hasData() && !diskIsStuck) {
            host.saveNow();
            storedIncarnation = incarnation;
        }
    }

    void loseFiles() {
        storedIncarnation = 0;
    }

    void die() {
        tracker = new CommitTracker();
        view = InSyncView.ASYNC;
        inDoubt = new InDoubtWrites(PERIODS);
        ancestry = new Ancestry();
        replies.clear();
    }

    void restart() {
        incarnation =
                storedIncarnation != 0 ? storedIncarnation : random.nextLong(1, Long.MAX_VALUE);
        storedIncarnation = syncsAlways ? storedIncarnation : 0;
    }
}
