// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.log.ReplicationState;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.replication.sync.PsyncRequest;
import dev.dunlin.node.replication.sync.ReplicaIdentity;
import dev.dunlin.node.replication.sync.ReplicaOptions;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.SnapshotSource;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All replicas of this node, and the full syncs that they need.
///
/// Only one full sync runs at a time. A replica that arrives before it has sent anything joins it; later ones wait for the next.
/// The next one starts when its first replica has waited for `repl-diskless-sync-delay` or enough replicas are waiting, but not
/// while an abandoned snapshot is still being cleaned up ([ReplicationHost#mayOpenSnapshot]).
///
/// Thread: the node's loop.
public final class ReplicaFeeds implements PrimaryFeed.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFeeds.class);

    private static final String NEEDS_REDIS_8_8 =
            "ERR full sync refused: the data has arrays, idempotent ids or released stream entries; upgrade the replica,"
                    + " or set rdb-format redis-8.8 on the primary if the replica is Redis 8.8 or later";
    private static final String WOULD_LOSE_FIELD_TTLS =
            "ERR full sync refused: the data has field TTLs, which this replica would lose; on the primary, set"
                    + " repl-assume-field-ttls yes if the replica is Redis 7.4 or later, or rdb-format common to drop them";

    private final ReplicationState state;
    private final LogSpill spill;
    private final ReplicationHost host;
    private final EventLoop loop;
    private final ReplicaAcks acks = new ReplicaAcks();
    private final List<PrimaryFeed> feeds = new ArrayList<>();
    private final List<PrimaryFeed> waiting = new ArrayList<>();
    private final MemberMatching members = new MemberMatching(ReplicaFeeds::isHostOf);
    private final DroppedReplicas dropped = new DroppedReplicas();
    private final RefusedReplicas refused = new RefusedReplicas();
    private final ValkeyBacklogRules valkeyBacklog = new ValkeyBacklogRules();

    /// Null outside a cluster.
    private @Nullable ClusterView cluster;

    private @Nullable FullSync running;
    private long waitingSinceMs;

    public ReplicaFeeds(
            ReplicationState state, LogSpill spill, ReplicationHost host, EventLoop loop) {
        this.state = state;
        this.spill = spill;
        this.host = host;
        this.loop = loop;
    }

    public ReplicaAcks acks() {
        return acks;
    }

    public void clusterChanged(ClusterView view) {
        boolean first = cluster == null;
        cluster = view;
        refused.clusterChanged(view);
        if (first || !members.isSettled(view)) {
            matchMembers();
        }
    }

    /// Decides which connections count, and closes those of nodes that have left the cluster.
    private void matchMembers() {
        ClusterView view = cluster;
        if (view == null || feeds.isEmpty()) {
            return;
        }
        List<ReplicaProgress> removed = members.match(view, state.log().offset());
        acks.countOnlyMembers();
        removed.forEach(replica -> drop(replica, "removed_from_cluster"));
    }

    /// {@return whether the replica has stated the id of a node that is not in this cluster}
    boolean refusesNode(Channel channel, ReplicaOptions options) {
        NodeId node = options.nodeId();
        if (cluster == null || node == null || MemberMatching.isMember(cluster, node)) {
            return false;
        }
        String address = ip(channel, options) + ":" + options.listeningPort();
        if (refused.add(node, address, host.steadyMs())) {
            LOG.warn("sync refused: not a node of this cluster replica={} node={}", address, node);
        }
        return true;
    }

    List<String> refusedAddresses() {
        return refused.addresses(host.steadyMs());
    }

    List<DroppedReplicas.Drop> dropped() {
        return dropped.recent(host.steadyMs());
    }

    boolean feedsValkey() {
        for (int i = 0; i < feeds.size(); i++) {
            if (feeds.get(i).options().isValkey()) {
                return true;
            }
        }
        return false;
    }

    boolean allKeepReceipts(List<ReplicaProgress> replicas) {
        return feeds.stream()
                .noneMatch(feed ->
                        feed.options().losesReceipts() && replicas.contains(feed.progress()));
    }

    /// See [PrimaryRole#keepWriteFromValkey].
    void keepWriteFromValkey() {
        valkeyBacklog.onUnsafeWrite(state.log().offset());
        // A feed that is closed leaves the list.
        for (int i = feeds.size() - 1; i >= 0; i--) {
            PrimaryFeed feed = feeds.get(i);
            if (feed.options().isValkey() && feed.hasReader()) {
                drop(feed.progress(), "json_write_differs_in_valkey");
            }
        }
    }

    private boolean mayGetLogAfter(long offset, ReplicaOptions replica) {
        return !replica.isValkey() || valkeyBacklog.isSafeAfter(offset);
    }

    /// Sends what has waited for a commit.
    public void endOfTurn() {
        valkeyBacklog.onEndOfTurn(state.log().offset());
        // A feed that is closed leaves the list.
        for (int i = 0; i < feeds.size(); i++) {
            feeds.get(i).sendCommitted();
        }
    }

    public void sendToFollowersNow() {
        List.copyOf(feeds).forEach(feed -> feed.sendAtOnceUpTo(state.log().offset()));
    }

    /// Only a follower may begin on disk. A full sync costs a replica only time, but an archive gets a gap.
    PsyncDecision decide(ReplicaOptions options, PsyncRequest request) {
        ReplicationLog log = state.log();
        long firstOffset = options.isFollower() ? spill.firstOffset() : log.backlogFirstByte() - 1;
        return PsyncDecision.decide(request, state.history(), log, firstOffset);
    }

    /// Answers PSYNC.
    PrimaryFeed psync(
            Channel channel,
            ReplicaOptions options,
            PsyncRequest request,
            ReplicationConfig config) {
        state.log().publish();
        PrimaryFeed feed = open(channel, options, true);
        if (options.listeningPort() != 0) {
            // Tools that only copy the data announce no port.
            host.replicaAttached();
        }
        PsyncDecision decision = decide(options, request);
        if (decision instanceof PsyncDecision.Partial
                && !mayGetLogAfter(request.nextByte() - 1, options)) {
            decision = new PsyncDecision.Full(PsyncDecision.Reason.JSON_FOR_VALKEY);
        }
        switch (decision) {
            case PsyncDecision.Partial(long nextByte) -> {
                state.stats().partialSyncs++;
                LOG.info(
                        "partial sync replica={}:{} next_byte={}",
                        feed.progress().ip(),
                        feed.progress().port(),
                        nextByte);
                feed.startPartial(state, nextByte);
            }
            case PsyncDecision.Full(PsyncDecision.Reason reason) -> {
                if (request.id().isPresent()) {
                    state.stats().refusedPartialSyncs++;
                    compareHistories(feed, request.id().get(), request.nextByte() - 1);
                }
                LOG.info(
                        "full sync replica={}:{} reason={}",
                        feed.progress().ip(),
                        feed.progress().port(),
                        reason);
                queue(feed, config);
            }
        }
        return feed;
    }

    /// A replica that gets a full sync has the history `id` up to `offset`. Warns if this node has less of it.
    private void compareHistories(PrimaryFeed feed, ReplicationId id, long offset) {
        OptionalLong shared = state.sharedOffset(id);
        feed.shares(shared);
        if (offset > shared.orElse(0)) {
            LOG.warn(
                    "replica is ahead of this node or has another history: the full sync deletes"
                            + " writes that only the replica has replica={}:{} replica_offset={}"
                            + " shared_offset={}",
                    feed.progress().ip(),
                    feed.progress().port(),
                    offset,
                    shared.orElse(0));
        }
    }

    /// Answers SYNC, always with the whole data set, and without a reply line before it.
    PrimaryFeed sync(Channel channel, ReplicaOptions options, ReplicationConfig config) {
        state.log().publish();
        PrimaryFeed feed = open(channel, options, false);
        queue(feed, config);
        return feed;
    }

    private static boolean isHostOf(String host, NodeAddress address) {
        return host.equalsIgnoreCase(address.hostname())
                || Hosts.canonical(host).equals(Hosts.canonical(address.ip()));
    }

    private static String ip(Channel channel, ReplicaOptions options) {
        return options.ipAddress()
                .orElseGet(() ->
                        channel.remoteAddress() instanceof InetSocketAddress address
                                ? Hosts.text(address.getAddress())
                                : "");
    }

    private PrimaryFeed open(Channel channel, ReplicaOptions options, boolean sendsAcks) {
        ReplicaProgress progress =
                new ReplicaProgress(
                        ip(channel, options),
                        options.listeningPort(),
                        sendsAcks,
                        ReplicaState.WAIT_SNAPSHOT,
                        host.steadyMs());
        PrimaryFeed feed =
                new PrimaryFeed(channel, options, progress, host, state.stats(), spill, this);
        feeds.add(feed);
        if (options.isFollower()) {
            acks.addFollower(progress);
            return feed;
        }
        acks.add(progress);
        if (options.mayBeMember()) {
            members.attached(progress, options.nodeId(), state.log().offset());
        }
        matchMembers();
        return feed;
    }

    private void queue(PrimaryFeed feed, ReplicationConfig config) {
        state.ensureBacklog();
        state.stats().fullSyncs++;
        if (running != null
                && running.accepts(feed, wantsMark(feed, config))
                && mayGetLogAfter(running.offset(), feed.options())) {
            running.add(feed, state.log());
            return;
        }
        if (waiting.isEmpty()) {
            waitingSinceMs = host.steadyMs();
        }
        waiting.add(feed);
        startIfDue(config);
    }

    /// Drops the replicas that have stopped reading. Called at each tick.
    public void dropStalled(ReplicationConfig config) {
        boolean othersWait = running != null && running.hasReadyFeed();
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            if (!feed.writable()
                    && LagRules.isStalled(
                            config,
                            feed.progress(),
                            feed.lagBytes(),
                            othersWait,
                            host.steadyMs())) {
                feed.fail(new SyncFailure(SyncFailure.Reason.STALLED, "it has stopped reading"));
            }
        }
    }

    /// A lack of disk space must not keep a replica from its data, so the sync is then diskless whatever the setting.
    private boolean wantsMark(PrimaryFeed feed, ReplicationConfig config) {
        return feed.options().eof()
                && (config.disklessSync() || !host.diskBudget().fitsCopyOfData());
    }

    /// Starts the next full sync if it is due. Called for each new replica and at each tick.
    public void startIfDue(ReplicationConfig config) {
        if (waiting.isEmpty()) {
            return;
        }
        refuseUnreadable();
        if (running != null && waiting.stream().anyMatch(feed -> feed.progress().node() != null)) {
            // A snapshot for another region may take long, and the shard lacks a copy meanwhile.
            running.dropFollowers();
        }
        if (running != null || waiting.isEmpty() || !host.mayOpenSnapshot()) {
            return;
        }
        // A replica can join until the first byte is sent. That leaves enough time when the data
        // set goes to a file first, so only a diskless sync is delayed.
        boolean marked = wantsMark(waiting.getFirst(), config);
        boolean enough =
                config.snapshotReplicasMax() > 0 && waiting.size() >= config.snapshotReplicasMax();
        if (!marked || enough || host.steadyMs() - waitingSinceMs >= config.snapshotDelayMs()) {
            start(marked, config);
        }
    }

    /// Refuses the waiting replicas that could not get all of the data. That may change while they wait.
    private void refuseUnreadable() {
        for (PrimaryFeed feed : List.copyOf(waiting)) {
            if (host.formatFor(feed.options()).isEmpty()) {
                String reason = host.hasRedis88Data() ? NEEDS_REDIS_8_8 : WOULD_LOSE_FIELD_TTLS;
                LOG.warn(
                        "full sync refused replica={}:{} reason=\"{}\"",
                        feed.progress().ip(),
                        feed.progress().port(),
                        reason);
                waiting.remove(feed);
                feed.refuse(reason);
            }
        }
    }

    /// {@return the format with field TTLs that the connected replicas read, if any names one} Dunlin nodes name that of Redis, but read all.
    Optional<DataFormat> announcedFormat() {
        return feeds.stream()
                .map(feed -> feed.options().format())
                .filter(format -> format != DataFormat.COMMON)
                .max(Comparator.comparing(format -> format == DataFormat.VALKEY));
    }

    /// Starts a full sync. Its replication id, its offset, the stream's database and the state of the keyspace are all taken
    /// in this turn of the loop.
    private void start(boolean marked, ReplicationConfig config) {
        ReplicationLog log = state.log();
        log.publish();
        boolean primary = !log.following();
        if (primary) {
            log.forceSelect();
        }
        SnapshotCut cut =
                new SnapshotCut(state.history().id(), log.offset(), Math.max(0, log.streamDb()));
        DataFormat format = host.formatFor(waiting.getFirst().options()).orElseThrow();
        SnapshotSource source = host.openSnapshot(cut, format);
        if (!marked && source.totalBytes() == SnapshotSink.UNKNOWN_BYTES) {
            // For a replica that could do without the file, wantsMark has found room.
            boolean limited = !waiting.getFirst().options().eof();
            source = new SnapshotSpool(source, limited, host, loop);
        }
        String mark = ReplicationId.random(state.random()).hex();
        FullSync sync =
                new FullSync(cut, source, marked, format, mark, host, loop, this::onSyncDone);
        running = sync;
        for (PrimaryFeed feed : List.copyOf(waiting)) {
            if (wantsMark(feed, config) == marked
                    && host.formatFor(feed.options()).equals(Optional.of(format))) {
                waiting.remove(feed);
                sync.add(feed, log);
            }
        }
        waitingSinceMs = host.steadyMs();
        sync.schedule();
    }

    private void onSyncDone() {
        running = null;
    }

    public void keepAlive(ReplicaProgress replica) {
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            if (feed.progress() == replica) {
                feed.keepAlive();
            }
        }
    }

    public void drop(ReplicaProgress replica, String reason) {
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            if (feed.progress() == replica) {
                LOG.warn(
                        "replica dropped replica={}:{} reason={}",
                        replica.ip(),
                        replica.port(),
                        feed.awaitsCommit() ? "no_commit" : reason);
                feed.close();
            }
        }
    }

    /// Closes the connections of all replicas, so that they reconnect and learn our new replication id.
    public void closeAll() {
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            feed.close();
        }
    }

    @Override
    public void onWritable(PrimaryFeed feed) {
        if (running != null) {
            running.schedule();
        }
    }

    @Override
    public void onFailed(PrimaryFeed feed, SyncFailure failure) {
        LOG.warn(
                "replica dropped replica={}:{} reason={} lag_bytes={} detail=\"{}\"",
                feed.progress().ip(),
                feed.progress().port(),
                failure.reason().label(),
                feed.lagBytes(),
                failure.detail());
        state.stats().droppedReplicas++;
        dropped.add(feed.progress(), failure, host.steadyMs());
    }

    @Override
    public void onCaughtUp(PrimaryFeed feed) {
        dropped.caughtUp(feed.progress());
    }

    @Override
    public void onClosed(PrimaryFeed feed) {
        feeds.remove(feed);
        waiting.remove(feed);
        acks.remove(feed.progress());
        members.detached(feed.progress(), state.log().offset());
        ReplicaIdentity identity = feed.options().identity();
        if (identity != null
                && feeds.stream().noneMatch(other -> identity.equals(other.options().identity()))) {
            host.inSync().disconnected(identity);
        }
        if (running != null) {
            running.remove(feed);
        }
    }
}
