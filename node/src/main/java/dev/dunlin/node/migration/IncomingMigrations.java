// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.primary.AckWaits;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.primary.ReplicaState;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The slot migrations to this node. The source sends the requests, and this node answers.
///
/// Thread: owned by the node's loop.
final class IncomingMigrations {
    /// How long this node's replicas may take to acknowledge the keys received so far, and then the
    /// remaining keys, while clients wait.
    static final long REPLICAS_MS_MAX = 10_000;

    static final long REPLICAS_REST_MS_MAX = 1000;

    private static final long POLL_MS = 50;

    private static final long LONG_VALUE_BYTES = 4 << 20;

    static final String OUT_OF_MEMORY =
            "OOM: the target node reached maxmemory during the slot import";
    private static final String LOST_SOURCE =
            "Connection lost to source. Check CLUSTER GETSLOTMIGRATIONS on the source node for more"
                    + " information.";

    private static final String NO_HANDOVER =
            "The target node is paused, or has another role in its pair of clusters than the source";
    private static final RespError NO_SOURCE =
            RespError.of("ERR This command should only be used by slot migration clients");
    private static final RespError BUSY =
            RespError.of(
                    "ERR Slot is already being imported on the target by a different migration");
    static final RespError SLOW_REPLICAS =
            RespError.of(
                    "ERR "
                            + Phrase.SLOW_TARGET_REPLICAS
                            + " do not keep up, or are not connected to it");
    private static final RespError PAUSED = RespError.of("ERR The target node is paused");
    static final RespError TOO_LATE =
            RespError.of("ERR The target node was asked too late to take the slots");

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Replication replication;
    private final ClusterSide cluster;
    private final MigrationHistory log;
    private final OldCopies oldCopies;
    private final MigratedReceipts receipts;
    private final List<MigrationTarget> receivers = new ArrayList<>();

    /// The sources whose imports [#outOfMemory] has failed, until they disconnect.
    private final Set<Client> refusedForMemory = new HashSet<>();

    IncomingMigrations(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Replication replication,
            ClusterSide cluster,
            MigrationHistory log,
            OldCopies oldCopies,
            MigratedReceipts receipts) {
        this.receipts = receipts;
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.replication = replication;
        this.cluster = cluster;
        this.log = log;
        this.oldCopies = oldCopies;
    }

    SlotSet slots() {
        SlotSet slots = SlotSet.EMPTY;
        for (MigrationTarget receiver : receivers) {
            slots = receiver.rules().isOver() ? slots : slots.union(receiver.slots());
        }
        return slots;
    }

    /// {@return the slots whose keys must not be deleted}
    SlotSet keptSlots() {
        SlotSet slots = SlotSet.EMPTY;
        for (MigrationTarget receiver : receivers) {
            slots = receiver.rules().keepsCopies() ? slots.union(receiver.slots()) : slots;
        }
        return slots;
    }

    /// {@return how many keys have to be deleted before the first one may be imported}
    long expect(Client client, SlotMigrations.Offer offer) {
        MigrationTarget known = find(client);
        MigrationTarget receiver = known == null ? add(client, offer) : known;
        if (receiver.rules().isOver()) {
            throw new CommandException(NO_SOURCE);
        }
        SlotSet slots = receiver.slots();
        int left = 0;
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            left += keyspace.slotSize(slot);
        }
        if (cluster.viewOfPrimary() == null) {
            // Not now: the log must not grow.
            return Math.max(1, left);
        }
        if (client.offersExpired()) {
            cluster.feed().switchOn();
        }
        receiver.rules().asked(left);
        receiver.progress(loop.steadyMs());
        oldCopies.add(slots);
        receipts.drop(slots);
        oldCopies.proceed();
        return left;
    }

    private MigrationTarget add(Client client, SlotMigrations.Offer offer) {
        requireNoFailedReplica();
        SlotSet slots = SlotMigrations.slots(offer.ranges());
        endEarlier(offer.source(), slots);
        if (slots().intersects(slots) || isKept(slots)) {
            throw new CommandException(BUSY);
        }
        var record =
                new MigrationRecord(
                        offer.name(),
                        false,
                        offer.ranges(),
                        cluster.view().myself(),
                        offer.source(),
                        MigrationTargetRules.State.CLEANING.word(),
                        loop.steadyMs());
        log.add(record, receivers.size());
        long silenceMsMax = settings.get(Directives.REPL_TIMEOUT) * 1000L;
        var receiver =
                new MigrationTarget(
                        client,
                        slots,
                        record,
                        new MigrationTargetRules(silenceMsMax, cluster.steadyMs()));
        receivers.add(receiver);
        return receiver;
    }

    /// {@return whether an earlier migration in lossless mode may still need keys of `slots`}
    private boolean isKept(SlotSet slots) {
        InSyncView view = cluster.view().inSync();
        return view.record() != null
                && (view.leadership() == null || view.leadership().keptSlots().intersects(slots));
    }

    /// A failed replica may return and be elected without the migrated keys (ADR 21). In lossless mode it cannot.
    private void requireNoFailedReplica() {
        NodeView failed = cluster.view().myFailedReplica();
        if (failed != null && !cluster.hasRecord()) {
            throw new CommandException(
                    RespError.of(
                            "ERR Replica "
                                    + failed.id()
                                    + Phrase.FAILED_TARGET_REPLICA
                                    + ", and could be elected without the migrated keys."
                                    + " Start it, or remove it with clusterctl remove-node or CLUSTER FORGET"));
        }
    }

    /// Ends earlier migrations of the same slots from the same source. The source starts a new
    /// migration only after those have ended; this node has not yet noticed that their connections
    /// closed.
    private void endEarlier(NodeId source, SlotSet slots) {
        for (MigrationTarget receiver : receivers) {
            if (receiver.record().source().equals(source) && receiver.slots().intersects(slots)) {
                receiver.rules().fail(LOST_SOURCE);
                receiver.progress(loop.steadyMs());
            }
        }
    }

    private @Nullable MigrationTarget find(Client client) {
        for (MigrationTarget receiver : receivers) {
            if (receiver.client() == client) {
                return receiver;
            }
        }
        return null;
    }

    MigrationTarget require(Client client) {
        MigrationTarget receiver = find(client);
        if (receiver == null || !receiver.rules().keepsCopies()) {
            throw new CommandException(wasRefusedForMemory(client) ? RespError.OOM : NO_SOURCE);
        }
        return receiver;
    }

    /// Agrees to take the slots soon, when the replicas have the keys received so far.
    void prepare(Client client) {
        MigrationTarget receiver = require(client);
        answerWhenReplicated(
                client,
                REPLICAS_MS_MAX,
                () -> {
                    long epochMax = markPrepared(receiver);
                    return reply -> reply.integer(epochMax);
                });
    }

    /// Same as [#prepare], but answers soon, so that the source can send further changes while the replicas catch up.
    void poll(Client client) {
        MigrationTarget receiver = require(client);
        AckWaits.Goal goal = receiver.firstGoal(replicated());
        client.block(ClientWait.OF_MIGRATION);
        await(
                goal,
                POLL_MS,
                reached -> {
                    if (reached || replicasAdvance(receiver)) {
                        long answer =
                                reached ? markPrepared(receiver) : MigrationSourceRules.NOT_YET;
                        client.link().endWait(reply -> reply.integer(answer));
                    } else {
                        client.link().endWait(reply -> reply.error(SLOW_REPLICAS));
                    }
                });
    }

    private boolean replicasAdvance(MigrationTarget receiver) {
        List<ReplicaProgress> replicas = replication.asPrimary().acks().replicas();
        boolean allConnected = replicas.size() >= cluster.view().myReplicas().size();
        return receiver.rules()
                .mayWaitForReplicas(
                        allConnected
                                ? replicas.stream()
                                        .mapToLong(ReplicaProgress::ackOffset)
                                        .min()
                                        .orElse(0)
                                : 0,
                        replicas.stream()
                                .anyMatch(replica -> replica.state() != ReplicaState.ONLINE),
                        cluster.steadyMs());
    }

    /// {@return the newest epoch under which this node may claim the slots}
    long markPrepared(MigrationTarget receiver) {
        long epochMax =
                cluster.hasRecord()
                        ? 0
                        : cluster.view().currentEpoch() + ClusterCommand.TakeSlots.EPOCHS_AHEAD;
        receiver.rules().prepared(epochMax, cluster.steadyMs());
        receiver.progress(loop.steadyMs());
        return epochMax;
    }

    /// The mark precedes the claim, and the replicas have it before the claim. So no crash can leave slots without it.
    void handOver(
            Client client, FeedTransfer handover, Pairing ofSource, StandbyPosition position) {
        MigrationTarget receiver = require(client);
        if (cluster.viewOfPrimary() == null
                || !handover.slots().equals(receiver.slots())
                || !cluster.feed().expect(handover, ofSource, position)) {
            receiver.rules().fail(NO_HANDOVER);
            receiver.progress(loop.steadyMs());
            throw new CommandException(RespError.of("ERR " + NO_HANDOVER));
        }
    }

    /// {@return false if the receipts must wait, because the log must not grow now}
    boolean addReceipts(Client client, long horizonMs, List<Receipt> added) {
        require(client).expectReceipts();
        if (cluster.viewOfPrimary() == null && receipts.changeAnything(horizonMs, added)) {
            return false;
        }
        receipts.add(horizonMs, added);
        return true;
    }

    /// Takes the slots, when the replicas have the remaining keys too.
    ///
    /// @param transferId not 0 in lossless mode. The target then only says that it is prepared, and the source decides
    void take(Client client, long transferId) {
        MigrationTarget receiver = require(client);
        answerWhenReplicated(
                client,
                REPLICAS_REST_MS_MAX,
                () -> {
                    RespError refusal = claim(receiver, transferId);
                    return refusal == null ? ReplyWriter::ok : reply -> reply.error(refusal);
                });
    }

    /// {@return why this node has not taken the slots, or null}
    @Nullable RespError claim(MigrationTarget receiver, long transferId) {
        if (!receiver.rules().mayTake(cluster.steadyMs())) {
            return TOO_LATE;
        }
        if (!receiver.getsReceipts()) {
            if (cluster.viewOfPrimary() == null) {
                return PAUSED;
            }
            receipts.cameWithout(receiver.slots());
        }
        String source = receiver.record().source().toString();
        CommandResult result =
                cluster.execute(
                        transferId == 0
                                ? new ClusterCommand.TakeSlots(
                                        receiver.slots(), source, receiver.rules().epochMax())
                                : new ClusterCommand.PrepareSlots(
                                        receiver.slots(), source, transferId));
        if (result instanceof CommandResult.Refused(String text, _)) {
            return RespError.of(text);
        }
        receiver.rules().taken();
        receiver.progress(loop.steadyMs());
        receivers.remove(receiver);
        oldCopies.proceed();
        return null;
    }

    private void answerWhenReplicated(
            Client client, long msMax, Supplier<Consumer<ReplyWriter>> answer) {
        AckWaits.Goal goal = replicated();
        client.block(ClientWait.OF_MIGRATION);
        await(
                goal,
                msMax,
                reached ->
                        client.link()
                                .endWait(
                                        reached
                                                ? answer.get()
                                                : reply -> reply.error(SLOW_REPLICAS)));
    }

    /// Calls `onEnd` with whether `goal` was reached in time.
    void await(AckWaits.Goal goal, long msMax, Consumer<Boolean> onEnd) {
        cluster.inSync().get().afterCommit(replication.asPrimary()::checkWaits);
        replication
                .asPrimary()
                .waitForAcks(
                        goal,
                        loop.steadyMs() + msMax,
                        () -> onEnd.accept(goal.isReached(replication.asPrimary().acks())));
    }

    /// {@return the goal that all replicas have what this node has now} A replica whose link is down counts too. In lossless mode the
    /// commit counts instead.
    AckWaits.Goal replicated() {
        requireNoFailedReplica();
        long offset = replication.log().offset();
        long written = replication.log().effectsOffset();
        InSyncMember inSync = cluster.inSync().get();
        return acks -> {
            if (inSync.isLossless()) {
                return inSync.isCommitting() && inSync.isCommitted(written);
            }
            // A replica may be connected before the cluster bus has announced its role.
            return acks.allOnlineHave(offset)
                    && cluster.view().myReplicas().stream()
                            .allMatch(replica -> acks.hasAcked(replica.id(), offset));
        };
    }

    /// Fails the migration of this name.
    void fail(String name, String reason) {
        for (MigrationTarget receiver : receivers) {
            if (receiver.record().name().equals(name)) {
                receiver.rules().fail(reason);
                receiver.progress(loop.steadyMs());
            }
        }
    }

    void clientGone(Client client) {
        refusedForMemory.remove(client);
        MigrationTarget receiver = find(client);
        if (receiver != null) {
            receiver.rules().fail(LOST_SOURCE);
        }
    }

    /// Fails all imports. A connection on which a long value is arriving is closed, because that takes memory too.
    void outOfMemory() {
        for (MigrationTarget receiver : List.copyOf(receivers)) {
            if (receiver.rules().keepsCopies()) {
                receiver.rules().fail(OUT_OF_MEMORY);
                receiver.progress(loop.steadyMs());
                refusedForMemory.add(receiver.client());
                if (receiver.client().link().queryBufferBytes() > LONG_VALUE_BYTES) {
                    loop.submit(() -> receiver.client().link().close(CloseReason.OUT_OF_MEMORY));
                }
            }
        }
    }

    boolean wasRefusedForMemory(Client client) {
        return !refusedForMemory.isEmpty() && refusedForMemory.contains(client);
    }

    void fail(String reason) {
        receivers.forEach(receiver -> receiver.rules().fail(reason));
    }

    void checkProgress(ClusterView view) {
        for (MigrationTarget receiver : List.copyOf(receivers)) {
            receiver.checkProgress(view, cluster.steadyMs(), loop.steadyMs());
            if (receiver.rules().isOver()) {
                receivers.remove(receiver);
            }
        }
    }
}
