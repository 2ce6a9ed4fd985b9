// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.UserData;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.SlotTransfer;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FeedData;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Migrates slots to another node, as [MigrationSourceRules] decides.
///
/// Thread: owned by the node's loop.
final class MigrationSource implements TargetLink.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationSource.class);

    /// The pause before the target is asked again whether it has deleted old copies, and before an
    /// answer that arrived during a script is processed.
    private static final int PAUSE_MS = 10;

    /// How long the writers of a value wait for its slices at most.
    private static final int THROTTLE_MS_MAX = 100;

    private static final Consumer<KeyBatch> INCLUDE_EXPIRED = KeyBatch::includeExpired;

    private final NodeLoop loop;
    private final CommandContext context;
    private final ClusterSide cluster;
    private final Runnable onProgress;
    private final SlotSet slots;
    private final List<SlotRange> ranges;
    private final MigrationRecord record;
    private final MigrationSourceRules rules;
    private final List<String> credentials;
    private final SlotCopy copy;
    private @Nullable MigrationLink link;

    /// The link if the target is a Redis, which connects to this node.
    private final @Nullable RedisTargetLink redis;

    /// The connection of a Dunlin target that has asked for the migration, and waits for its end.
    private @Nullable Client requester;

    /// Whether the slots are offered in the shard's record, which then decides the migration (ADR 37).
    private boolean offered;

    /// Whether a follower can go on with the slots at the target. That needs the very same keys there, also those that have expired.
    private boolean handsOver;

    /// The state in which a test wants the migration to pause, and what it would do next.
    private String haltAt = "";

    private @Nullable Runnable halted;

    /// Runs while writers wait for slices.
    private @Nullable Timer throttling;

    /// @param onProgress called when the state has changed
    /// @param credentials the arguments of AUTH; empty when none are needed
    /// @param nameBytesMax how much memory the names of changed keys may take
    MigrationSource(
            NodeLoop loop,
            CommandContext context,
            ClusterSide cluster,
            Runnable onProgress,
            MigrationRecord record,
            List<SlotRange> ranges,
            SlotSet slots,
            MigrationSourceRules rules,
            List<String> credentials,
            long nameBytesMax,
            @Nullable RedisTargetLink redis) {
        this.loop = loop;
        this.context = context;
        this.cluster = cluster;
        this.onProgress = onProgress;
        this.record = record;
        this.ranges = ranges;
        this.slots = slots;
        this.rules = rules;
        this.credentials = credentials;
        this.redis = redis;
        this.link = redis;
        this.copy =
                new SlotCopy(
                        context,
                        slots,
                        rules,
                        nameBytesMax,
                        redis == null ? DataFormat.COMMON : DataFormat.REDIS);
    }

    String name() {
        return record.name();
    }

    @Nullable RedisTargetLink redis() {
        return redis;
    }

    /// Blocks `client` until the migration ends.
    void requestedBy(Client client) {
        requester = client;
        client.block(ClientWait.OF_MIGRATION);
    }

    /// Ends the migration if its target has lost interest in it.
    void clientGone(Client client) {
        if (client == requester) {
            requester = null;
            rules.cancel();
        } else if (redis != null && redis.needs(client)) {
            rules.disconnected();
        }
    }

    SlotSet slots() {
        return slots;
    }

    MigrationSourceRules rules() {
        return rules;
    }

    NodeId target() {
        return record.target();
    }

    void start(ChannelFactory<Channel> sockets, ClusterView view) {
        rules.connecting(cluster.steadyMs());
        handsOver = redis == null && context.keyspace().feed().isOn();
        NodeView node = view.node(target());
        if (node == null) {
            rules.notConnected("target node not found");
        } else if (redis != null) {
            redis.open(this);
        } else if (!cluster.hasRecord() || offerInRecord()) {
            link = TargetLink.open(loop, sockets, node.address().ip(), node.address().port(), this);
        }
        progress();
    }

    private boolean offerInRecord() {
        offered = true;
        return succeeds(new ClusterCommand.OfferSlots(slots, target().value()));
    }

    /// {@return whether the cluster bus has accepted `command`; the migration fails otherwise}
    private boolean succeeds(ClusterCommand command) {
        if (cluster.execute(command) instanceof CommandResult.Refused(String text, _)) {
            rules.fail(text);
            return false;
        }
        return true;
    }

    /// {@return this migration in the written record, or null}
    private @Nullable SlotTransfer transfer() {
        InSyncView.Leadership leadership = cluster.view().inSync().leadership();
        return leadership == null ? null : leadership.transferOf(slots);
    }

    /// {@return whether a change to this slot must be tracked} What was not copied yet will be
    /// copied as it is then.
    boolean concerns(int slot) {
        return rules.copies() && slots.contains(slot) && copy.walk().hasReached(slot);
    }

    void changed(KeyName key) {
        copy.changed(key);
        if (throttling == null && !copy.sliced().throttled().isEmpty()) {
            throttling =
                    loop.timer(
                            THROTTLE_MS_MAX,
                            () -> {
                                copy.sliced().endThrottling();
                                releaseWriters();
                            });
        }
    }

    void changed(Receipt receipt) {
        if (rules.copies()) {
            copy.receipts().changed(receipt);
        }
    }

    /// Runs the commands that no longer have to wait for a value.
    private void releaseWriters() {
        if (throttling != null && copy.sliced().throttled().isEmpty()) {
            throttling.cancel();
            throttling = null;
        }
        context.services().migrator().retryHeldSoon();
    }

    /// {@return whether the writers of some long values must wait}
    boolean holdsWrites() {
        return copy.holdsWrites();
    }

    boolean holdsWrites(KeyName key) {
        return copy.holdsWrites(key);
    }

    /// Looks at what has changed without the target.
    void checkProgress(ClusterView view) {
        // No timeout ends a migration whose slots are given away.
        SlotTransfer transfer = transfer();
        boolean given = transfer != null && transfer.stage() == SlotTransfer.Stage.GIVEN;
        rules.checkProgress(
                SlotOwner.of(view, slots, target()),
                given ? 0 : view.lease().confirmedSinceMs(),
                cluster.steadyMs());
        progress();
    }

    /// Notes the state, and ends the connection after the last one.
    void progress() {
        MigrationSourceRules.State state = rules.state();
        if (record.update(state.word(), rules.message(), loop.steadyMs())) {
            if (state.isLast()) {
                LOG.info(
                        "slot migration ended name={} slots=\"{}\" target={} state={} clients_waited_ms={}"
                                + " reason=\"{}\"",
                        record.name(),
                        record.slots(),
                        target(),
                        state.word(),
                        rules.heldMs(cluster.steadyMs()),
                        UserData.withoutQuotations(rules.message()));
                record.heldMs(rules.heldMs(cluster.steadyMs()));
                if (offered) {
                    cluster.execute(new ClusterCommand.WithdrawSlots(slots));
                }
                cluster.feed().migrationEnded(slots);
                close();
                answerRequester();
                if (copy.holdsWrites()) {
                    releaseWriters();
                }
            }
            onProgress.run();
        }
    }

    private void answerRequester() {
        Client waiting = requester;
        if (waiting == null) {
            return;
        }
        requester = null;
        String reason =
                rules.message().isEmpty() ? "Cancelled on the source node" : rules.message();
        boolean succeeded = rules.state() == MigrationSourceRules.State.SUCCESS;
        waiting.link()
                .endWait(
                        succeeded
                                ? ReplyWriter::ok
                                : reply -> reply.error(RespError.of("ERR " + reason)));
    }

    void close() {
        copy.close();
        MigrationLink open = link;
        if (open != null) {
            open.close();
        }
        record.bytesUnderWay(0);
    }

    @Override
    public void connected() {
        rules.connected();
        proceed();
    }

    @Override
    public void notConnected(String reason) {
        rules.notConnected(reason);
        progress();
    }

    @Override
    public void answered(long number) {
        if (context.busyScript().isRunning()) {
            // A script is running, and may write to the slots until it ends.
            loop.timer(PAUSE_MS, () -> answered(number));
            return;
        }
        record.heard(loop.steadyMs());
        record.bytesUnderWay(0);
        copy.answered(number);
        if (copy.hasLong() && !rules.state().isLast()) {
            rules.progressed(cluster.steadyMs());
            send(copy::continueLong);
            progress();
        } else {
            // A Redis can be asked to prepare only once.
            if (redis != null || number == MigrationSourceRules.NOT_YET || !postponesHandover()) {
                rules.answered(number, cluster.steadyMs());
            }
            proceed();
        }
    }

    private boolean postponesHandover() {
        return rules.state() == MigrationSourceRules.State.PREPARING
                && copy.hasLongChange()
                && rules.postponeHandover(copy.changedKeys());
    }

    @Override
    public void refused(String error) {
        if (copy.isProbing()) {
            // Redis and Valkey lack the probe. Any other cause shows again at the key itself.
            answered(0);
            return;
        }
        rules.refused(
                error
                        + (error.startsWith("-ERR") || error.startsWith("-OOM")
                                ? copy.keyUnderWay()
                                : ""));
        progress();
    }

    @Override
    public void disconnected() {
        // A server closes the connection when a request exceeds its limit.
        rules.disconnected(copy.targetTakesSlices() ? "" : copy.keyUnderWay());
        progress();
    }

    /// Does what the rules say next.
    private void proceed() {
        progress();
        MigrationSourceRules.State state = rules.state();
        // The first keys are sent in any case, so that the migration stops in the middle.
        if (haltAt.equals(state.word())
                && (state != MigrationSourceRules.State.COPYING || copy.walk().hasBegun())) {
            halted = this::proceed;
            return;
        }
        if (state == MigrationSourceRules.State.HOLDING
                && (!cluster.isUndisputed() || (offered && transfer() == null))) {
            // The target may have been prepared after an election, and its epoch would then
            // override the winner's. In lossless mode, the offer must be written first.
            loop.timer(PAUSE_MS, this::proceed);
            return;
        }
        if (state == MigrationSourceRules.State.HOLDING) {
            copy.sliced().lastRound();
        }
        MigrationSourceRules.Step step = nextStep();
        progress();
        if (rules.state() != state && haltAt.equals(rules.state().word())) {
            halted = () -> carryOut(step);
        } else {
            carryOut(step);
        }
    }

    private MigrationSourceRules.Step nextStep() {
        MigrationSourceRules.Step step = rules.next(copy.changedKeys(), cluster.steadyMs());
        return step == MigrationSourceRules.Step.PREPARE && postponesHandover()
                ? rules.next(copy.changedKeys(), cluster.steadyMs())
                : step;
    }

    void haltAt(String state) {
        haltAt = state;
        Runnable next = halted;
        halted = null;
        if (next != null) {
            loop.timer(0, next);
        }
    }

    private void carryOut(MigrationSourceRules.Step step) {
        if (rules.state().isLast()) {
            return;
        }
        switch (step) {
            case WAIT -> {
                if (rules.state() == MigrationSourceRules.State.ESTABLISHING) {
                    loop.timer(PAUSE_MS, this::proceed);
                }
            }
            case AUTHENTICATE ->
                    ask(Stream.concat(Stream.of("AUTH"), credentials.stream()).toList());
            case ESTABLISH -> establish();
            case COPY -> send(copy::copy);
            case RESEND -> send(copy::resend);
            case RESEND_LONG -> send(copy::resendLong);
            case PREPARE -> askToPrepare();
            case TAKE -> askToTake();
        }
        progress();
    }

    private void establish() {
        if (handsOver) {
            ask(List.of("CLUSTER", "SYNCSLOTS", "FEED"), offer());
        } else if (redis == null) {
            ask(offer());
        } else {
            redis.beginSnapshot();
        }
    }

    private void askToPrepare() {
        if (copy.targetTakesSlices()) {
            ask(List.of("CLUSTER", "SYNCSLOTS", "PREPARE", "POLL"));
        } else if (redis == null) {
            ask(List.of("CLUSTER", "SYNCSLOTS", "PREPARE"));
        } else {
            redis.endSnapshot(
                    cluster.view().currentEpoch() + ClusterCommand.TakeSlots.EPOCHS_AHEAD);
        }
    }

    private void askToTake() {
        SlotTransfer transfer = transfer();
        if (redis != null && !cluster.hasRecord()) {
            redis.endStream();
        } else if (!cluster.hasRecord() && !offered) {
            ask(handover(), List.of("CLUSTER", "SYNCSLOTS", "TAKE"));
        } else if (transfer == null || !offered) {
            rules.refused("The durability of the source has changed");
        } else if (succeeds(new ClusterCommand.GiveSlots(slots))) {
            ask(handover(), List.of("CLUSTER", "SYNCSLOTS", "TAKE", Long.toString(transfer.id())));
        }
    }

    /// Releases the slots in the change feed. {@return the command that tells the target, or no words}
    private List<String> handover() {
        FeedData feed = context.keyspace().feed();
        if (!handsOver || !feed.isOn()) {
            return List.of();
        }
        return List.of(
                "CLUSTER",
                "SYNCSLOTS",
                "HANDOVER",
                cluster.feed().release(slots).encode(),
                feed.state().pairing().encode(),
                feed.position().within(slots).encode());
    }

    private List<String> offer() {
        var words = new ArrayList<>(List.of("CLUSTER", "SYNCSLOTS", "IMPORT"));
        words.addAll(List.of("SOURCE", record.source().toString()));
        words.addAll(List.of("TARGET", target().toString()));
        words.addAll(List.of("NAME", record.name(), "SLOTSRANGE"));
        words.addAll(KeyBatch.words(ranges));
        return words;
    }

    private void ask(List<String> words) {
        ask(List.of(), words);
    }

    /// @param first a command to send before the request, or no words
    private void ask(List<String> first, List<String> request) {
        send(batch ->
                Stream.of(first, request)
                        .filter(words -> !words.isEmpty())
                        .forEach(words ->
                                batch.command(words.stream().map(KeyPayload::word).toList())));
    }

    private void send(Consumer<KeyBatch> filler) {
        KeyBatch batch;
        try {
            batch =
                    KeyBatch.of(
                            context, loop, handsOver ? INCLUDE_EXPIRED.andThen(filler) : filler);
        } catch (OutOfMemoryError e) {
            rules.fail("No memory for buffers: " + e.getMessage() + copy.keyUnderWay());
            return;
        }
        if (throttling != null) {
            releaseWriters();
        }
        record.bytesUnderWay(batch.payload().readableBytes());
        requireNonNull(link).send(batch.payload(), batch.replies());
    }
}
