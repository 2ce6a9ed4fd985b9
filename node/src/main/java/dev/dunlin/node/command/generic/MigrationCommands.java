// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ASKING;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.FieldExpiry;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.MigrateRequest;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.EntryDump;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// DUMP, RESTORE and MIGRATE: migrating keys between nodes.
///
/// Thread: handlers run on the node's loop and never block; a client that sends MIGRATE waits for the other node's answer.
public final class MigrationCommands {

    private static final RespError INVALID_IDLE =
            RespError.of("ERR Invalid IDLETIME value, must be >= 0");
    private static final RespError INVALID_FREQUENCY =
            RespError.of("ERR Invalid FREQ value, must be >= 0 and <= 255");
    private static final RespError INVALID_TTL =
            RespError.of("ERR Invalid TTL value, must be >= 0");

    private MigrationCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name              arity  keys                                  handler                       category              flags
        command("dump",              2,   KeySpec.first("RO", "access"),        MigrationCommands::dump,      "keyspace",           READONLY),
        command("restore",          -4,   KeySpec.first("OW", "update"),        MigrationCommands::restore,   "keyspace dangerous", WRITE, DENYOOM)
                .askingOnlyIf(args -> sliceStep(args) == SliceStep.PROBE),
        command("restore-asking",   -4,   KeySpec.first("OW", "update"),        MigrationCommands::restore,   "keyspace dangerous", WRITE, DENYOOM, ASKING),
        command("migrate",          -6,   MigrateRequest.KEYS,                  MigrationCommands::migrate,   "keyspace dangerous", WRITE, Flag.MOVABLEKEYS)
                                         .findingKeysBy(MigrateRequest::forEachKey)
                                         .hiding(Secrets.after("auth", 1, 6).and(Secrets.after("auth2", 2, 6)))); }
    // spotless:on

    private static void dump(CommandContext ctx, Args args, ReplyWriter reply) {
        int ref = FieldExpiry.seenEntry(ctx, args, 1, ctx.read(args, 1));
        if (ref == CommandContext.MISSING) {
            reply.nil();
            return;
        }
        ByteBuf payload = EntryDump.forReply(ctx, ref, reply);
        try {
            reply.bulk(payload.memoryAddress() + payload.readerIndex(), payload.readableBytes());
        } finally {
            payload.release();
        }
    }

    /// {@return the step if the options are `[REPLACE] SLICE step`, else null}
    private static @Nullable SliceStep sliceStep(Args args) {
        int at = args.count() > 4 && args.is(4, "replace") ? 5 : 4;
        if (args.count() == at + 2 && args.is(at, "slice")) {
            for (SliceStep step : SliceStep.values()) {
                if (args.is(at + 1, step.name().toLowerCase(Locale.ROOT))) {
                    return step;
                }
            }
        }
        return null;
    }

    private static void restore(CommandContext ctx, Args args, ReplyWriter reply) {
        SliceStep step = sliceStep(args);
        if (step != null && ctx.mayBlock() && !ctx.services().isWritableReplica()) {
            CommandException.check(args.longAt(2) >= 0, INVALID_TTL);
            ctx.services().slotMigrations().restoreSlice(step, args, reply);
            return;
        }
        boolean replace = false;
        boolean absolute = false;
        long idleSeconds = RdbRecord.Entry.UNKNOWN;
        int counter = RdbRecord.Entry.UNKNOWN;
        for (int i = 4; i < args.count(); i++) {
            boolean hasNext = i + 1 < args.count();
            if (args.is(i, "replace")) {
                replace = true;
            } else if (args.is(i, "absttl")) {
                absolute = true;
            } else if (args.is(i, "idletime") && hasNext && counter == RdbRecord.Entry.UNKNOWN) {
                idleSeconds = args.longAt(++i);
                if (idleSeconds < 0) {
                    throw new CommandException(INVALID_IDLE);
                }
            } else if (args.is(i, "freq") && hasNext && idleSeconds == RdbRecord.Entry.UNKNOWN) {
                long frequency = args.longAt(++i);
                if (frequency < 0 || frequency > 255) {
                    throw new CommandException(INVALID_FREQUENCY);
                }
                counter = (int) frequency;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        int ref = ctx.write(args, 1);
        if (ref != CommandContext.MISSING && !replace) {
            throw new CommandException(RespError.BUSY_KEY);
        }
        long ttlMs = args.longAt(2);
        if (ttlMs < 0) {
            throw new CommandException(INVALID_TTL);
        }
        long expireAtMs =
                ttlMs == 0 ? Database.NO_EXPIRY : absolute ? ttlMs : ExpiryTime.after(ctx, ttlMs);
        Restoration work =
                ctx.client().unfinished() instanceof Restoration begun
                        ? begun
                        : new Restoration(ctx, args, expireAtMs);
        boolean goesOn = false;
        try {
            boolean ready = work.advance(args);
            // The source keeps a key that is refused; an evicted key would be lost.
            if (args.is(0, "restore-asking")
                    && !ctx.client().fromPrimary()
                    && !ctx.services().hasRoomForMigratedKey(args.bytes(3))) {
                throw new CommandException(RespError.OOM);
            }
            goesOn = !ready;
            if (goesOn) {
                ctx.runner().runAgain(work);
                ctx.services().migrator().retryHeldSoon();
                return;
            }
            store(ctx, args, work, ref, replace);
        } finally {
            if (!goesOn) {
                work.close();
            }
        }
        ctx.database()
                .restoredAccess(
                        args.slot(1),
                        args.address(1),
                        args.bytes(1),
                        args.hash(1),
                        idleSeconds,
                        counter);
        reply.ok();
    }

    /// @param old the entry that the key has now
    private static void store(
            CommandContext ctx, Args args, Restoration work, int old, boolean replace) {
        boolean past =
                work.expireAtMs() != Database.NO_EXPIRY
                        && work.expireAtMs() < ctx.unixMs()
                        && ctx.services().mayExpire()
                        && !ctx.client().copiesExpired();
        if (!past && ctx.effects().listening()) {
            work.log(args, replace);
        }
        if (old != CommandContext.MISSING) {
            ctx.event("");
            ctx.delete(args, 1, old);
        }
        if (!past) {
            work.place(args);
            ctx.event("restore");
            ctx.changed(args, 1);
        } else if (old != CommandContext.MISSING) {
            ctx.listeners().emit("del", args, 1);
            ctx.effects().instead(ctx.deletes().deletionWord(), args.copy(1));
        }
    }

    private static void migrate(CommandContext ctx, Args args, ReplyWriter reply) {
        MigrateRequest request =
                MigrateRequest.parse(
                        args,
                        ctx.database().number(),
                        key ->
                                FieldExpiry.seenEntry(ctx, args, key, ctx.read(args, key))
                                        != CommandContext.MISSING);
        if (ctx.inTransaction() || ctx.client().isScript()) {
            throw new CommandException(RespError.NOT_IN_MULTI);
        }
        if (request.keys().isEmpty()) {
            reply.simple("NOKEY");
            return;
        }
        Client client = ctx.client();
        ctx.services().migrator().send(request, answer -> client.link().endWait(answer::write));
        // There is nothing to cancel if the client disconnects: the keys are in transit, and no
        // command may change them until it is known whether they have arrived.
        client.block(ClientWait.UNTIL_ANSWERED);
    }
}
