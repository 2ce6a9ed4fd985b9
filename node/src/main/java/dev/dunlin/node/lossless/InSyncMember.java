// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.durability.CommitProgress;
import dev.dunlin.node.heap.HeapBudget;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.observe.DurabilityFacts;
import dev.dunlin.node.replication.InSyncPolicy;
import dev.dunlin.node.replication.ReplicaIdentity;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.ReplicationLog;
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

        boolean isMigratingSlots();

        boolean isInScript();

        /// Passes the status to the cluster bus.
        void report(InSyncStatus status, boolean urgent);
    }

    private final NodeLoop loop;
    private final Replication replication;
    private final ReplicationLog log;
    private final Incarnation incarnation;
    private final Host host;
    private final CommitTracker tracker = new CommitTracker();
    private final CommitWaits waits = new CommitWaits();
    private final CommitLatency latency = new CommitLatency();
    private final long waitingBytesMax = HeapBudget.queueBytesMax() / 2;
    private InSyncView view = InSyncView.ASYNC;
    private @Nullable NodeId myself;

    /// The commit offsets of the last leadership. Replies that it has covered may still be sent.
    private long formerCommitted = CommitTracker.NOTHING;

    private long formerCommittedWithCopies = CommitTracker.NOTHING;
    private long inheritedOffset;
    private boolean holdsWrites;
    private boolean dropsMessages;

    public InSyncMember(
            NodeLoop loop, Replication replication, Incarnation incarnation, Host host) {
        this.loop = loop;
        this.replication = replication;
        this.log = replication.log();
        this.incarnation = incarnation;
        this.host = host;
    }

    /// Applies what the cluster bus has decided. Views come in order.
    public void viewChanged(ClusterView cluster) {
        myself = cluster.myself();
        InSyncView next = cluster.inSync();
        if (next.serial() == view.serial()) {
            return;
        }
        boolean wasCommitting = isCommitting();
        view = next;
        if (next.record() != null) {
            replication.keepBacklog(true);
        }
        incarnation.isNeeded(next.record() != null);
        apply(wasCommitting);
        replication.inSyncChanged();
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
        long committedWithCopies = tracker.committedWithCopies();
        tracker.apply(view, incarnation.value(), log.effectsOffset(), loop.steadyMs());
        InSyncView.Leadership after = tracker.leadership();
        boolean same = before != null && after != null && before.term() == after.term();
        if (!same) {
            inheritedOffset = log.effectsOffset();
            latency.cancel();
        }
        if (wasCommitting && !view.lossless()) {
            // The mode is off, so nothing waits for a commit any more.
            formerCommitted = log.effectsOffset();
            formerCommittedWithCopies = formerCommitted;
            waits.release(0, Long.MAX_VALUE);
        } else if (wasCommitting && !same) {
            formerCommitted = committed;
            formerCommittedWithCopies = committedWithCopies;
            waits.clear();
            replication.closeFeeds();
            host.termLost();
        }
        advance();
        report(true);
        host.retrySoon();
    }

    /// Called at each tick.
    public void tick() {
        incarnation.check();
        advance();
        if (view.record() != null) {
            report(false);
        }
    }

    private void report(boolean urgent) {
        // An asynchronous migration must end before the record gets its slots.
        boolean ready =
                incarnation.acknowledgedOffset() >= 0
                        && (view.lossless() || !host.isMigratingSlots());
        InSyncStatus status =
                tracker.status(incarnation.value(), ready, log.effectsOffset(), loop.steadyMs());
        host.report(status, urgent || !status.late().isEmpty() || !status.absent().isEmpty());
    }

    /// Takes note of this node's own progress. Called before replies are sent, and when the disk has made progress.
    public void advance() {
        if (view.record() == null) {
            holdsWrites = false;
            return;
        }
        if (tracker.leadership() == null) {
            holdsWrites = false;
            replication.acknowledgeIfDue();
            return;
        }
        tracker.acknowledgedHere(incarnation.acknowledgedOffset());
        latency.observe(log.effectsOffset(), tracker.committed(), loop.turnNs());
        if (!waits.isEmpty() && !host.isInScript()) {
            waits.release(log.effectsOffset(), tracker.committedWithCopies());
        }
        boolean held = holdsWrites;
        holdsWrites =
                view.lossless()
                        && (uncommittedBytes() > UNCOMMITTED_BYTES_MAX
                                || waits.bytes() > waitingBytesMax / 2);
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

    public boolean isLossless() {
        return view.lossless();
    }

    @Override
    public boolean isCommitting() {
        return view.lossless() && tracker.leadership() != null;
    }

    @Override
    public boolean isCommitted(long offset, boolean written) {
        if (isCommitting()) {
            return offset <= (written ? tracker.committedWithCopies() : tracker.committed());
        }
        return offset <= (written ? formerCommittedWithCopies : formerCommitted);
    }

    /// {@return whether writes must wait for the members}
    public boolean holdsWrites() {
        return holdsWrites;
    }

    /// {@return whether writes are refused, because the in-sync set has fewer than `min-copies` members}
    public boolean lacksCopies() {
        InSyncView.Leadership leadership = tracker.leadership();
        return leadership != null && view.lossless() && !leadership.hasEnoughCopies();
    }

    /// Runs `action` when all writes up to the end of this turn are committed, or never if this node loses its term. Runs it at once
    /// if nothing has to wait.
    public void afterCommit(Runnable action) {
        if (isCommitting()) {
            waits.add(0, action);
            host.retrySoon();
        } else {
            action.run();
        }
    }

    /// Same as [#afterCommit], for a message of `bytes`. As on the bus, the message is dropped if too many wait.
    public void publishAfterCommit(long bytes, Runnable publish) {
        if (!isCommitting()) {
            publish.run();
        } else if (waits.bytes() <= waitingBytesMax) {
            dropsMessages = false;
            waits.add(bytes + MESSAGE_OVERHEAD_BYTES, publish);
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
        } else if (lacksCopies()) {
            state = DurabilityFacts.State.WAITING_FOR_COPIES;
        }
        // The primary shows only what is written.
        return new DurabilityFacts(
                leadership == null ? record : leadership.written(),
                state,
                incarnation.isOnDisk(),
                member,
                uncommittedBytes(),
                latency.samples(),
                latency.nanoseconds());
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
