// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.util.Objects.requireNonNull;

import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One attempt to import slots from a Redis, in its protocol (ADR 21). To [IncomingMigrations] it is a source like any other.
///
/// The snapshot comes on one connection. The writes since then come on the main connection, which is read after the snapshot.
///
/// Thread: owned by the node's loop.
final class RedisImport implements RedisSourceChannel.Listener {
    /// Hears that the attempt has failed.
    interface Failure {
        /// @param early whether no key has arrived, so that a retry is cheap
        void failed(String reason, boolean early);
    }

    private enum Phase {
        CLEANING,
        HANDSHAKE,
        SNAPSHOT,
        AWAITING_REPLICAS,
        STREAM,
        TAKING,
        CLOSED
    }

    private final ImportParts parts;
    private final SlotMigrations.Offer offer;
    private final NodeView source;
    private final Failure failure;
    private final ImportedWrites writes;
    private Phase phase = Phase.CLEANING;
    private RedisImportRules rules = new RedisImportRules(List.of());
    private @Nullable MigrationTarget receiver;
    private @Nullable RedisSourceChannel main;
    private @Nullable RedisSourceChannel snapshot;

    RedisImport(ImportParts parts, SlotMigrations.Offer offer, NodeView source, Failure failure) {
        this.parts = parts;
        this.offer = offer;
        this.source = source;
        this.failure = failure;
        this.writes =
                new ImportedWrites(
                        parts.context(),
                        SlotMigrations.slots(offer.ranges()),
                        parts.loop().steadyMs());
    }

    /// Does what is due. Called at each tick, and when something has arrived.
    void proceed() {
        if (phase == Phase.CLOSED || parts.context().busyScript().isRunning() || hasFailed()) {
            return;
        }
        try {
            switch (phase) {
                case CLEANING -> connectWhenClean();
                case HANDSHAKE -> requireOpen(snapshot == null ? main : snapshot);
                case SNAPSHOT -> readSnapshot();
                case STREAM -> readStream();
                case AWAITING_REPLICAS, TAKING, CLOSED -> {}
            }
        } catch (CommandException refusal) {
            fail(refusal.error().toString(), false);
        }
    }

    /// {@return whether the node has given the import up, for example for lack of memory}
    private boolean hasFailed() {
        MigrationTarget known = receiver;
        if (known == null || known.rules().state() != MigrationTargetRules.State.FAILED) {
            return false;
        }
        fail(known.rules().message(), false);
        return true;
    }

    private void connectWhenClean() {
        if (parts.receivers().expect(writes.client(), offer) > 0) {
            return;
        }
        receiver = parts.receivers().require(writes.client());
        phase = Phase.HANDSHAKE;
        var sync = new ArrayList<>(List.of("CLUSTER", "SYNCSLOTS", "SYNC", offer.name()));
        sync.addAll(KeyBatch.words(offer.ranges()));
        String myself = parts.cluster().view().myself().toString();
        List<List<String>> introduction =
                List.of(
                        List.of(
                                "CONFIG",
                                "GET",
                                RedisImportRules.LAG_DIRECTIVE,
                                RedisImportRules.PAUSE_DIRECTIVE),
                        List.of("CLUSTER", "SYNCSLOTS", "CONF", "NODE-ID", myself));
        main =
                new RedisSourceChannel(
                        parts.loop(), List.of(logIn(), introduction, List.of(sync)), this);
        main.connect(parts.sockets(), source.address());
    }

    private List<List<String>> logIn() {
        return List.of(
                List.of(
                        "AUTH",
                        InternalSecret.USER,
                        requireNonNull(source.internalSecret()).value()));
    }

    @Override
    public void established(RedisSourceChannel channel, List<String> lines) {
        if (channel == snapshot) {
            phase = Phase.SNAPSHOT;
            return;
        }
        rules = new RedisImportRules(lines);
        List<String> request = List.of("CLUSTER", "SYNCSLOTS", "RDBCHANNEL", offer.name());
        snapshot = new RedisSourceChannel(parts.loop(), List.of(logIn(), List.of(request)), this);
        snapshot.connect(parts.sockets(), source.address());
    }

    @Override
    public void readable() {
        proceed();
    }

    private void readSnapshot() {
        read(requireNonNull(snapshot));
        if (phase == Phase.SNAPSHOT) {
            requireOpen(snapshot);
            // The child process that writes the snapshot outlives a source that was killed.
            requireOpen(main);
        } else if (phase == Phase.AWAITING_REPLICAS) {
            whenReplicated(IncomingMigrations.REPLICAS_MS_MAX, () -> phase = Phase.STREAM);
        }
    }

    private void readStream() {
        RedisSourceChannel stream = requireNonNull(main);
        boolean current = read(stream);
        if (phase == Phase.TAKING) {
            whenReplicated(IncomingMigrations.REPLICAS_REST_MS_MAX, this::take);
        } else if (phase == Phase.STREAM) {
            if (current && rules.acknowledges(stream.offset(), parts.cluster().steadyMs())) {
                parts.receivers().markPrepared(requireNonNull(receiver));
                stream.send(
                        List.of(
                                "CLUSTER",
                                "SYNCSLOTS",
                                "ACK",
                                "wait-stream-eof",
                                Long.toString(stream.offset())));
            }
            requireOpen(stream);
        }
    }

    /// {@return false when the node takes no writes now}
    private boolean read(RedisSourceChannel channel) {
        if (parts.cluster().viewOfPrimary() == null
                || !parts.cluster().takesWrites().getAsBoolean()) {
            return false;
        }
        channel.deliver();
        parts.endOfTurn().run();
        return true;
    }

    private void requireOpen(@Nullable RedisSourceChannel channel) {
        if (channel != null && channel.hasEnded()) {
            failed(
                    "Connection lost to source. Check CLUSTER MIGRATION STATUS on the source node for more information.");
        }
    }

    private void whenReplicated(long msMax, Runnable next) {
        parts.receivers()
                .await(
                        parts.receivers().replicated(),
                        msMax,
                        reached -> {
                            if (!reached) {
                                failed(IncomingMigrations.SLOW_REPLICAS.toString());
                            } else if (phase != Phase.CLOSED) {
                                next.run();
                            }
                        });
        // This asks the replicas for their offsets.
        parts.endOfTurn().run();
    }

    private void take() {
        RespError refusal =
                rules.mayTake(parts.cluster().steadyMs())
                        ? parts.receivers().claim(requireNonNull(receiver), 0)
                        : IncomingMigrations.TOO_LATE;
        if (refusal == null) {
            close();
        } else {
            failed(refusal.toString());
        }
    }

    @Override
    public void command(ReplicatedCommand command) {
        if (command.is(0, "cluster") && command.is(1, "syncslots")) {
            if (phase == Phase.SNAPSHOT && command.is(2, "snapshot-eof")) {
                phase = Phase.AWAITING_REPLICAS;
            } else if (phase == Phase.STREAM && command.is(2, "stream-eof")) {
                phase = Phase.TAKING;
            }
        } else if (!isWithoutEffect(command)) {
            apply(command);
        }
    }

    /// Functions do not belong to slots, and messages have come over the cluster bus.
    private static boolean isWithoutEffect(ReplicatedCommand command) {
        return command.is(0, "ping")
                || command.is(0, "function")
                || command.is(0, "spublish")
                || (command.is(0, "select") && command.is(1, "0"));
    }

    private void apply(ReplicatedCommand command) {
        if (!parts.context().services().hasRoomForMigratedKey(0)) {
            failed(IncomingMigrations.OUT_OF_MEMORY);
        } else if (!hasFailed()) {
            String error = writes.apply(command, parts.loop().unixMs());
            if (error != null) {
                failed(error);
            }
        }
    }

    @Override
    public void failed(String reason) {
        fail(reason, phase == Phase.HANDSHAKE);
    }

    private void fail(String reason, boolean early) {
        if (phase != Phase.CLOSED) {
            parts.receivers().fail(offer.name(), reason);
            close();
            failure.failed(reason, early);
        }
    }

    boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    void close() {
        if (phase == Phase.CLOSED) {
            return;
        }
        phase = Phase.CLOSED;
        writes.close();
        Stream.of(main, snapshot).filter(Objects::nonNull).forEach(RedisSourceChannel::close);
        parts.receivers().clientGone(writes.client());
    }
}
