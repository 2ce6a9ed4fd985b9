// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationState;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PsyncRequest;
import dev.dunlin.node.replication.sync.ReplicaIdentity;
import dev.dunlin.node.replication.sync.ReplicaOptions;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.Roles;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A node as the source of its replicas: their commands, their acknowledgements, and the clients that wait for those. A replica has this
/// role too, towards its sub-replicas.
///
/// Thread: the node's loop.
public final class PrimaryRole {
    private final Roles roles;
    private final ReplicationState state;
    private final ReplicationHost host;
    private final ReplicaFeeds feeds;
    private final AckWaits waits = new AckWaits();
    private boolean awaitsRole;
    private boolean keepsBacklog;
    private boolean acksWanted;

    public PrimaryRole(
            Roles roles, ReplicationState state, ReplicationHost host, ReplicaFeeds feeds) {
        this.roles = roles;
        this.state = state;
        this.host = host;
        this.feeds = feeds;
    }

    public void roleDecided() {
        awaitsRole = false;
    }

    public void cancelWaits() {
        waits.cancelAll();
    }

    /// {@return whether the replicas are to be asked for their offsets} It says so once for all requests so far.
    public boolean takeAckRequest() {
        boolean wanted = acksWanted;
        acksWanted = false;
        return wanted && !acks().connections().isEmpty();
    }

    public boolean wantsAcks() {
        return acksWanted;
    }

    public void ensureBacklogIfKept() {
        if (keepsBacklog && !awaitsRole) {
            state.ensureBacklog();
        }
    }

    public void dropBacklogUnlessKept() {
        if (!keepsBacklog && !awaitsRole) {
            state.dropBacklog();
        }
    }

    /// {@return the attached replicas and what they have acknowledged}
    public ReplicaAcks acks() {
        return feeds.acks();
    }

    /// {@return the addresses of the nodes that are refused a sync, because they are not in this node's cluster}
    public List<String> refusedReplicas() {
        return feeds.refusedAddresses();
    }

    public List<DroppedReplicas.Drop> droppedReplicas() {
        return feeds.dropped();
    }

    /// {@return the addresses of the servers that get the log, although they are not in this node's cluster}
    public List<String> outsideReplicas() {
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

    /// {@return whether all attached replicas that could take over keep receipts}
    public boolean replicasKeepReceipts() {
        return feeds.allKeepReceipts(acks().replicas());
    }

    /// {@return whether a Valkey replica is attached}
    public boolean feedsValkey() {
        return feeds.feedsValkey();
    }

    /// Gives Valkey replicas the running write only as part of a snapshot: those that are attached, and later ones.
    public void keepWriteFromValkey() {
        feeds.keepWriteFromValkey();
    }

    /// Refuses replicas until the cluster has decided this node's role: the loaded data may be older than theirs.
    public void awaitRole() {
        awaitsRole = true;
    }

    /// Whether this primary counts its writes even while no replica is attached, so that its files say how new they are.
    public void keepBacklog(boolean keep) {
        keepsBacklog = keep;
    }

    /// Keeps a backlog from now on, without waiting for the next tick.
    public void startBacklog() {
        keepsBacklog = true;
        ensureBacklogIfKept();
    }

    /// Sends the log so far to the followers without the delay that collects writes.
    public void sendToFollowersNow() {
        feeds.sendToFollowersNow();
    }

    /// Disconnects all replicas.
    public void closeFeeds() {
        feeds.closeAll();
    }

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
                roles.acknowledge();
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
        long offset = IntegerText.parseOr(arguments.get(1), -1);
        if (offset < 0) {
            return;
        }
        feed.onAck(offset);
        if (arguments.size() >= 4 && arguments.get(2).equalsIgnoreCase("fack")) {
            feed.progress().onFsynced(IntegerText.parseOr(arguments.get(3), -1));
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
                            identity,
                            Math.min(
                                    IntegerText.parseOr(arguments.getLast(), -1),
                                    state.log().offset()));
        }
        waits.check(acks(), host.steadyMs());
        roles.checkFailover();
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
        refusal =
                notAdmitted(session)
                        .or(() -> notInSync(session.options(), request))
                        .or(() -> notFollowable(session.options(), request));
        if (refusal.isEmpty()) {
            session.attach(
                    feeds.psync(session.channel(), session.options(), request, roles.config()));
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

    /// {@return why a follower does not get the log} It would not read a snapshot that it has not asked for.
    private Optional<String> notFollowable(ReplicaOptions reader, PsyncRequest request) {
        if (!reader.isFollower()) {
            return Optional.empty();
        }
        if (roles.isReplica()) {
            return Optional.of("-NOMASTERLINK Only a primary has followers");
        }
        return reader.rdbOnly() || feeds.decide(reader, request) instanceof PsyncDecision.Partial
                ? Optional.empty()
                : Optional.of("-NOMASTERLINK The backlog does not have this offset");
    }

    /// {@return why lossless mode refuses this sync for the moment} The replica asks again when the shard's record changes.
    private Optional<String> notInSync(ReplicaOptions replica, PsyncRequest request) {
        ReplicaIdentity identity = replica.identity();
        if ((replica.isInCluster() || identity != null) && !host.inSync().mayFeed(identity)) {
            return Optional.of(
                    "-NOMASTERLINK Can't SYNC until both nodes know the term of this lossless shard");
        }
        if (identity != null
                && feeds.decide(replica, request) instanceof PsyncDecision.Full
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
            session.attach(feeds.sync(session.channel(), session.options(), roles.config()));
        }
        return refusal;
    }

    /// The primary hands its role over to us with its PSYNC.
    private Optional<String> takeOver(String id) {
        if (!roles.isReplica()) {
            return Optional.of("-ERR PSYNC FAILOVER can't be sent to a master.");
        }
        if (!ReplicationId.parse(id).equals(Optional.of(state.history().id()))) {
            return Optional.of("-ERR PSYNC FAILOVER replid must match my replid.");
        }
        roles.promote();
        return Optional.empty();
    }

    private Optional<String> notReady() {
        if (awaitsRole) {
            return Optional.of(
                    "-NOMASTERLINK Can't SYNC while a replica may have newer data than this restarted primary");
        }
        if (roles.isFailingOver()) {
            return Optional.of("-NOMASTERLINK Can't SYNC while failing over");
        }
        return roles.isReplica() && roles.linkState() != LinkState.CONNECTED
                ? Optional.of("-NOMASTERLINK Can't SYNC while not connected with my master")
                : Optional.empty();
    }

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
}
