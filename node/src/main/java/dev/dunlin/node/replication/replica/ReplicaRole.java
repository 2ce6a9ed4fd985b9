// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import dev.dunlin.base.UserData;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationState;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PeerSocket;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import dev.dunlin.node.replication.sync.PsyncHandshake;
import dev.dunlin.node.replication.sync.PsyncRequest;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.Roles;
import dev.dunlin.node.replication.sync.SyncLossRules;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node as a replica: which primary it follows, the link to it, and what that link has made of the data.
///
/// Thread: the node's loop.
public final class ReplicaRole {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRole.class);

    /// Stands for the time of a link that has never been up.
    public static final long NEVER_UP = -1;

    private final Roles roles;
    private final ReplicationState state;
    private final ReplicationHost host;
    private final EventLoop loop;
    private final ChannelFactory<? extends Channel> channels;
    private final ReplicaLink.Owner linkOwner = new LinkOwner();
    private final DataAge age = new DataAge();
    private final SyncBackoff backoff = new SyncBackoff();
    private final OlderPrimaryCheck olderPrimary = new OlderPrimaryCheck();
    private @Nullable PrimaryAddress primary;
    private Optional<NodeId> primaryId = Optional.empty();
    private @Nullable NodeId ownId;
    private @Nullable ReplicaLink link;
    private String lastLinkFailure = "";
    private @Nullable String syncError;
    private boolean forgetHistory;
    private boolean throttled;
    private DroppedLog droppedLog = DroppedLog.NEVER;

    /// How much of the log the full sync under way will drop.
    private long bytesToDrop;

    public ReplicaRole(
            Roles roles,
            ReplicationState state,
            ReplicationHost host,
            EventLoop loop,
            ChannelFactory<? extends Channel> channels) {
        this.roles = roles;
        this.state = state;
        this.host = host;
        this.loop = loop;
        this.channels = channels;
    }

    public @Nullable PrimaryAddress primary() {
        return primary;
    }

    /// {@return whether the data no longer belongs to its history, so that only a full sync will do}
    public boolean forgetsHistory() {
        return forgetHistory;
    }

    public void identify(NodeId id) {
        ownId = id;
    }

    /// {@return whether this is another primary than before}
    public boolean differs(PrimaryAddress wanted, Optional<NodeId> id) {
        return !wanted.equals(primary) || !id.equals(primaryId);
    }

    /// Names the primary. [#begin] must follow.
    public void choose(PrimaryAddress wanted, Optional<NodeId> id) {
        primary = wanted;
        primaryId = id;
    }

    /// Gives up the link to the previous primary, and all that was known about it.
    public void begin(boolean wasPrimary, boolean sameShard) {
        closeLink("primary changed");
        lastLinkFailure = "";
        syncError = null;
        backoff.reset();
        olderPrimary.acceptAny();
        if (!sameShard) {
            age.dataGone();
        } else if (wasPrimary) {
            age.unrelated();
        }
        forgetHistory |= !sameShard;
    }

    /// The data came from this node's files. A primary that lacks some of it counts as older.
    public void restored() {
        olderPrimary.loaded(state.history().id(), state.log().offset());
    }

    /// The node becomes a primary. {@return whether it may continue the history}
    public boolean end() {
        primary = null;
        closeLink("node became a primary");
        host.primaryChanged(Optional.empty());
        backoff.reset();
        olderPrimary.acceptAny();
        if (isDiverged()) {
            LOG.error("promoted with diverged data: writes of the former primary are missing");
        }
        boolean continues = !forgetHistory && !isDiverged();
        forgetHistory = false;
        age.unrelated();
        return continues;
    }

    /// Ends the wait after a failed sync.
    public void retrySoon() {
        backoff.reset();
    }

    public void connectIfDue() {
        if (backoff.remainingMs(host.steadyMs()) == 0) {
            connect();
        }
    }

    /// {@return the link, null while there is none}
    public @Nullable ReplicaLink link() {
        return link;
    }

    public void tick(long steadyMs) {
        if (link != null) {
            link.tick(steadyMs, roles.config().timeoutMs());
        }
        if (linkState() == LinkState.CONNECTED) {
            backoff.linkStillUp(steadyMs);
        }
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
        return state.history().id().equals(ReplicationId.DIVERGED);
    }

    /// {@return whether it follows a primary whose JSON commands have Valkey's rules}
    public boolean followsValkeyJson() {
        return link != null && link.hasValkeyJson();
    }

    /// {@return why this replica is not in sync, if it is not}
    public SyncStatus syncStatus() {
        return new SyncStatus(
                isDiverged(),
                isRefusingPrimary(),
                backoff.failures(),
                backoff.remainingMs(host.steadyMs()));
    }

    public DroppedLog droppedLog() {
        return droppedLog;
    }

    public long droppedLogMsAgo() {
        return host.steadyMs() - droppedLog.steadyMs();
    }

    /// {@return why the latest full sync has failed; null if none has since the link was last up}
    public @Nullable String syncError() {
        return syncError;
    }

    /// {@return why the last link has ended; empty while one is up} What a primary's error quotes may be a password.
    public String linkError() {
        return lastLinkFailure.split("`|(?<![A-Za-z])'", 2)[0].strip();
    }

    private boolean isRefusingPrimary() {
        return roles.config().refusesOlderPrimary() && olderPrimary.isDetected();
    }

    /// {@return how much of the shard's history the data contains, to compare replicas; 0 if that is not known}
    public long dataOffset() {
        return forgetHistory || !hasData() ? 0 : state.log().offset();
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
        return link == null ? state.log().offset() : link.receivedOffset();
    }

    /// {@return bytes received of the data set that is being transferred, or 0}
    public long transferReceivedBytes() {
        return link == null ? 0 : link.transferReceivedBytes();
    }

    /// {@return size of the data set that is being transferred, or [SnapshotSink#UNKNOWN_BYTES]}
    public long transferTotalBytes() {
        return link == null ? SnapshotSink.UNKNOWN_BYTES : link.transferTotalBytes();
    }

    /// Stops or resumes reading the primary's commands. They have to wait while this node's disk cannot keep up.
    public void throttle(boolean hold) {
        throttled = hold;
        if (link != null) {
            link.throttle(hold);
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

    public void connect() {
        PrimaryAddress target = primary;
        if (target == null || link != null || roles.isLeaving() || !mayFollow()) {
            return;
        }
        PsyncRequest request =
                forgetHistory || isDiverged()
                        ? PsyncRequest.NOTHING
                        : PsyncRequest.after(state.history().id(), state.log().offset());
        if (roles.isFailingOver()) {
            request = request.handingOver();
        }
        ReplicaLink next =
                new ReplicaLink(
                        state, roles.config(), host, loop, linkOwner, ownId, primaryId, request);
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
        } else {
            connectIfDue();
        }
    }

    /// Acknowledges at once if this node has more as a member of an in-sync set.
    public void acknowledgeIfDue() {
        if (link != null) {
            link.sendAckIfDue();
        }
    }

    /// Closes the link to the primary, as if it had been lost; soon there will be a new one.
    public void dropLink() {
        if (link != null) {
            link.close("closed by a client", false);
        }
    }

    public void closeLink(String reason) {
        ReplicaLink current = link;
        if (current != null) {
            link = null;
            current.close(reason, false);
        }
    }

    private final class LinkOwner implements ReplicaLink.Owner {
        @Override
        public void onState(ReplicaLink from, LinkState entered) {
            if (from == link) {
                if (entered == LinkState.CONNECTED || entered == LinkState.TRANSFER) {
                    // The target has accepted the role.
                    roles.endFailover();
                }
                if (entered == LinkState.CONNECTED) {
                    lastLinkFailure = "";
                    syncError = null;
                    backoff.linkUp(host.steadyMs());
                    olderPrimary.continued(state.history().id(), state.log().offset());
                    forgetHistory = false;
                }
                host.linkChanged(entered);
            }
        }

        @Override
        public boolean acceptsFullSync(PsyncHandshake.Action.FullSync offer) {
            SyncLossRules.Loss loss =
                    primaryId.isPresent() && !forgetHistory && host.hasKeys()
                            ? SyncLossRules.of(
                                    state.history().id(),
                                    state.log().offset(),
                                    host.committedOffset(),
                                    offer)
                            : SyncLossRules.Loss.NONE;
            bytesToDrop =
                    loss == SyncLossRules.Loss.LAST_WRITES && !host.keepsAcknowledgedWrites()
                            ? state.log().effectsOffset()
                                    - offer.sharedOffset().orElse(Long.MAX_VALUE)
                            : 0;
            if (primaryId.isPresent() || !host.hasKeys()) {
                // In a cluster the election decides whose data counts.
                olderPrimary.acceptAny();
            }
            boolean known = olderPrimary.isDetected();
            if (!olderPrimary.lacksWrites(
                    offer.id().orElse(null), offer.offset(), offer.sharedOffset())) {
                host.fullSyncOffered(loss);
                return true;
            }
            boolean setsAside = host.keepsReplacedData();
            host.fullSyncOffered(
                    setsAside ? SyncLossRules.Loss.PRIMARY_WENT_BACK : SyncLossRules.Loss.NONE);
            if (!known) {
                state.stats().olderPrimaries++;
            }
            LOG.error(
                    "primary has older data: it may lack writes that this replica has, as after a"
                            + " restart from an older file. {} last_write_offset={} primary={}",
                    roles.config().refusesOlderPrimary()
                            ? "This replica keeps its data. Run REPLICAOF NO ONE here to serve it,"
                                    + " or REPLICAOF with the same address to accept the loss."
                            : setsAside
                                    ? "This replica sets its data aside, and then syncs."
                                    : "The full sync DELETES them here, because of maxmemory-policy or set-aside-max-size.",
                    olderPrimary.lastWriteOffset(),
                    primary);
            return !roles.config().refusesOlderPrimary();
        }

        @Override
        public void onDiverged(String reason) {
            state.diverged();
            state.stats().divergences++;
            backoff.failed(host.steadyMs());
            LOG.error(
                    "replica diverged: it could not apply a write of its primary. It acknowledges"
                            + " nothing and cannot be elected until a full sync has repaired it"
                            + " offset={} retry_in_ms={} reason=\"{}\"",
                    state.log().offset(),
                    backoff.remainingMs(host.steadyMs()),
                    reason);
            roles.closeFeeds();
            host.diverged();
        }

        @Override
        public void onFullSync(ReplicaLink from) {
            roles.closeFeeds();
        }

        @Override
        public void onDataGone(ReplicaLink from) {
            if (bytesToDrop > 0) {
                LOG.warn(
                        "the last writes are dropped, because the new primary lacks them bytes={}",
                        bytesToDrop);
            }
            droppedLog = droppedLog.after(bytesToDrop, host.steadyMs());
            age.dataGone();
            olderPrimary.acceptAny();
        }

        @Override
        public void onDataLoaded(ReplicaLink from) {
            age.dataLoaded(from.heardMs());
            olderPrimary.loaded(state.history().id(), state.log().offset());
            forgetHistory = false;
        }

        @Override
        public void onNewHistory(ReplicaLink from) {
            roles.closeFeeds();
        }

        @Override
        public void onRefused(ReplicaLink from) {
            if (from == link) {
                roles.abortFailover("Failover target rejected psync request");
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
                String logged = UserData.withoutQuotations(UserData.withoutKey(reason));
                if (from.isFullSyncUnfinished()) {
                    syncError = reason;
                    backoff.failed(host.steadyMs());
                    LOG.warn(
                            "full sync failed failures={} retry_in_ms={} reason={}",
                            backoff.failures(),
                            backoff.remainingMs(host.steadyMs()),
                            logged);
                } else if (!reason.equals(lastLinkFailure)) {
                    // Attempts are repeated every second; the same failure is logged only once.
                    lastLinkFailure = reason;
                    LOG.warn("link to the primary lost reason={}", logged);
                }
                link = null;
                host.linkChanged(LinkState.CONNECT);
            }
        }
    }
}
