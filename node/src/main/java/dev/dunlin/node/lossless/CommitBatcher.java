// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.observe.ProcessStats.SchedulerTimes;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationLog;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hands the clients' writes to the file and the replicas at the end of a turn. A lossless primary that is short of CPU does that
/// less often ([CommitBatchRules]), because each commit costs a sync and several wake-ups on every member.
///
/// Holding writes back only postpones [ReplicationLog#publish]. Their replies wait for the commit in any case. Any other part may
/// publish the log at any time, as a sync, a migration, a change of role and each tick do, and that ends the batch.
///
/// Thread: owned by the node's loop.
public final class CommitBatcher {
    private final NodeLoop loop;
    private final Replication replication;
    private final ReplicationLog log;
    private final InSyncMember inSync;
    private final Supplier<SchedulerTimes> scheduler;
    private final CpuShortageRules cpu = new CpuShortageRules();
    private final CommitBatchRules rules = new CommitBatchRules(System.nanoTime());

    /// Set while writes are held.
    private @Nullable Timer timer;

    /// Where the batch that is being collected starts and ends in the log.
    private long batchFrom;

    private long batchTo;

    /// The same for the last batch that was sent.
    private long sentFrom;

    private long sentTo;

    private long sampledOffset;

    /// @param scheduler the times of the calling thread
    public CommitBatcher(
            NodeLoop loop,
            Replication replication,
            InSyncMember inSync,
            Supplier<SchedulerTimes> scheduler) {
        this.loop = loop;
        this.replication = replication;
        this.log = replication.log();
        this.inSync = inSync;
        this.scheduler = scheduler;
    }

    /// Called at each tick. A node without writes does not read the scheduler's times, which come from a file.
    public void tick() {
        notePublished();
        if (inSync.isCommitting() && log.effectsOffset() != sampledOffset) {
            sampledOffset = log.effectsOffset();
            SchedulerTimes times = scheduler.get();
            cpu.sample(times.runningNs(), times.waitingNs(), System.nanoTime());
        }
    }

    /// Called before replies are sent.
    public void endOfTurn() {
        notePublished();
        long intervalNs = inSync.isCommitting() ? cpu.intervalNs(loop.turnNs()) : 0;
        if (intervalNs == 0 || log.unpublishedWrites() == 0) {
            replication.endOfTurn();
            notePublished();
        } else if (!hold(intervalNs)) {
            replication.endOfTurn();
            sent();
        }
        inSync.advance();
    }

    /// {@return whether the unpublished writes are held}
    private boolean hold(long intervalNs) {
        batchFrom = log.publishedOffset();
        batchTo = log.effectsOffset();
        boolean committed = inSync.isCommitted(sentTo);
        long bytes = batchTo - batchFrom + (committed ? 0 : sentTo - sentFrom);
        long holdNs =
                rules.holdNs(
                        log.unpublishedWrites(), bytes, committed, intervalNs, System.nanoTime());
        if (holdNs == 0 || replication.isLogUrgent()) {
            return false;
        }
        inSync.advance();
        if (inSync.isCommitted(batchTo)) {
            // The only member of a shard commits in memory, so the replies are about to leave.
            return false;
        }
        replication.sendCommitted();
        if (timer == null) {
            timer = loop.timer(holdNs, TimeUnit.NANOSECONDS, this::intervalEnded);
        }
        return true;
    }

    private void intervalEnded() {
        if (log.publishedOffset() == batchFrom) {
            rules.timedOut(inSync.isCommitted(sentTo), System.nanoTime());
        }
        replication.endOfTurn();
        sent();
        inSync.advance();
    }

    private void notePublished() {
        if (timer != null && log.publishedOffset() != batchFrom) {
            sent();
        }
    }

    private void sent() {
        sentFrom = batchFrom;
        sentTo = batchTo;
        rules.sent(System.nanoTime());
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
