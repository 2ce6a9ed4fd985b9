// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.migration.SlotMigrator;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.Promotions;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.records.DataTime;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.replica.ReplicaRole;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the orders of the cluster bus on the node's loop, and reports the state of replication back.
///
/// Thread: owned by the node's loop; [#submit], [#submitAfter] and [#restore] may be called from others.
final class ClusterOrders implements ClusterMember.Orders {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterOrders.class);

    /// A planned failover waits for queued replies for this part of its pause. That is a quarter of its timeout, so it still
    /// succeeds on a node whose disk hangs.
    private static final int REPLY_WAITS_IN_PAUSE = 8;

    private final NodeLoop loop;
    private final Keyspace keyspace;
    private final Replication replication;
    private final InSyncMember inSync;
    private final NodeGuards guards;
    private final PubSub pubSub;
    private final Tracking tracking;
    private final Observation observation;
    private final SlotMigrator slotMigrator;

    private final ChangeFeed feed;
    private final FileRepair repair;
    private final DataTime dataTime;
    private final BooleanSupplier repliesNeedLease;
    private final Runnable flush;
    private final Runnable retryHeld;
    private final Runnable stop;
    private @Nullable ClusterMember member;

    /// The last primary that the bus named; null while this node is a primary.
    private @Nullable NodeId primary;

    /// The slots of this shard, as far as the clients of its channels know.
    private SlotSet served = SlotSet.EMPTY;

    /// Whether the node has begun to be a primary, and the bus has not been told yet which slots have keys.
    private boolean keysToReport;

    /// Whether the node has been a primary since it started.
    private boolean hasLed;

    /// Whether the node has been a primary since it last replicated, also before its start.
    private boolean hasOwnWrites;

    /// Whether an operator has accepted a loss here, and the node has neither begun a history nor got another primary since.
    private boolean lossAccepted;

    /// The count of losses in the shard's record before that. It rises only if this node may lack a write.
    private long lossesBefore;

    /// The end of the current pause for a planned failover, or 0.
    private long pauseEndMs;

    /// @param repliesNeedLease whether a queued reply would be lost if the node became a replica now
    /// @param flush deletes all keys as FLUSHALL does
    /// @param retryHeld runs the commands that waited for another state of the cluster
    /// @param stop ends the node
    ClusterOrders(
            NodeLoop loop,
            Keyspace keyspace,
            Replication replication,
            InSyncMember inSync,
            NodeGuards guards,
            PubSub pubSub,
            Tracking tracking,
            Observation observation,
            SlotMigrator slotMigrator,
            ChangeFeed feed,
            FileRepair repair,
            DataTime dataTime,
            BooleanSupplier repliesNeedLease,
            Runnable flush,
            Runnable retryHeld,
            Runnable stop) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.replication = replication;
        this.inSync = inSync;
        this.guards = guards;
        this.pubSub = pubSub;
        this.tracking = tracking;
        this.observation = observation;
        this.slotMigrator = slotMigrator;

        this.feed = feed;
        this.repair = repair;
        this.dataTime = dataTime;
        this.repliesNeedLease = repliesNeedLease;
        this.flush = flush;
        this.retryHeld = retryHeld;
        this.stop = stop;
    }

    /// Restores the replication history of the loaded files. The data stays as it is, and no replica gets it, until the bus has
    /// decided the node's role. Call this before the bus starts, from any thread but the loop.
    ///
    /// @return what the bus must know before it answers other nodes
    HostStatus restore(Optional<SnapshotCut> cut) {
        loop.submit(() -> {
            cut.ifPresent(saved -> replication.restore(saved, false));
            replication.asPrimary().awaitRole();
            guards.pauseForRecovery(true);
        });
        return cut.map(saved -> HostStatus.primary(saved.offset(), saved.id().stamp()))
                .orElse(HostStatus.primary(0, HistoryStamp.NONE));
    }

    void join(ClusterMember joined) {
        member = joined;
        hasOwnWrites |= joined.bus().startedAsPrimary();
    }

    boolean hasOwnWrites() {
        return hasOwnWrites;
    }

    /// The bus decides what happens to keys of slots that this node does not own. Those of whole-slot migrations are deleted anyway.
    private void reportKeys(ClusterMember joined) {
        keysToReport = false;
        ClusterView view = joined.view();
        SlotSet moving = keyspace.moving().slots();
        var found = SlotSet.builder();
        for (SlotRange others : view.me().slots().complement().ranges()) {
            for (int slot = others.first(); slot <= others.last(); slot++) {
                boolean hasKeys = keyspace.slotSize(slot) > 0;
                if (hasKeys && !(moving.contains(slot) && view.ownerOf(slot) != null)) {
                    found.add(slot);
                }
            }
        }
        joined.bus().keysFound(found.build());
    }

    /// {@return whether another node may have data of this shard, with which ours may have to be compared after a restart}
    static boolean hasShardPeers(ClusterView view) {
        NodeView me = view.me();
        for (NodeView node : view.nodes().values()) {
            if (me.id().equals(node.primary())
                    || (!node.id().equals(me.id())
                            && Objects.equals(node.shardId(), me.shardId()))) {
                return true;
            }
        }
        return false;
    }

    /// Tells the bus where replication stands. Called once per tick, and when any of it has changed.
    @Override
    public void report() {
        ClusterMember joined = member;
        if (joined == null) {
            return;
        }
        NodeId following = primary;
        if (following == null) {
            if (keysToReport) {
                reportKeys(joined);
            }
            replication
                    .asPrimary()
                    .keepBacklog(
                            joined.view().inSync().record() != null
                                    || hasShardPeers(joined.view())
                                    || keyspace.feed().isOn());
            HostStatus status =
                    HostStatus.primary(replication.log().offset(), replication.historyId().stamp());
            joined.report(joined.view().health().ok() ? status.serving(keyspace.size()) : status);
            return;
        }
        HostStatus.Link link = link();
        hasOwnWrites &= link != HostStatus.Link.UP;
        joined.report(
                new HostStatus(
                        replication.asReplica().dataOffset(),
                        following,
                        link,
                        link == HostStatus.Link.UP
                                ? replication.asReplica().linkHeardMs()
                                : replication.asReplica().linkDownSinceMs(),
                        !keyspace.moving().slots().isEmpty(),
                        replication.historyId().stamp()));
    }

    private HostStatus.Link link() {
        if (replication.asReplica().linkState() == LinkState.CONNECTED) {
            return HostStatus.Link.UP;
        }
        if (!replication.asReplica().hasData()) {
            return HostStatus.Link.NO_DATA;
        }
        return replication.asReplica().linkDownSinceMs() == ReplicaRole.NEVER_UP
                ? HostStatus.Link.NEVER_SYNCED
                : HostStatus.Link.DOWN;
    }

    @Override
    public void submit(Runnable task) {
        loop.submit(inTurn(task));
    }

    @Override
    public void submitWithoutWakeUp(Runnable task) {
        loop.submitWithoutWakeUp(inTurn(task));
    }

    private Runnable inTurn(Runnable task) {
        return () -> {
            loop.turn();
            task.run();
        };
    }

    @Override
    public void submitAfter(long delayMs, Runnable task) {
        loop.submitAfter(delayMs, task);
    }

    @Override
    public void viewChanged(ClusterView view) {
        repair.viewChanged(view);
        replication.clusterChanged(view);
        inSync.viewChanged(view);
        ClusterMember joined = member;
        slotsChanged(joined == null ? view : joined.view());
        slotMigrator.checkProgress();
        retryHeld.run();
    }

    @SuppressWarnings("ReferenceEquality") // Consecutive views share what did not change.
    private void slotsChanged(ClusterView latest) {
        SlotSet slots = latest.myShardSlots();
        if (slots != served) {
            observation.slotCounters().reset(served.minus(slots));
            served = slots;
            pubSub.keepShardChannels(slots::contains);
            // A client that has read a key gets invalidations from the key's new owner, after it
            // has read the key there.
            tracking.left(key -> !slots.contains(slotOf(key)));
        }
    }

    private static int slotOf(byte[] key) {
        return NativeCopy.with(key, address -> KeySlot.of(address, key.length));
    }

    @Override
    public void replicateFrom(NodeId newPrimary, String ip, int port, boolean fullSync) {
        LOG.info(
                "replicating from node={} addr={}:{} full_sync={}", newPrimary, ip, port, fullSync);
        if (!newPrimary.equals(primary) && (primary != null || hasLed)) {
            // The new primary may not know these marks, and would never close them.
            keyspace.openSlots().clear();
        }
        SlotSet claimed = fullSync ? lastCopies() : SlotSet.EMPTY;
        lossAccepted &= newPrimary.equals(primary);
        primary = newPrimary;
        guards.pauseForRecovery(false);
        replication.follow(newPrimary, ip, port, !fullSync);
        slotMigrator.setAside(claimed);
        report();
        retryHeld.run();
    }

    /// {@return the slots whose keys may exist only here, when this node is about to follow the primary of another shard}
    ///
    /// A replica leaves them to its former primary while that runs. It may lag, and so miss the end of a migration.
    private SlotSet lastCopies() {
        ClusterMember joined = member;
        if (joined == null || replication.asReplica().forgetsHistory()) {
            return SlotSet.EMPTY;
        }
        ClusterView view = joined.bus().view();
        NodeView former = primary == null ? null : view.node(primary);
        HistoryStamp stamp = replication.history().id().stamp();
        ShardId shard = view.me().shardId();
        boolean staysInShard = shard != null && stamp.epoch() >= 0 && !stamp.isForeignTo(shard);
        return staysInShard || (former != null && former.connected() && !former.isDown())
                ? SlotSet.EMPTY
                : slotMigrator.claimedFrom(stamp, view);
    }

    @Override
    public void becomePrimary(HistoryStamp stamp) {
        LOG.info("promoted by the cluster offset={}", replication.log().offset());
        boolean automatic = notePromotion();
        slotMigrator.inheritOpenSlots();
        lead(stamp, automatic);
    }

    /// {@return whether it is an automatic failover: nobody has forced it, and the data is that of a running replica, not of its files}
    private boolean notePromotion() {
        ClusterMember joined = member;
        // CLUSTER RESET also makes a primary of a replica, but it forgets the other nodes.
        NodeView former =
                joined == null || primary == null ? null : joined.bus().view().nodes().get(primary);
        if (joined == null || former == null) {
            return false;
        }
        long linkMs =
                switch (link()) {
                    case UP -> replication.asReplica().linkHeardMs();
                    case DOWN -> replication.asReplica().linkDownSinceMs();
                    case NO_DATA, NEVER_SYNCED -> -1;
                };
        // An idle replication link is silent for ten seconds at a time.
        long contactMs = Math.max(linkMs, joined.bus().view().history().absentSinceMs(former.id()));
        Promotions.Cause cause =
                observation
                        .promotions()
                        .promoted(
                                former.id(),
                                former.flags().isFailed(),
                                contactMs,
                                lossBy(joined.bus().view()),
                                dataTime.age().timeMs(),
                                former.offset() - replication.asReplica().dataOffset(),
                                loop.steadyMs());
        return cause != Promotions.Cause.FORCED
                && !lossAccepted
                && (link() == HostStatus.Link.UP || link() == HostStatus.Link.DOWN);
    }

    /// Unless a loss is accepted, the keepers of a lossless shard give a term only to a member of the in-sync set.
    private Promotions.Loss lossBy(ClusterView view) {
        ShardRecord record = view.inSync().record();
        if (lossAccepted && (record == null || record.lossesAccepted() != lossesBefore)) {
            return Promotions.Loss.ACCEPTED;
        }
        return record != null && record.lossless()
                ? Promotions.Loss.NONE
                : Promotions.Loss.POSSIBLE;
    }

    @Override
    public void beginHistory(HistoryStamp stamp) {
        lead(stamp, hasLed && primary == null);
    }

    private void lead(HistoryStamp stamp, boolean automatically) {
        if (!repair.mayLead()) {
            return;
        }
        primary = null;
        keysToReport = true;
        hasLed = true;
        hasOwnWrites = true;
        lossAccepted = false;
        replication.lead(stamp);
        feed.historyBegun(automatically);
        guards.pauseForRecovery(false);
        report();
        retryHeld.run();
    }

    @Override
    public void emptyDatabase() {
        replication.forgetAncestors();
        flush.run();
    }

    @Override
    public void leftShard() {
        primary = null;
        feed.switchOff();
        keyspace.openSlots().clear();
    }

    @Override
    public boolean hasWholeDataSet(ClusterView view) {
        ShardId shard = view.me().shardId();
        return switch (link()) {
            case UP, DOWN -> true;
            case NO_DATA -> false;
            // The node may have restarted during its first sync, or not have begun to replicate.
            case NEVER_SYNCED ->
                    (replication.log().offset() > 0 || !keyspace.isEmpty())
                            && (shard == null
                                    || !replication.historyId().stamp().isForeignTo(shard));
        };
    }

    @Override
    public void takingOver(ClusterCommand.FailoverMode mode) {
        observation
                .promotions()
                .requested(
                        mode == ClusterCommand.FailoverMode.COORDINATED
                                ? Promotions.Cause.PLANNED
                                : Promotions.Cause.FORCED,
                        loop.steadyMs());
    }

    @Override
    public void acceptingLoss(ClusterView before) {
        ShardRecord record = before.inSync().record();
        if (!lossAccepted) {
            lossesBefore = record == null ? -1 : record.lossesAccepted();
        }
        lossAccepted = true;
    }

    @Override
    public void pauseWrites(long untilMs) {
        ClusterMember joined = member;
        if (joined == null) {
            return;
        }
        guards.pauseWrites(untilMs);
        replication.pauseWrites(true);
        pauseEndMs = untilMs;
        long latestMs = loop.steadyMs() + (untilMs - loop.steadyMs()) / REPLY_WAITS_IN_PAUSE;
        inSync.afterCommit(() -> reportPause(joined, untilMs, latestMs));
        report();
    }

    /// Lets the failover go on when the last writes are answered. Their connections would be closed otherwise.
    private void reportPause(ClusterMember joined, long untilMs, long latestMs) {
        if (untilMs != pauseEndMs) {
            return;
        }
        if (repliesNeedLease.getAsBoolean() && joined.bus().clock().nowMs() < latestMs) {
            submitAfter(1, () -> reportPause(joined, untilMs, latestMs));
        } else {
            joined.bus().writesPaused(replication.log().offset());
        }
    }

    @Override
    public void resumeWrites() {
        pauseEndMs = 0;
        guards.pauseWrites(0);
        replication.pauseWrites(false);
        retryHeld.run();
    }

    @Override
    public void dropSlotKeys(SlotSet slots) {
        slotMigrator.lost(slots);
    }

    @Override
    public void deliver(boolean sharded, PublishBody body) {
        pubSub.publish(sharded ? Kind.SHARD_CHANNEL : Kind.CHANNEL, body.channel(), body.payload());
    }

    @Override
    public void busFailed(Throwable cause) {
        LOG.error("cluster bus has stopped, so the node stops", cause);
        stop.run();
    }
}
