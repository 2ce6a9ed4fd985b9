// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.HistoryStamp;
import dev.dunlin.formats.replication.SnapshotSink;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replication of one node: its role, its log, its replicas and its link to a primary. Commands and the loop use this class.
///
/// Thread: the node's loop. The owner calls [#tick] about ten times a second and [#endOfTurn] whenever a batch of commands is
/// done, before replies are sent.
public final class Replication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

    /// Stands for the time of a link that has never been up.
    public static final long NEVER_UP = -1;

    /// In REPLCONF ACK, the option after [ReplicaIdentity#OPTION]: the offset that the replica acknowledges as a member.
    static final String MEMBER_OFFSET = "dunlin-offset";

    /// A primary's address as REPLICAOF names it.
    public record Primary(String host, int port) {}

    private final ReplicationHost host;
    private final EventLoop loop;
    private final ChannelFactory<? extends Channel> channels;
    private final ReplicationState state;
    private final ReplicaFeeds feeds;
    private final ReplicationCron cron = new ReplicationCron();
    private final AckWaits waits = new AckWaits();
    private final ReplicaLink.Owner linkOwner = new LinkOwner();

    private ReplicationConfig config;
    private @Nullable Primary primary;
    private Optional<NodeId> primaryId = Optional.empty();
    private @Nullable NodeId ownId;
    private @Nullable ReplicaLink link;
    private final DataAge age = new DataAge();
    private final SyncBackoff backoff = new SyncBackoff();
    private final OlderPrimaryCheck olderPrimary = new OlderPrimaryCheck();
    private String lastLinkFailure = "";
    private boolean forgetHistory;
    private boolean writesPaused;
    private boolean leaving;
    private boolean awaitsRole;
    private boolean keepsBacklog;
    private boolean acksWanted;
    private boolean throttled;
    private final Failover failover = new Failover();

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
        this.loop = loop;
        this.channels = channels;
        this.state = new ReplicationState(log, random);
        this.feeds = new ReplicaFeeds(state, host, loop);
    }

    // ---- Views ----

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
        boolean known = !forgetHistory && (primary != null || log().backlogActive());
        return known ? history().id() : ReplicationId.NONE;
    }

    /// {@return the primary that this node follows, or empty when it is a primary itself}
    public Optional<Primary> primary() {
        return Optional.ofNullable(primary);
    }

    public boolean isReplica() {
        return primary != null;
    }

    /// {@return the state of the link to the primary}
    public LinkState linkState() {
        ReplicaLink current = link;
        if (primary == null) {
            return LinkState.NONE;
        }
        return current == null ? LinkState.CONNECT : current.linkState();
    }

    /// {@return when this node last heard from the primary, for `master_last_io_seconds_ago`; -1 without a link}
    public long linkHeardMs() {
        return link == null ? -1 : link.heardMs();
    }

    /// {@return when this node last heard from a primary on a link that is lost, for `master_link_down_since_seconds`; [#NEVER_UP]
    /// if it never did. Attempts to connect do not change it}
    public long linkDownSinceMs() {
        return age.downSinceMs();
    }

    /// {@return whether the node has a whole data set, however old} It has none while that of the primary is being loaded, and after
    /// a load or a write that failed.
    public boolean hasData() {
        return age.isComplete() && !isDiverged();
    }

    /// {@return whether a write could not be applied, and no full sync has repaired that yet}
    public boolean isDiverged() {
        return history().id().equals(ReplicationId.DIVERGED);
    }

    /// {@return why this replica is not in sync, if it is not}
    public SyncStatus syncStatus() {
        return new SyncStatus(
                isDiverged(),
                isRefusingPrimary(),
                backoff.failures(),
                backoff.remainingMs(host.steadyMs()));
    }

    private boolean isRefusingPrimary() {
        return config.refusesOlderPrimary() && olderPrimary.isDetected();
    }

    /// {@return how much of the shard's history the data contains, to compare replicas; 0 if that is not known}
    public long dataOffset() {
        return forgetHistory || !hasData() ? 0 : log().offset();
    }

    /// {@return the address of the primary, as the link uses it; empty without a link}
    public Optional<InetSocketAddress> linkPeer() {
        return Optional.ofNullable(link).map(ReplicaLink::socket).map(PeerSocket::peer);
    }

    /// {@return the address from which the link comes; empty without a link}
    public Optional<InetSocketAddress> linkSource() {
        return Optional.ofNullable(link).map(ReplicaLink::socket).map(PeerSocket::source);
    }

    /// {@return offset after the last byte received from the primary (`slave_read_repl_offset`)}
    public long receivedOffset() {
        return link == null ? log().offset() : link.receivedOffset();
    }

    /// {@return bytes received of the data set that is being transferred, or 0}
    public long transferReceivedBytes() {
        return link == null ? 0 : link.transferReceivedBytes();
    }

    /// {@return size of the data set that is being transferred, or [SnapshotSink#UNKNOWN_BYTES]}
    public long transferTotalBytes() {
        return link == null ? SnapshotSink.UNKNOWN_BYTES : link.transferTotalBytes();
    }

    /// {@return the attached replicas and what they have acknowledged}
    public ReplicaAcks acks() {
        return feeds.acks();
    }

    /// {@return the addresses of the nodes that are refused a sync, because they are not in this node's cluster}
    List<String> refusedReplicas() {
        return feeds.refusedAddresses();
    }

    /// {@return the addresses of the servers that get the log, although they are not in this node's cluster}
    List<String> outsideReplicas() {
        List<String> counted = addresses(acks().replicas());
        return addresses(acks().connections()).stream()
                .filter(address -> !counted.contains(address))
                .toList();
    }

    private static List<String> addresses(List<ReplicaProgress> replicas) {
        return replicas.stream()
                .filter(replica -> replica.port() != 0)
                .map(replica -> replica.ip() + ":" + replica.port())
                .toList();
    }

    /// See [ReplicaFeeds#announcedFormat].
    public Optional<DataFormat> formatOfReplicas() {
        return feeds.announcedFormat();
    }

    /// {@return how many syncs there were, and how many bytes they took}
    public ReplicationStats stats() {
        return state.stats();
    }

    /// {@return how far a FAILOVER of this node has got}
    public Failover.State failoverState() {
        return failover.state();
    }

    /// Applies new settings; running syncs keep the old ones.
    public void configure(ReplicationConfig changed) {
        config = changed;
        // The change may fix the cause of the last failed sync, such as a password.
        backoff.reset();
        log().resizeBacklog(changed.backlogBytes());
    }

    /// Stops or resumes reading the primary's commands. They have to wait while this node's disk cannot keep up.
    public void throttle(boolean hold) {
        throttled = hold;
        if (link != null) {
            link.throttle(hold);
        }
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
    }

    // ---- Roles ----

    /// Restores the replication history that was saved with the data set. Must be called at startup, before anything else.
    ///
    /// @param asPrimary whether the node continues as a primary. It then starts a new history, which replicas may follow without
    ///     a full sync if they have exactly the saved data
    public void restore(SnapshotCut saved, boolean asPrimary) {
        if (saved.id().equals(ReplicationId.DIVERGED)) {
            stats().divergences++;
            LOG.error(
                    "the loaded data has diverged: it lacks a write that could not be applied. {}",
                    asPrimary ? "This node serves it as a primary" : "A full sync will repair it");
        }
        if (asPrimary) {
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
        ownId = view.myself();
        feeds.clusterChanged(view);
    }

    /// Refuses replicas until the cluster has decided this node's role: the loaded data may be older than theirs.
    public void awaitRole() {
        awaitsRole = true;
    }

    /// The cluster makes this node a primary, or lets it go on as one. Either way it begins a history with this stamp.
    public void lead(HistoryStamp stamp) {
        state.stamp(stamp);
        awaitsRole = false;
        if (primary != null) {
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

    /// Whether this primary counts its writes even while no replica is attached, so that its files say how new they are.
    public void keepBacklog(boolean keep) {
        keepsBacklog = keep;
    }

    /// REPLICAOF host port. The data is kept until the primary has decided between a partial and a full sync.
    public void follow(String primaryHost, int primaryPort) {
        follow(new Primary(primaryHost, primaryPort), Optional.empty(), true);
    }

    /// Follows the primary of the configuration, at startup. Unlike REPLICAOF, this does not accept the loss of restored data.
    public void resume(String primaryHost, int primaryPort) {
        boolean restored = log().backlogActive() && !isDiverged();
        follow(primaryHost, primaryPort);
        if (restored) {
            olderPrimary.loaded(history().id(), log().offset());
        }
    }

    /// REPLICAOF with the address of the current primary: ends the wait after a failed sync, and accepts a refused primary.
    ///
    /// @return whether the primary had been refused
    public boolean followAgain() {
        boolean refused = isRefusingPrimary();
        if (refused) {
            LOG.warn("older primary accepted by REPLICAOF: its data will replace this replica's");
            olderPrimary.acceptAny();
        }
        backoff.reset();
        return refused;
    }

    /// Follows the primary that the cluster names, and no other node that answers at its address.
    ///
    /// @param sameShard whether the data may be that of the primary's shard. If not, only a full sync will do
    public void follow(NodeId id, String primaryHost, int primaryPort, boolean sameShard) {
        follow(new Primary(primaryHost, primaryPort), Optional.of(id), sameShard);
    }

    private void follow(Primary wanted, Optional<NodeId> id, boolean sameShard) {
        if (wanted.equals(primary) && id.equals(primaryId)) {
            return;
        }
        boolean wasPrimary = primary == null;
        if (host.inSync().exportableOffset() != Long.MAX_VALUE) {
            // Readers wait for writes that will never be committed here.
            feeds.closeAll();
        }
        awaitsRole = false;
        primary = wanted;
        primaryId = id;
        log().publish();
        log().follow();
        waits.cancelAll();
        closeLink("primary changed");
        backoff.reset();
        olderPrimary.acceptAny();
        if (!sameShard) {
            age.dataGone();
        } else if (wasPrimary) {
            age.unrelated();
        }
        forgetHistory |= !sameShard;
        host.primaryChanged(primary());
        if (wasPrimary) {
            host.roleChanged(false);
        }
        host.linkChanged(LinkState.CONNECT);
        connect();
    }

    /// REPLICAOF NO ONE, or a won election: the node becomes a primary with a history of its own.
    public void promote() {
        if (primary == null) {
            return;
        }
        endFailover();
        primary = null;
        closeLink("node became a primary");
        host.primaryChanged(primary());
        backoff.reset();
        olderPrimary.acceptAny();
        if (isDiverged()) {
            LOG.error("promoted with diverged data: writes of the former primary are missing");
        }
        if (forgetHistory || isDiverged()) {
            state.startAnew();
        } else {
            state.promoted();
        }
        forgetHistory = false;
        age.unrelated();
        // The replicas reconnect with the old replication id, and continue under the new one.
        feeds.closeAll();
        LOG.info("promoted id={} offset={}", history().id(), log().offset());
        host.linkChanged(LinkState.NONE);
        host.roleChanged(true);
    }

    private void connect() {
        Primary target = primary;
        if (target == null || link != null || leaving || !mayFollow()) {
            return;
        }
        PsyncRequest request =
                forgetHistory || isDiverged()
                        ? PsyncRequest.NOTHING
                        : PsyncRequest.after(history().id(), log().offset());
        if (failover.isUnderWay()) {
            request = request.handingOver();
        }
        ReplicaLink next =
                new ReplicaLink(state, config, host, loop, linkOwner, ownId, primaryId, request);
        link = next;
        next.throttle(throttled);
        host.linkChanged(LinkState.CONNECTING);
        next.connect(channels, target.host(), target.port());
    }

    private boolean mayFollow() {
        return primaryId.map(host.inSync()::mayFollow).orElse(true);
    }

    /// The record of this node's shard has changed. It may name another primary, or allow a sync that was refused.
    public void inSyncChanged() {
        if (link != null && !mayFollow()) {
            link.close("the shard's record names another primary", false);
        } else if (link != null && link.linkState() == LinkState.CONNECTED) {
            link.sendAck();
        } else if (backoff.remainingMs(host.steadyMs()) == 0) {
            connect();
        }
    }

    /// Acknowledges at once if this node has more as a member of an in-sync set.
    public void acknowledgeIfDue() {
        if (link != null) {
            link.sendAckIfDue();
        }
    }

    /// Disconnects all replicas.
    public void closeFeeds() {
        feeds.closeAll();
    }

    /// Closes the link to the primary, as if it had been lost; soon there will be a new one.
    public void dropLink() {
        if (link != null) {
            link.close("closed by a client", false);
        }
    }

    private void closeLink(String reason) {
        ReplicaLink current = link;
        if (current != null) {
            link = null;
            current.close(reason, false);
        }
    }

    // ---- FAILOVER ----

    /// FAILOVER: pauses writes, and hands the role over as soon as a replica has everything.
    ///
    /// @return the error for the client, or empty when the failover has started
    public Optional<String> failOver(Failover.Request request) {
        Optional<String> refusal =
                failover.begin(request, primary != null, acks(), host.steadyMs());
        if (refusal.isEmpty()) {
            LOG.info("failover requested target={}", failover.target());
            writesPaused = true;
            host.pauseWrites(true);
        }
        return refusal;
    }

    /// Aborts a failover: this node stays the primary, or becomes it again.
    ///
    /// @return whether a failover was under way
    public boolean abortFailover(String reason) {
        if (!failover.isUnderWay()) {
            return false;
        }
        LOG.warn("failover aborted target={} reason=\"{}\"", failover.target(), reason);
        boolean following = primary != null;
        endFailover();
        if (following) {
            promote();
        }
        return true;
    }

    private void checkFailover() {
        switch (failover.next(acks(), log().offset(), host.steadyMs())) {
            case Failover.Step.Wait _ -> {}
            case Failover.Step.GiveUp(String reason) -> abortFailover(reason);
            case Failover.Step.Follow(Primary target, boolean synced) -> {
                LOG.info("failing over target={} synced={}", target, synced);
                follow(target.host(), target.port());
            }
        }
    }

    private void endFailover() {
        if (failover.isUnderWay()) {
            failover.end();
            writesPaused = false;
            host.pauseWrites(false);
        }
    }

    // ---- Commands of replicas ----

    /// REPLCONF; `arguments` are the words after its name.
    ///
    /// @return the reply line with its `+` or `-`, or empty for ACK and GETACK, which are never answered
    public Optional<String> replconf(ReplicaSession session, List<String> arguments) {
        if (!arguments.isEmpty()) {
            String option = arguments.getFirst().toLowerCase(Locale.ROOT);
            if (option.equals("ack")) {
                ack(session, arguments);
                return Optional.empty();
            }
            if (option.equals("getack")) {
                ReplicaLink current = link;
                if (current != null && current.linkState() == LinkState.CONNECTED) {
                    current.sendAck();
                }
                return Optional.empty();
            }
        }
        return Optional.of(
                session.options().accept(arguments).map(error -> "-" + error).orElse("+OK"));
    }

    private void ack(ReplicaSession session, List<String> arguments) {
        PrimaryFeed feed = session.feed();
        if (feed == null || arguments.size() < 2) {
            return;
        }
        long offset = parseOffset(arguments.get(1));
        if (offset < 0) {
            return;
        }
        feed.onAck(offset);
        if (arguments.size() >= 4 && arguments.get(2).equalsIgnoreCase("fack")) {
            feed.progress().onFsynced(parseOffset(arguments.get(3)));
        }
        int at = arguments.size() - 4;
        ReplicaIdentity identity =
                at >= 2 && arguments.get(at).equals(ReplicaIdentity.OPTION)
                        ? ReplicaIdentity.parse(arguments.get(at + 1))
                        : null;
        if (identity != null) {
            feed.options().identity(identity);
            host.inSync()
                    .acknowledged(
                            identity, Math.min(parseOffset(arguments.getLast()), log().offset()));
        }
        waits.check(acks(), host.steadyMs());
        checkFailover();
    }

    private static long parseOffset(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notAnOffset) {
            return -1;
        }
    }

    /// PSYNC id offset [FAILOVER]. On success the feed writes the reply, so all replies before it must have been sent.
    ///
    /// @return the error line for the replica, or empty on success
    public Optional<String> psync(
            ReplicaSession session, String id, String offset, boolean failover) {
        if (session.attached()) {
            return Optional.empty();
        }
        Optional<String> refusal = failover ? takeOver(id) : Optional.empty();
        if (refusal.isEmpty()) {
            refusal = notReady();
        }
        if (refusal.isPresent()) {
            return refusal;
        }
        long nextByte;
        try {
            nextByte = Long.parseLong(offset);
        } catch (NumberFormatException notAnOffset) {
            return Optional.of("-ERR value is not an integer or out of range");
        }
        var request = new PsyncRequest(ReplicationId.parse(id), nextByte, failover);
        refusal = notAdmitted(session).or(() -> notInSync(session.options(), request));
        if (refusal.isEmpty()) {
            session.attach(feeds.psync(session.channel(), session.options(), request, config));
        }
        return refusal;
    }

    /// {@return why something that is not a node of this cluster gets no sync now}
    private Optional<String> notAdmitted(ReplicaSession session) {
        if (feeds.refusesNode(session.channel(), session.options())) {
            return Optional.of(
                    "-NOMASTERLINK Can't SYNC with a node that is not in this cluster. If it was removed, stop it or send it CLUSTER RESET");
        }
        if (session.options().isOutsideShard() && host.inSync().exportableOffset() < 0) {
            return Optional.of(
                    "-NOMASTERLINK Can't SYNC until this lossless shard has committed its writes");
        }
        return Optional.empty();
    }

    /// {@return why lossless mode refuses this sync for the moment} The replica asks again when the shard's record changes.
    private Optional<String> notInSync(ReplicaOptions replica, PsyncRequest request) {
        ReplicaIdentity identity = replica.identity();
        if ((replica.isInCluster() || identity != null) && !host.inSync().mayFeed(identity)) {
            return Optional.of(
                    "-NOMASTERLINK Can't SYNC until both nodes know the term of this lossless shard");
        }
        if (identity != null
                && PsyncDecision.decide(request, history(), log()) instanceof PsyncDecision.Full
                && !host.inSync().mayReplaceData(identity)) {
            return Optional.of(
                    "-NOMASTERLINK Can't replace the data of a member until it is dropped from the in-sync set");
        }
        return Optional.empty();
    }

    /// SYNC, which replicas older than PSYNC send, and tools that only want the data set.
    ///
    /// @return the error line for the replica, or empty on success
    public Optional<String> sync(ReplicaSession session) {
        if (session.attached()) {
            return Optional.empty();
        }
        Optional<String> refusal = notReady().or(() -> notAdmitted(session));
        if (refusal.isEmpty()) {
            session.attach(feeds.sync(session.channel(), session.options(), config));
        }
        return refusal;
    }

    /// The primary hands its role over to us with its PSYNC.
    private Optional<String> takeOver(String id) {
        if (primary == null) {
            return Optional.of("-ERR PSYNC FAILOVER can't be sent to a master.");
        }
        if (!ReplicationId.parse(id).equals(Optional.of(history().id()))) {
            return Optional.of("-ERR PSYNC FAILOVER replid must match my replid.");
        }
        promote();
        return Optional.empty();
    }

    private Optional<String> notReady() {
        if (awaitsRole) {
            return Optional.of(
                    "-NOMASTERLINK Can't SYNC while a replica may have newer data than this restarted primary");
        }
        if (failover.isUnderWay()) {
            return Optional.of("-NOMASTERLINK Can't SYNC while failing over");
        }
        return primary != null && linkState() != LinkState.CONNECTED
                ? Optional.of("-NOMASTERLINK Can't SYNC while not connected with my master")
                : Optional.empty();
    }

    // ---- WAIT ----

    /// Waits for `goal` until `deadlineMs`. `onDone` may be called during this call.
    ///
    /// @param onDone called when the wait is over, whether or not the goal was reached
    /// @return a handle for [#cancelWait], or empty when the wait is over already
    public Optional<AckWaits.Wait> waitForAcks(
            AckWaits.Goal goal, long deadlineMs, Runnable onDone) {
        if (goal.isReached(acks()) || host.steadyMs() >= deadlineMs) {
            onDone.run();
            return Optional.empty();
        }
        acksWanted = true;
        return Optional.of(waits.add(goal, deadlineMs, onDone));
    }

    /// To be called when something has changed that clients may be waiting for, such as how much of the log is on disk.
    public void checkWaits() {
        waits.check(acks(), host.steadyMs());
    }

    /// Asks all replicas for their offsets at the end of this turn.
    public void requestAcks() {
        acksWanted = true;
    }

    /// Cancels a wait without calling its `onDone`.
    public void cancelWait(AckWaits.Wait wait) {
        waits.cancel(wait);
    }

    // ---- Time ----

    /// Lets readers of the log see what this turn wrote, and asks replicas for their offsets if clients are waiting for them:
    /// once per turn, however many clients wait.
    public void endOfTurn() {
        if (acksWanted) {
            acksWanted = false;
            if (primary == null && !writesPaused && !leaving && !acks().connections().isEmpty()) {
                log().requestAcks();
            }
        }
        log().publish();
        feeds.sendCommitted();
    }

    /// Does what is due. Called about every 100 ms.
    public void tick(long steadyMs) {
        ReplicaLink current = link;
        if (current != null) {
            current.tick(steadyMs, config.timeoutMs());
        }
        if (linkState() == LinkState.CONNECTED) {
            backoff.linkStillUp(steadyMs);
        }
        if (keepsBacklog && primary == null && !awaitsRole) {
            state.ensureBacklog();
        }
        for (ReplicationCron.Duty duty : cron.tick(steadyMs, config, view(steadyMs))) {
            perform(duty);
        }
        log().enforceLimits(steadyMs);
        feeds.startIfDue(config);
        feeds.watchRoom(config);
        waits.check(acks(), steadyMs);
        checkFailover();
        endOfTurn();
    }

    private ReplicationCron.View view(long steadyMs) {
        return new ReplicationCron.View(
                primary == null,
                writesPaused || leaving,
                log().backlogActive(),
                acks().connections(),
                linkState(),
                link == null ? steadyMs : link.heardMs());
    }

    private void perform(ReplicationCron.Duty duty) {
        switch (duty) {
            case ReplicationCron.Duty.Ping() -> log().ping();
            case ReplicationCron.Duty.KeepAlive(ReplicaProgress replica) ->
                    feeds.keepAlive(replica);
            case ReplicationCron.Duty.DropReplica(ReplicaProgress replica) ->
                    feeds.drop(replica, "silent");
            case ReplicationCron.Duty.DropBacklog() -> {
                if (!keepsBacklog && !awaitsRole) {
                    state.dropBacklog();
                }
            }
            case ReplicationCron.Duty.Connect() -> {
                if (backoff.remainingMs(host.steadyMs()) == 0) {
                    connect();
                }
            }
            case ReplicationCron.Duty.SendAck() -> {
                if (link != null) {
                    link.sendAck();
                }
            }
            case ReplicationCron.Duty.SendKeepAlive() -> {
                if (link != null) {
                    link.sendKeepAlive();
                }
            }
            case ReplicationCron.Duty.DropLink() -> {
                if (link != null) {
                    link.close("primary is silent", false);
                }
            }
        }
    }

    /// Closes link, feeds and log.
    @Override
    public void close() {
        closeLink("node is stopping");
        feeds.closeAll();
        log().close();
    }

    private final class LinkOwner implements ReplicaLink.Owner {
        @Override
        public void onState(ReplicaLink from, LinkState entered) {
            if (from == link) {
                if (entered == LinkState.CONNECTED || entered == LinkState.TRANSFER) {
                    // The target has accepted the role.
                    endFailover();
                }
                if (entered == LinkState.CONNECTED) {
                    lastLinkFailure = "";
                    backoff.linkUp(host.steadyMs());
                    olderPrimary.continued(history().id(), log().offset());
                    forgetHistory = false;
                }
                host.linkChanged(entered);
            }
        }

        @Override
        public boolean acceptsFullSync(PsyncHandshake.Action.FullSync offer) {
            if (primaryId.isPresent() || !host.hasKeys()) {
                // In a cluster the election decides whose data counts.
                olderPrimary.acceptAny();
            }
            boolean known = olderPrimary.isDetected();
            if (!olderPrimary.lacksWrites(
                    offer.id().orElse(null), offer.offset(), offer.sharedOffset())) {
                return true;
            }
            if (!known) {
                stats().olderPrimaries++;
            }
            LOG.error(
                    "primary has older data: it may lack writes that this replica has, as after a"
                            + " restart from an older file. {} last_write_offset={} primary={}",
                    config.refusesOlderPrimary()
                            ? "This replica keeps its data. Run REPLICAOF NO ONE here to serve it,"
                                    + " or REPLICAOF with the same address to accept the loss."
                            : "The full sync DELETES them here. Set replica-refuse-older-primary"
                                    + " to prevent that.",
                    olderPrimary.lastWriteOffset(),
                    primary);
            return !config.refusesOlderPrimary();
        }

        @Override
        public void onDiverged(String reason) {
            state.diverged();
            stats().divergences++;
            backoff.failed(host.steadyMs());
            LOG.error(
                    "replica diverged: it could not apply a write of its primary. It acknowledges"
                            + " nothing and cannot be elected until a full sync has repaired it"
                            + " offset={} retry_in_ms={} reason=\"{}\"",
                    log().offset(),
                    backoff.remainingMs(host.steadyMs()),
                    reason);
            feeds.closeAll();
            host.diverged();
        }

        @Override
        public void onFullSync(ReplicaLink from) {
            feeds.closeAll();
        }

        @Override
        public void onDataGone(ReplicaLink from) {
            age.dataGone();
            olderPrimary.acceptAny();
        }

        @Override
        public void onDataLoaded(ReplicaLink from) {
            age.dataLoaded(from.heardMs());
            olderPrimary.loaded(history().id(), log().offset());
            forgetHistory = false;
        }

        @Override
        public void onNewHistory(ReplicaLink from) {
            feeds.closeAll();
        }

        @Override
        public void onRefused(ReplicaLink from) {
            if (from == link) {
                abortFailover("Failover target rejected psync request");
            }
        }

        @Override
        public void onClosed(ReplicaLink from, String reason, boolean forget) {
            forgetHistory |= forget;
            if (from.wasUp()) {
                age.linkLost(from.heardMs());
            }
            if (from.lastWriteOffset() != ReplicaLink.NO_WRITE) {
                olderPrimary.written(from.lastWriteOffset());
            }
            if (from == link) {
                if (from.isFullSyncUnfinished()) {
                    backoff.failed(host.steadyMs());
                    LOG.warn(
                            "full sync failed failures={} retry_in_ms={} reason={}",
                            backoff.failures(),
                            backoff.remainingMs(host.steadyMs()),
                            reason);
                } else if (!reason.equals(lastLinkFailure)) {
                    // Attempts are repeated every second; the same failure is logged only once.
                    lastLinkFailure = reason;
                    LOG.warn("link to the primary lost reason={}", reason);
                }
                link = null;
                host.linkChanged(LinkState.CONNECT);
            }
        }
    }
}
