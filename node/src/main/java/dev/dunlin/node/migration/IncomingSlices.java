// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/// The long values that other nodes send in slices; see [SliceStep].
///
/// In an atomic migration no client can use the slot yet, so a value grows under its own key. With MIGRATE it grows under a temporary key of
/// the same slot. That key is deleted when the connection closes. After a crash or a failover it expires.
///
/// Thread: owned by the node's loop.
final class IncomingSlices {
    private static final int PAYLOAD = 3;
    private static final long TEMPORARY_TTL_MS = 120_000;

    /// Replicas stay within twice this much of the log, because the answer to a slice waits for them, for so long at most.
    private static final long WINDOW_BYTES = 4 << 20;

    private static final long REPLICAS_MS_MAX = 200;

    private static final RespError HEAP_FULL =
            RespError.of(
                    "ERR An element needs more of the Java heap than the target has free; raise DUNLIN_HEAP");
    private static final RespError NOT_IMPORTED =
            RespError.of("ERR This connection does not import the slot of the key");
    private static final RespError NO_PARTIAL_VALUE =
            RespError.of("TRYAGAIN The earlier slices of the value are gone");

    /// A value of MIGRATE that is not complete.
    ///
    /// @param exists whether the temporary key was there after the last slice
    private record Partial(UUID keyDigest, KeyName temporary, boolean exists) {}

    private final NodeLoop loop;
    private final CommandContext context;
    private final Replication replication;
    private final KeyMigrator.Arrivals deletions;
    private final Map<Client, Partial> partials = new HashMap<>();

    /// Where in the log the present window has begun.
    private long windowOffset;

    IncomingSlices(
            NodeLoop loop,
            CommandContext context,
            Replication replication,
            KeyMigrator.Arrivals deletions) {
        this.loop = loop;
        this.context = context;
        this.replication = replication;
        this.deletions = deletions;
    }

    void run(SliceStep step, Args args, ReplyWriter reply) {
        try {
            switch (step) {
                case PROBE -> {
                    reply.integer(
                            Math.min(
                                    context.services()
                                            .settings()
                                            .get(Directives.QUERY_BUFFER_BYTES_MAX),
                                    context.services().bufferShares().requestBytes()));
                    return;
                }
                case APPLY -> {
                    CommandException.check(
                            context.client().copying().contains(args.slot(1)), NOT_IMPORTED);
                    new SliceRunner(context, reply, args.address(1), args.bytes(1))
                            .apply(args.address(PAYLOAD), args.bytes(PAYLOAD));
                }
                case BEGIN -> begin(args, reply);
                case ADD -> add(args, reply);
                case END -> end(args, reply);
                case ABORT -> abort(reply);
            }
        } catch (CommandException e) {
            // The runner takes that error for a write that has stopped halfway, and ends the node.
            throw e.error().equals(HeapRoom.FULL) ? new CommandException(HEAP_FULL) : e;
        } finally {
            // The commands that it has run are in the log.
            context.effects().none();
        }
        answer(reply);
    }

    private void begin(Args args, ReplyWriter reply) {
        abort(reply);
        requireFreeKey(args);
        UUID digest = UUID.nameUUIDFromBytes(args.copy(1));
        var partial = new Partial(digest, temporaryName(Slot.ofKey(args.copy(1)), digest), false);
        // An earlier attempt may have left its key, and its connection may still be open.
        partials.values().removeIf(other -> other.temporary.equals(partial.temporary));
        partials.put(context.client(), partial);
        change(partial, reply, runner -> runner.command("DEL"));
    }

    private KeyName temporaryName(int slot, UUID keyDigest) {
        int tag = 0;
        while (Slot.ofKey(number(tag)) != slot) {
            tag++;
        }
        return new KeyName(
                context.client().database(),
                KeyPayload.word("dunlin-partial:{" + tag + "}" + keyDigest));
    }

    private void requireFreeKey(Args args) {
        CommandException.check(
                args.is(4, "replace") || context.write(args, 1) == CommandContext.MISSING,
                RespError.BUSY_KEY);
    }

    private void add(Args args, ReplyWriter reply) {
        Partial partial = partial(args);
        try {
            change(
                    partial,
                    reply,
                    runner -> {
                        runner.apply(args.address(PAYLOAD), args.bytes(PAYLOAD));
                        runner.command("PEXPIRE", number(TEMPORARY_TTL_MS));
                    });
        } catch (CommandException e) {
            abort(reply);
            throw e;
        }
        partials.put(
                context.client(),
                new Partial(partial.keyDigest, partial.temporary, exists(partial)));
    }

    private void end(Args args, ReplyWriter reply) {
        Partial partial = partial(args);
        requireFreeKey(args);
        if (partial.exists) {
            // The TTL comes first, so that no replica and no file has the key with the temporary
            // one.
            change(
                    partial,
                    reply,
                    runner -> {
                        if (args.longAt(2) == 0) {
                            runner.command("PERSIST");
                        } else {
                            long atMs = ExpiryTime.after(context, args.longAt(2));
                            runner.command("PEXPIREAT", KeyPayload.word(Long.toString(atMs)));
                        }
                        runner.command("RENAME", args.copy(1));
                    });
            context.listeners().emit("restore", args, 1);
        } else {
            // All fields of the hash have expired.
            new SliceRunner(context, reply, args.address(1), args.bytes(1)).command("DEL");
        }
        partials.remove(context.client());
    }

    private void abort(ReplyWriter reply) {
        Partial partial = partials.remove(context.client());
        if (partial != null && partial.temporary.database() == context.client().database()) {
            change(partial, reply, runner -> runner.command("DEL"));
        }
    }

    /// {@return the value that the client has begun for the key} It may have been evicted, flushed or expired.
    private Partial partial(Args args) {
        Partial partial = partials.get(context.client());
        if (partial == null
                || partial.temporary.database() != context.client().database()
                || !partial.keyDigest.equals(UUID.nameUUIDFromBytes(args.copy(1)))
                || partial.exists != exists(partial)) {
            throw new CommandException(NO_PARTIAL_VALUE);
        }
        return partial;
    }

    private boolean exists(Partial partial) {
        int ref = context.finder().findByName(context.database(), partial.temporary.name());
        return ref != CommandContext.MISSING && !context.finder().isExpired(ref);
    }

    private void change(Partial partial, ReplyWriter reply, Consumer<SliceRunner> work) {
        byte[] name = partial.temporary.name();
        NativeCopy.run(
                name,
                address -> work.accept(new SliceRunner(context, reply, address, name.length)));
    }

    private static byte[] number(long value) {
        return KeyPayload.word(Long.toString(value));
    }

    /// Answers once the replicas have the previous window, so that the log does not keep a whole value for them.
    private void answer(ReplyWriter reply) {
        long offset = replication.log().offset();
        long awaited = Math.min(windowOffset, offset);
        if (offset - awaited < WINDOW_BYTES) {
            windowOffset = awaited;
            reply.ok();
        } else if (replication.asPrimary().acks().allOnlineHave(awaited)) {
            windowOffset = offset;
            replication.asPrimary().requestAcks();
            reply.ok();
        } else {
            Client client = context.client();
            client.block(ClientWait.OF_MIGRATION);
            replication
                    .asPrimary()
                    .waitForAcks(
                            acks -> acks.allOnlineHave(awaited),
                            loop.steadyMs() + REPLICAS_MS_MAX,
                            () -> client.link().endWait(ReplyWriter::ok));
        }
    }

    void clientGone(Client client) {
        if (partials.containsKey(client)) {
            // Not in the middle of the command that has closed the connection.
            loop.timer(
                    0,
                    () -> {
                        Partial partial = partials.remove(client);
                        if (partial != null
                                && deletions.mayDelete()
                                && !context.busyScript().isRunning()) {
                            deletions.delete(
                                    partial.temporary.database(),
                                    List.of(partial.temporary.name()));
                        }
                    });
        }
    }
}
