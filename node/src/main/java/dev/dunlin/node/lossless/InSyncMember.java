// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeStall.Reason;
import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.engine.CommitTracker.Stall;
import dev.dunlin.clusterbus.engine.DiskWatch;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.durability.CommitProgress;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.observe.DurabilityFacts;
import dev.dunlin.node.observe.Stalls;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.sync.InSyncPolicy;
import dev.dunlin.node.replication.sync.ReplicaIdentity;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node as a member of its shard's in-sync set. As a replica it acknowledges writes. As the primary it tracks the commit offset.
///
/// In an asynchronous shard every method returns at once, and nothing waits.
///
/// Thread: owned by the node's loop.
public final class InSyncMember implements InSyncPolicy, CommitProgress {
    private static final Logger LOG = LoggerFactory.getLogger(InSyncMember.class);

    /// Writes wait while more than this is uncommitted, so that clients cannot outrun the members.
    private static final long UNCOMMITTED_BYTES_MAX = 16 << 20;

    /// The heap that a waiting message takes besides its text.
    private static final int MESSAGE_OVERHEAD_BYTES = 200;

    /// What the rest of the node does for this class.
    public interface Host {
        /// Retries the replies and commands that wait. Must not run them in this call.
        void retrySoon();

        /// This node has lost its term, so its uncommitted writes may be lost.
        void termLost();

        /// {@return whether this node is a primary with a valid lease at this instant}
        boolean holdsLease();

        /// {@return whether this node is a primary, and the cluster is up}
        boolean mayRegainLease();

        boolean isMigratingSlots();

        /// {@return whether a command, a transaction or a script is running}
        boolean isInCommand();

        DiskWatch.State diskState();

        /// {@return up to where the append-only file is synced}
        long syncedOffset();

        long nodeTimeoutMs();

        UncommittedKeys uncommittedKeys();

        /// Passes the status to the cluster bus.
        void report(InSyncStatus status, boolean urgent);
    }

    private final NodeLoop loop;
    private final Replication replication;
    private final ReplicationLog log;
    private final Incarnation incarnation;
    private final Stalls stalls;
    private final Host host;
    private final CommitTracker tracker = new CommitTracker();
    private final CommitStallRules stall = new CommitStallRules();
    private final CommitWaitTime progress = new CommitWaitTime();
    private final UncommittedKeys keys;
    private final CommitWaits messages = new CommitWaits();
    private final CommitWaits steps = new CommitWaits();
    private final CommitLatency latency = new CommitLatency();
    private final SlowCommits slowCommits = new SlowCommits();
    private final long waitingBytesMax = HeapBudget.queueBytesMax() / 2;
    private InSyncView view = InSyncView.ASYNC;
    private @Nullable NodeId myself;

    private final InDoubtWatch inDoubt;

    /// The [#revision] at which the waiting replies were last retried.
    private long retriedRevision;

    private long inheritedOffset;
    private long readWaits;
    private long tickMs;
    private long tickOffset;
    private long longestCommitNs;
    private boolean holdsWrites;
    private boolean dropsMessages;

    public InSyncMember(
            NodeLoop loop,
            Replication replication,
            Incarnation incarnation,
            Stalls stalls,
            Host host) {
        this.loop = loop;
        this.replication = replication;
        this.log = replication.log();
        this.incarnation = incarnation;
        this.stalls = stalls;
        this.host = host;
        this.keys = host.uncommittedKeys();
        this.inDoubt = new InDoubtWatch(replication);
    }

    /// Applies what the cluster bus has decided. Views come in order.
    public void viewChanged(ClusterView cluster) {
        myself = cluster.myself();
        if (cluster.inSync().serial() != view.serial()) {
            take(cluster.inSync());
        }
        if (view.lossless()) {
            noteCutOff();
            inDoubt.follow(cluster);
        }
    }

    private void noteCutOff() {
        inDoubt.observe(
                isCommitting() && !host.holdsLease() && !host.mayRegainLease(),
                tracker.committed());
    }

    private void take(InSyncView next) {
        boolean wasCommitting = isCommitting();
        view = next;
        if (next.record() != null) {
            replication.asPrimary().keepBacklog(true);
        }
        incarnation.require(next.record() != null, isAlone());
        apply(wasCommitting);
        replication.asReplica().inSyncChanged();
    }

    /// The newest record may not be written yet, so the written one counts too.
    private boolean isAlone() {
        InSyncView.Leadership leadership = view.leadership();
        return isOnlyMember(view.record())
                || (leadership != null && isOnlyMember(leadership.written()));
    }

    private boolean isOnlyMember(@Nullable ShardRecord record) {
        return record != null
                && record.members().size() == 1
                && record.members().getFirst().node().equals(myself);
    }

    /// This node has a new incarnation, or may acknowledge more.
    public void incarnationChanged() {
        if (view.record() != null) {
            apply(isCommitting());
        }
        report(true);
    }

    private void apply(boolean wasCommitting) {
        InSyncView.Leadership before = tracker.leadership();
        long committed = tracker.committed();
        tracker.apply(view, incarnation.value(), log.effectsOffset(), loop.steadyMs());
        InSyncView.Leadership after = tracker.leadership();
        boolean same = before != null && after != null && before.term() == after.term();
        if (!same) {
            inheritedOffset = log.effectsOffset();
            latency.cancel();
        }
        if (wasCommitting && !(same && view.lossless())) {
            messages.periodEnded(period(), log.effectsOffset());
            inDoubt.endPeriod(committed);
        }
        if (wasCommitting && !view.lossless()) {
            steps.release(0, Long.MAX_VALUE);
        } else if (wasCommitting && !same) {
            steps.clear();
            replication.asPrimary().closeFeeds();
            host.termLost();
        }
        if (!isCommitting()) {
            keys.stop();
        } else if (!wasCommitting || !same) {
            keys.start(log.effectsOffset());
        }
        if (!isCommitting() || !same) {
            stall.cause(Stall.NONE, loop.steadyMs());
        }
        advance();
        report(true);
        noteStall();
        host.retrySoon();
    }

    /// Called at each tick.
    public void tick() {
        incarnation.check();
        noteBusyTime();
        noteCutOff();
        inDoubt.writes.tick(host.nodeTimeoutMs(), loop.steadyMs());
        advance();
        if (view.record() == null) {
            return;
        }
        noteSlowCommit();
        tracker.observeDisk(
                host.diskState(), host.syncedOffset(), log.effectsOffset(), loop.steadyMs());
        report(false);
        noteStall();
        progress.observe(
                isCommitting() && uncommittedBytes() > 0, tracker.committed(), loop.steadyMs());
        if (stall.isStalled() && !host.isInCommand()) {
            stall.tick(
                    log.effectsOffset(),
                    tracker.committed(),
                    host.nodeTimeoutMs(),
                    loop.steadyMs());
            dropMessagesIfDue();
        }
    }

    /// The time that this node has spent in commands is no fault of a disk or a replica, and a replica will need it too.
    private void noteBusyTime() {
        long busyMs = loop.steadyMs() - tickMs - (host.isInCommand() ? 0 : NodeLoop.TICK_MS);
        tickMs = loop.steadyMs();
        boolean hasWritten = host.isInCommand() || log.effectsOffset() != tickOffset;
        tickOffset = log.effectsOffset();
        if (hasWritten && busyMs >= NodeLoop.TICK_MS) {
            tracker.wasBusy(busyMs, log.effectsOffset());
            latency.cancel();
        }
    }

    private void noteSlowCommit() {
        latency.tick(loop.steadyMs());
        longestCommitNs = latency.takeLongestNs();
        long tookMs = TimeUnit.NANOSECONDS.toMillis(longestCommitNs);
        // A commit that no tick has seen waiting was delayed by the loop itself.
        if (!slowCommits.waitsFor().isEmpty()) {
            long endMs = loop.clock().at(latency.longestEndNs());
            stalls.waited(Reason.ofCommit(slowCommits.waitsFor()), tookMs, endMs);
        }
        String cause = slowCommits.tick(tookMs, waitsFor(), loop.steadyMs());
        if (!cause.isEmpty()) {
            LOG.warn("slow commit ms={} waited_for={}", tookMs, cause);
        }
    }

    private String waitsFor() {
        if (!isCommitting() || isCommitted(log.effectsOffset())) {
            return "";
        }
        Member slowest = tracker.slowest();
        if (slowest != null) {
            return slowest.node().value();
        }
        return stall.cause() == Stall.COPIES ? "copies" : "disk";
    }

    /// {@return the longest commit that the last tick has found, once; else 0}
    public long takeLongestCommitNs() {
        long longest = longestCommitNs;
        longestCommitNs = 0;
        return longest;
    }

    /// {@return the end of the last write that this node has and knows to be committed; negative if it cannot tell now}
    public long committedWritesOffset(ClusterView cluster, HostStatus status) {
        NodeView primary = cluster.myPrimary();
        boolean told =
                primary != null
                        && primary.offsetIsCommitted()
                        && primary.id().equals(status.primary())
                        && status.link() == HostStatus.Link.UP;
        long committed = primary != null && told ? primary.offset() : tracker.committed();
        return Math.min(committed, log.effectsOffset());
    }

    /// A script must not see the rules of expiry change while it runs.
    private void noteStall() {
        Stall cause = tracker.stall();
        if (cause == stall.cause() || host.isInCommand()) {
            return;
        }
        stall.cause(cause, loop.steadyMs());
        switch (cause) {
            case NONE -> LOG.info("writes are accepted again");
            case COPIES ->
                    LOG.warn("writes are refused: fewer than min-copies members acknowledge");
            case DISK ->
                    LOG.warn(
                            "writes are refused: the append-only file cannot be written or synced");
        }
    }

    private void dropMessagesIfDue() {
        messages.release(log.effectsOffset(), tracker.committed());
        int dropped = hasTimedOut() ? messages.dropUncommitted(tracker.committed()) : 0;
        if (dropped > 0) {
            LOG.warn(
                    "messages for other nodes are dropped: the writes before them are not committed count={}",
                    dropped);
        }
    }

    private void report(boolean urgent) {
        // An asynchronous migration must end before the record gets its slots.
        boolean ready =
                incarnation.acknowledgedOffset() >= 0
                        && (view.lossless() || !host.isMigratingSlots());
        InSyncStatus status =
                tracker.status(
                        incarnation.value(),
                        ready,
                        isCommitting() ? inDoubt.lineage() : Lineage.NONE,
                        log.effectsOffset(),
                        loop.steadyMs());
        host.report(status, urgent || !status.late().isEmpty() || !status.absent().isEmpty());
    }

    /// Takes note of this node's own progress. Called before replies are sent, and when the disk has made progress.
    public void advance() {
        advanceCommits();
        if (inDoubt.writes.hasAny()) {
            learnFromOwnLog();
        }
        if (!messages.isEmpty() && !host.isInCommand()) {
            messages.settle(inDoubt.writes);
            messages.release(log.effectsOffset(), tracker.committed());
        }
        if (retriedRevision != revision()) {
            retriedRevision = revision();
            host.retrySoon();
        }
    }

    private void learnFromOwnLog() {
        if (isCommitting()) {
            inDoubt.committedHere(tracker.committed());
        } else if (!view.lossless() && host.holdsLease()) {
            // The mode is off, so the lease is all that a write needs.
            inDoubt.committedHere(log.effectsOffset());
        }
    }

    private void advanceCommits() {
        if (view.record() == null) {
            holdsWrites = false;
            return;
        }
        if (tracker.leadership() == null) {
            holdsWrites = false;
            replication.asReplica().acknowledgeIfDue();
            return;
        }
        tracker.acknowledgedHere(incarnation.acknowledgedOffset(), host.syncedOffset());
        latency.observe(log.effectsOffset(), tracker.committed(), loop.turnNs());
        if (isCommitting() && !host.isInCommand()) {
            // Otherwise the next writes would be answered before any member has them.
            Invariant.check(
                    tracker.committed() <= log.offset(), "only what is logged is committed");
            keys.advance(log.effectsOffset(), tracker.committed());
            if (!steps.isEmpty()) {
                steps.release(
                        log.effectsOffset(),
                        stall.isStalled() ? Long.MAX_VALUE : tracker.committed());
            }
        }
        boolean held = holdsWrites;
        holdsWrites =
                view.lossless()
                        && (uncommittedBytes() > UNCOMMITTED_BYTES_MAX
                                || messages.bytes() > waitingBytesMax / 2);
        if (held && !holdsWrites) {
            host.retrySoon();
        }
    }

    private long uncommittedBytes() {
        return isCommitting()
                ? Math.max(0, log.effectsOffset() - Math.max(tracker.committed(), inheritedOffset))
                : 0;
    }

    // ---- For commands ----

    @Override
    public boolean isLossless() {
        return view.lossless();
    }

    @Override
    public boolean isCommitting() {
        return view.lossless() && tracker.leadership() != null;
    }

    @Override
    public boolean isCommitted(long offset) {
        return isCommitting() && offset <= tracker.committed();
    }

    @Override
    public int period() {
        return inDoubt.writes.period();
    }

    @Override
    public int lastPeriod() {
        return inDoubt.writes.lastPeriod();
    }

    @Override
    public long lastOffset() {
        return inDoubt.writes.lastOffset();
    }

    @Override
    public Decision decide(int period, long offset) {
        return switch (inDoubt.writes.outcome(period, offset)) {
            case COMMITTED -> Decision.SEND;
            case IN_DOUBT -> Decision.WAIT;
            case GIVEN_UP -> Decision.ABORT;
        };
    }

    @Override
    public long revision() {
        return inDoubt.writes.revision();
    }

    @Override
    public boolean screensReads() {
        return stall.isSettled(log.effectsOffset());
    }

    @Override
    public boolean hasTimedOut() {
        return stall.hasTimedOut(log.effectsOffset());
    }

    @Override
    public void countReadWait() {
        readWaits++;
    }

    /// {@return whether writes must wait for the members}
    public boolean holdsWrites() {
        return holdsWrites;
    }

    /// {@return why this primary refuses writes although it holds its term}
    public Stall stall() {
        return stall.cause();
    }

    /// {@return whether this primary has writes that it cannot commit for now}
    public boolean hasStalledWrites() {
        return stall.isStalled() && !isCommitted(log.effectsOffset());
    }

    /// Runs `action` when all writes up to the end of this turn are committed or stalled, or never if this node loses its term.
    /// Runs it at once if nothing has to wait.
    public void afterCommit(Runnable action) {
        if (isCommitting()) {
            steps.add(0, action);
            host.retrySoon();
        } else {
            action.run();
        }
    }

    /// Publishes a message of `bytes` when all writes up to the end of this turn are committed. It is dropped if they are given up, and as
    /// on the bus if too many wait. A message that comes after the writes have stalled cannot be about them.
    public void publishAfterCommit(long bytes, Runnable publish) {
        if (!isCommitting() && messages.isEmpty()) {
            publish.run();
        } else if (messages.bytes() <= waitingBytesMax) {
            dropsMessages = false;
            if (!isCommitting() || screensReads()) {
                messages.addBehind(bytes + MESSAGE_OVERHEAD_BYTES, publish);
            } else {
                messages.add(bytes + MESSAGE_OVERHEAD_BYTES, publish);
            }
        } else if (!dropsMessages) {
            dropsMessages = true;
            LOG.warn(
                    "messages for other nodes are dropped: too many wait for a commit limit_bytes={}",
                    waitingBytesMax);
        }
    }

    /// {@return what INFO and the metrics show}
    public DurabilityFacts facts() {
        ShardRecord record = view.record();
        boolean member =
                record != null
                        && myself != null
                        && record.lossless()
                        && record.members().contains(new Member(myself, incarnation.value()));
        InSyncView.Leadership leadership = tracker.leadership();
        DurabilityFacts.State state = DurabilityFacts.State.OK;
        if (view.lossless() && leadership == null && !replication.isReplica()) {
            state =
                    member
                            ? DurabilityFacts.State.WAITING_FOR_KEEPERS
                            : DurabilityFacts.State.WAITING_FOR_MEMBER;
        } else if (stall.cause() == Stall.COPIES) {
            state = DurabilityFacts.State.WAITING_FOR_COPIES;
        } else if (stall.cause() == Stall.DISK) {
            state = DurabilityFacts.State.WAITING_FOR_DISK;
        } else if (progress.waitMs() >= host.nodeTimeoutMs() && tracker.isHeldUp()) {
            // The late member would have been dropped by now, if the record could be written.
            state = DurabilityFacts.State.WAITING_FOR_KEEPERS;
        }
        // The primary shows only what is written.
        return new DurabilityFacts(
                leadership == null ? record : leadership.written(),
                state,
                incarnation.isOnDisk(),
                member,
                uncommittedBytes(),
                progress.waitMs(),
                latency.samples(),
                latency.nanoseconds(),
                latency.p99Microseconds(),
                slowCommits.facts(),
                readWaits);
    }

    // ---- For replication ----

    @Override
    public boolean mayFollow(NodeId primary) {
        return view.mayFollow(primary);
    }

    @Override
    public @Nullable ReplicaIdentity identityFor(NodeId primary) {
        ShardRecord record = view.record();
        return record == null || myself == null || !record.primary().equals(primary)
                ? null
                : new ReplicaIdentity(new Member(myself, incarnation.value()), record.term());
    }

    @Override
    public long acknowledgedOffset() {
        return incarnation.acknowledgedOffset();
    }

    @Override
    public boolean mayFeed(@Nullable ReplicaIdentity replica) {
        return !view.lossless() || (replica != null && tracker.accepts(replica.term()));
    }

    @Override
    public boolean mayReplaceData(ReplicaIdentity replica) {
        boolean allowed = tracker.allowsFullSync(replica.member());
        if (!allowed) {
            report(true);
        }
        return allowed;
    }

    /// A replica does not know the commit offset.
    @Override
    public long exportableOffset() {
        boolean all =
                !view.lossless()
                        || replication.isReplica()
                        || tracker.committed() >= log.effectsOffset();
        return all ? Long.MAX_VALUE : tracker.committed();
    }

    /// The replies that this commits are sent at the end of the turn.
    @Override
    public void acknowledged(ReplicaIdentity replica, long offset) {
        tracker.acknowledged(
                replica.member(), replica.term(), offset, log.effectsOffset(), loop.steadyMs());
    }

    @Override
    public void disconnected(ReplicaIdentity replica) {
        tracker.disconnected(replica.member());
        report(false);
    }
}
