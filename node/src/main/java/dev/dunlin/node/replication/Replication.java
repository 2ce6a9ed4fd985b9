// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.replication.log.ReplicationHistory;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.log.ReplicationState;
import dev.dunlin.node.replication.log.ReplicationStats;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.primary.KeptLog;
import dev.dunlin.node.replication.primary.LogSpill;
import dev.dunlin.node.replication.primary.PrimaryRole;
import dev.dunlin.node.replication.primary.ReplicaFeeds;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.replica.ReplicaLink;
import dev.dunlin.node.replication.replica.ReplicaRole;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.Roles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replication of one node: its log, its role, and the changes of that role. [PrimaryRole] and [ReplicaRole] do the work of each.
///
/// Thread: the node's loop. The owner calls [#tick] about ten times a second and [#endOfTurn] whenever a batch of commands is
/// done, before replies are sent.
public final class Replication implements Roles, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

    private final ReplicationHost host;
    private final ReplicationState state;
    private final LogSpill spill;
    private final KeptLog forArchive;
    private final KeptLog forStandby;
    private final ReplicaFeeds feeds;
    private final PrimaryRole asPrimary;
    private final ReplicaRole asReplica;
    private final ReplicationCron cron = new ReplicationCron();
    private final Failover failover = new Failover();
    private ReplicationConfig config;
    private boolean writesPaused;
    private boolean leaving;
    private long followersBacklogBytes;

    /// @param loop the node's loop
    /// @param channels creates client sockets for that loop
    /// @param random source of replication ids and end marks; must be secure in production
    public Replication(
            ReplicationConfig config,
            ReplicationLog log,
            ReplicationHost host,
            EventLoop loop,
            ChannelFactory<? extends Channel> channels,
            RandomGenerator random) {
        this.config = config;
        this.host = host;

        this.state = new ReplicationState(log, random);
        this.spill = new LogSpill(log, config.outputLimit(), host, loop);
        this.forArchive = new KeptLog("archive", log, spill, host);
        this.forStandby = new KeptLog("standby", log, spill, host);
        this.feeds = new ReplicaFeeds(state, spill, host, loop);
        this.asPrimary = new PrimaryRole(this, state, host, feeds);
        this.asReplica = new ReplicaRole(this, state, host, loop, channels);
    }

    // ---- Views ----

    public PrimaryRole asPrimary() {
        return asPrimary;
    }

    public ReplicaRole asReplica() {
        return asReplica;
    }

    @Override
    public ReplicationConfig config() {
        return config;
    }

    @Override
    public boolean isLeaving() {
        return leaving;
    }

    @Override
    public boolean isFailingOver() {
        return failover.isUnderWay();
    }

    @Override
    public LinkState linkState() {
        return asReplica.linkState();
    }

    @Override
    public void acknowledge() {
        ReplicaLink link = asReplica.link();
        if (link != null && link.linkState() == LinkState.CONNECTED) {
            link.sendAck();
        }
    }

    @Override
    public void closeFeeds() {
        asPrimary.closeFeeds();
    }

    /// {@return the log to which writes are appended}
    public ReplicationLog log() {
        return state.log();
    }

    /// {@return replication ids of the current and the previous history}
    public ReplicationHistory history() {
        return state.history();
    }

    /// {@return the replication id and offset that the data corresponds to now, so that a node which starts from a saved file can
    /// continue from there; empty when there is no history that another node could know}
    ///
    /// Must not be called in the middle of a command.
    public Optional<SnapshotCut> cut() {
        ReplicationId id = historyId();
        ReplicationLog log = log();
        return id.equals(ReplicationId.NONE)
                ? Optional.empty()
                : Optional.of(new SnapshotCut(id, log.offset(), Math.max(0, log.streamDb())));
    }

    /// {@return the history to which the data belongs, or [ReplicationId#NONE] when there is none that another node could know}
    public ReplicationId historyId() {
        boolean known = !asReplica.forgetsHistory() && (isReplica() || log().backlogActive());
        return known ? history().id() : ReplicationId.NONE;
    }

    /// {@return the position of the data, and then where each earlier history has ended; empty if it matches no offset}
    public List<LogPosition> histories() {
        return historyId().stamp().equals(HistoryStamp.NONE) ? List.of() : state.histories();
    }

    /// {@return where the last write ends; null without a backlog, because writes are not counted then}
    public @Nullable LogPosition lastWrite() {
        return log().backlogActive() && !historyId().equals(ReplicationId.DIVERGED)
                ? new LogPosition(historyId().hex(), log().effectsOffset())
                : null;
    }

    /// The node has left its shard and drops its keys, so it no longer has the writes of the earlier histories.
    public void forgetAncestors() {
        state.forgetAncestors();
    }

    /// {@return the primary that this node follows, or empty when it is a primary itself}
    public Optional<PrimaryAddress> primary() {
        return Optional.ofNullable(asReplica.primary());
    }

    @Override
    public boolean isReplica() {
        return asReplica.primary() != null;
    }

    /// {@return how many syncs there were, and how many bytes they took}
    public ReplicationStats stats() {
        return state.stats();
    }

    /// {@return bytes of the log that are on disk for lagging replicas and followers}
    public long spilledBytes() {
        return spill.diskBytes();
    }

    /// {@return how far a FAILOVER of this node has got}
    public Failover.State failoverState() {
        return failover.state();
    }

    /// Applies new settings. Running syncs get the new limits, and keep the rest.
    public void configure(ReplicationConfig changed) {
        config = changed;
        spill.limit(changed.outputLimit());
        // The change may fix the cause of the last failed sync, such as a password.
        asReplica.retrySoon();
        resizeBacklog();
    }

    /// Keeps more of the log than `repl-backlog-size`, for followers that reconnect.
    public void keepForFollowers(long bytes) {
        if (bytes != followersBacklogBytes) {
            followersBacklogBytes = bytes;
            resizeBacklog();
        }
    }

    /// Keeps the log after the Unix times up to which the archive and the standby have all writes; 0 for one that does not exist.
    /// Called at each tick, also on a replica.
    public void keepUnconfirmed(long archiveMs, long standbyMs, long unixMs) {
        long markedMs = state.takeMarkedMs();
        forArchive.tick(archiveMs, unixMs, markedMs);
        forStandby.tick(standbyMs, unixMs, markedMs);
    }

    /// {@return the oldest offset at which a follower can continue; -1 without a backlog}
    public long firstOffsetForFollowers() {
        return spill.firstOffset();
    }

    private void resizeBacklog() {
        log().resizeBacklog(Math.max(config.backlogBytes(), followersBacklogBytes));
    }

    /// Sets the bytes of the stream before the offset of the loaded files. [#restore] makes them the backlog.
    public void loadedLogEnd(byte[] bytes) {
        state.loadedLogEnd(bytes);
    }

    /// During a failover, holds back the records that this class adds to the stream by itself
    /// (PING, REPLCONF GETACK), so that the offset does not advance.
    public void pauseWrites(boolean paused) {
        writesPaused = paused;
    }

    /// The node is about to shut down, or continues to serve after all. Before a shutdown this class adds nothing to the
    /// stream by itself, so that the node saves what its replicas have, and it starts no sync with a primary, because that
    /// would have to be abandoned.
    public void leave(boolean ending) {
        leaving = ending;
        feeds.sendToFollowersNow();
    }

    // ---- Roles ----

    /// Restores the replication history that was saved with the data set. Must be called at startup, before anything else.
    ///
    /// @param leads whether the node continues as a primary. It then starts a new history, which replicas may follow without
    ///     a full sync if they have exactly the saved data
    public void restore(SnapshotCut saved, boolean leads) {
        if (saved.id().equals(ReplicationId.DIVERGED)) {
            stats().divergences++;
            LOG.error(
                    "the loaded data has diverged: it lacks a write that could not be applied. {}",
                    leads ? "This node serves it as a primary" : "A full sync will repair it");
        }
        if (leads) {
            state.restore(
                    ReplicationHistory.restoredAsPrimary(
                            ReplicationId.random(state.random()), saved.id(), saved.offset()),
                    saved.offset(),
                    ReplicationLog.NO_DB);
        } else {
            state.restore(
                    ReplicationHistory.restoredAsReplica(saved.id()),
                    saved.offset(),
                    saved.streamDb());
        }
    }

    /// Passes on each view of the cluster. From the first one on, only its nodes count as replicas.
    public void clusterChanged(ClusterView view) {
        asReplica.identify(view.myself());
        feeds.clusterChanged(view);
    }

    /// The cluster makes this node a primary, or lets it go on as one. Either way it begins a history with this stamp.
    public void lead(HistoryStamp stamp) {
        state.stamp(stamp);
        asPrimary.roleDecided();
        if (isReplica()) {
            promote();
            return;
        }
        log().publish();
        if (historyId().stamp().equals(HistoryStamp.NONE)) {
            state.startAnew();
        } else {
            state.promoted();
        }
        feeds.closeAll();
    }

    /// REPLICAOF host port. The data is kept until the primary has decided between a partial and a full sync.
    public void follow(String primaryHost, int primaryPort) {
        follow(new PrimaryAddress(primaryHost, primaryPort), Optional.empty(), true);
    }

    /// Follows the primary of the configuration, at startup. Unlike REPLICAOF, this does not accept the loss of restored data.
    public void resume(String primaryHost, int primaryPort) {
        boolean restored = log().backlogActive() && !asReplica.isDiverged();
        follow(primaryHost, primaryPort);
        if (restored) {
            asReplica.restored();
        }
    }

    /// Follows the primary that the cluster names, and no other node that answers at its address.
    ///
    /// @param sameShard whether the data may be that of the primary's shard. If not, only a full sync will do
    public void follow(NodeId id, String primaryHost, int primaryPort, boolean sameShard) {
        follow(new PrimaryAddress(primaryHost, primaryPort), Optional.of(id), sameShard);
    }

    private void follow(PrimaryAddress wanted, Optional<NodeId> id, boolean sameShard) {
        if (!asReplica.differs(wanted, id)) {
            return;
        }
        boolean wasPrimary = !isReplica();
        if (host.inSync().exportableOffset() != Long.MAX_VALUE) {
            // Readers wait for writes that will never be committed here.
            feeds.closeAll();
        }
        asPrimary.roleDecided();
        asReplica.choose(wanted, id);
        log().publish();
        log().follow();
        asPrimary.cancelWaits();
        asReplica.begin(wasPrimary, sameShard);
        host.primaryChanged(primary());
        if (wasPrimary) {
            host.roleChanged(false);
        }
        host.linkChanged(LinkState.CONNECT);
        asReplica.connect();
    }

    @Override
    public void promote() {
        if (!isReplica()) {
            return;
        }
        endFailover();
        if (asReplica.end()) {
            state.promoted();
        } else {
            state.startAnew();
        }
        // The replicas reconnect with the old replication id, and continue under the new one.
        feeds.closeAll();
        LOG.info("promoted id={} offset={}", history().id(), log().offset());
        host.linkChanged(LinkState.NONE);
        host.roleChanged(true);
    }

    // ---- FAILOVER ----

    /// FAILOVER: pauses writes, and hands the role over as soon as a replica has everything.
    ///
    /// @return the error for the client, or empty when the failover has started
    public Optional<String> failOver(Failover.Request request) {
        Optional<String> refusal =
                failover.begin(request, isReplica(), feeds.acks(), host.steadyMs());
        if (refusal.isEmpty()) {
            LOG.info("failover requested target={}", failover.target());
            writesPaused = true;
            host.pauseWrites(true);
        }
        return refusal;
    }

    @Override
    public boolean abortFailover(String reason) {
        if (!failover.isUnderWay()) {
            return false;
        }
        LOG.warn("failover aborted target={} reason=\"{}\"", failover.target(), reason);
        boolean following = isReplica();
        endFailover();
        if (following) {
            promote();
        }
        return true;
    }

    @Override
    public void checkFailover() {
        switch (failover.next(feeds.acks(), log().offset(), host.steadyMs())) {
            case Failover.Step.Wait _ -> {}
            case Failover.Step.GiveUp(String reason) -> abortFailover(reason);
            case Failover.Step.Follow(PrimaryAddress target, boolean synced) -> {
                LOG.info("failing over target={} synced={}", target, synced);
                follow(target.host(), target.port());
            }
        }
    }

    @Override
    public void endFailover() {
        if (failover.isUnderWay()) {
            failover.end();
            writesPaused = false;
            host.pauseWrites(false);
        }
    }

    // ---- Time ----

    /// Lets readers of the log see what this turn wrote, and asks replicas for their offsets if clients are waiting for them:
    /// once per turn, however many clients wait.
    public void endOfTurn() {
        if (asPrimary.takeAckRequest() && !isReplica() && !writesPaused && !leaving) {
            log().requestAcks();
        }
        log().publish();
        feeds.endOfTurn();
    }

    /// Takes the place of [#endOfTurn] while the new writes are held back. Readers still get the earlier ones that are now committed.
    public void sendCommitted() {
        feeds.endOfTurn();
    }

    /// {@return whether the log must not be held back, because WAIT, WAITAOF, a failover or a shutdown waits for it}
    public boolean isLogUrgent() {
        return asPrimary.wantsAcks() || writesPaused || leaving;
    }

    /// Does what is due. Called about every 100 ms.
    public void tick(long steadyMs) {
        asReplica.tick(steadyMs);
        if (!isReplica()) {
            asPrimary.ensureBacklogIfKept();
        }
        for (ReplicationCron.Duty duty : cron.tick(steadyMs, config, view(steadyMs))) {
            perform(duty);
        }
        log().freeSpareChunks();
        spill.tick();
        feeds.startIfDue(config);
        feeds.dropStalled(config);
        asPrimary.checkWaits();
        checkFailover();
        endOfTurn();
    }

    private ReplicationCron.View view(long steadyMs) {
        ReplicaLink link = asReplica.link();
        return new ReplicationCron.View(
                !isReplica(),
                writesPaused || leaving,
                log().backlogActive(),
                feeds.acks().readers(),
                asReplica.linkState(),
                link == null ? steadyMs : link.heardMs());
    }

    private void perform(ReplicationCron.Duty duty) {
        Optional<ReplicaLink> link = Optional.ofNullable(asReplica.link());
        switch (duty) {
            case ReplicationCron.Duty.Ping() -> log().ping();
            case ReplicationCron.Duty.KeepAlive(ReplicaProgress replica) ->
                    feeds.keepAlive(replica);
            case ReplicationCron.Duty.DropReplica(ReplicaProgress replica) ->
                    feeds.drop(replica, "silent");
            case ReplicationCron.Duty.DropBacklog() -> asPrimary.dropBacklogUnlessKept();
            case ReplicationCron.Duty.Connect() -> asReplica.connectIfDue();
            case ReplicationCron.Duty.SendAck() -> link.ifPresent(ReplicaLink::sendAck);
            case ReplicationCron.Duty.SendKeepAlive() -> link.ifPresent(ReplicaLink::sendKeepAlive);
            case ReplicationCron.Duty.DropLink() ->
                    link.ifPresent(silent -> silent.close("primary is silent", false));
        }
    }

    /// Closes link, feeds and log.
    @Override
    public void close() {
        asReplica.closeLink("node is stopping");
        feeds.closeAll();
        forArchive.close();
        forStandby.close();
        spill.close();
        log().close();
    }
}
