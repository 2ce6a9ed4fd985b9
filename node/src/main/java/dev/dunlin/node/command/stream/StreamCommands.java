// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.BLOCKING;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOGS_COPY;
import static dev.dunlin.node.command.args.Flag.MOVABLEKEYS;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.REPLIES_PER_ARG;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.formats.rdb.Repair;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.type.RepairLog;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The table of all stream commands, and the handlers of those about entries. XREAD and the commands for consumer
/// groups have files of their own.
///
/// Thread: handlers run on the node's loop and never block.
public final class StreamCommands {
    /// What a logged XGROUP SETID takes in the Java heap, besides its key and the group's name.
    private static final int LOGGED_GROUP_BYTES = 256;

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { var options = new StreamTrim(); return List.of(
        //       name         arity  keys                               handler                        category  flags
        command("xadd",       -5,    KeySpec.first("RW", "update"),     xadd(options),                 "stream", WRITE, DENYOOM, FAST, LOGS_COPY),
        command("xlen",        2,    KeySpec.first("RO"),               StreamCommands::xlen,          "stream", READONLY, FAST),
        command("xrange",     -4,    KeySpec.first("RO", "access"),     StreamCommands::xrange,        "stream", READONLY),
        command("xrevrange",  -4,    KeySpec.first("RO", "access"),     StreamCommands::xrevrange,     "stream", READONLY),
        command("xdel",       -3,    KeySpec.first("RW", "delete"),     StreamDeleteCommands::xdel,    "stream", WRITE, FAST),
        command("xdelex",     -5,    KeySpec.first("RW", "delete"),     StreamDeleteCommands::xdelex,  "stream", WRITE, FAST, REPLIES_PER_ARG).emitting("xdel"),
        command("xackdel",    -6,    KeySpec.first("RW", "update", "delete"), StreamDeleteCommands::xackdel, "stream", WRITE, FAST, REPLIES_PER_ARG).emitting("xdel"),
        command("xtrim",      -4,    KeySpec.first("RW", "delete"),     xtrim(options),                "stream", WRITE),
        command("xsetid",     -3,    KeySpec.first("RW", "update"),     StreamCommands::xsetid,        "stream", WRITE, DENYOOM, FAST),
        command("xread",      -4,    StreamRead.KEYS,                   StreamReadCommands::xread,     "stream", READONLY, BLOCKING, MOVABLEKEYS),
        command("xreadgroup", -7,    StreamRead.GROUP_KEYS,             StreamReadCommands::xreadgroup, "stream", WRITE, BLOCKING, MOVABLEKEYS)
                .reaching(StreamRead::visitKeys),
        command("xack",       -4,    KeySpec.first("RW", "update"),     StreamPendingCommands::xack,   "stream", WRITE, FAST),
        command("xnack",      -7,    KeySpec.first("RW", "update"),     StreamNackCommand::xnack,      "stream", WRITE, FAST),
        command("xcfgset",    -2,    KeySpec.first("RW", "update"),     StreamIdempotencyCommands::xcfgset, "stream", WRITE, FAST),
        command("xidmprecord", 5,    KeySpec.first("RW", "update"),     StreamIdempotencyCommands::xidmprecord, "stream", WRITE, DENYOOM, FAST),
        command("xpending",   -3,    KeySpec.first("RO", "access"),     StreamPendingCommands::xpending, "stream", READONLY),
        command("xclaim",     -6,    KeySpec.first("RW", "update"),     StreamClaimCommands::xclaim,   "stream", WRITE, FAST),
        command("xautoclaim", -6,    KeySpec.first("RW", "delete"),     StreamClaimCommands::xautoclaim, "stream", WRITE, FAST),
        StreamGroupCommands.container(),
        StreamInfoCommands.container()); }
    // spotless:on

    private StreamCommands() {}

    private static Handler xadd(StreamTrim options) {
        return (ctx, args, reply) ->
                xadd(ctx, args, reply, args.is(2, "*") ? null : options.ofAdd(ctx, args));
    }

    private static void xadd(
            CommandContext ctx, Args args, ReplyWriter reply, @Nullable StreamTrim options) {
        int idPosition = options == null ? 2 : options.idPosition();
        int fields = args.count() - idPosition - 1;
        if (fields < 2 || fields % 2 == 1) {
            throw new CommandException(RespError.wrongArity("xadd"));
        }
        if (options != null
                && options.idGiven()
                && options.sequenceGiven()
                && options.id().isMin()) {
            throw new CommandException(RespError.STREAM_ID_ZERO);
        }
        StreamValue there = Streams.write(ctx, args, 1);
        if (there == null && options != null && !options.createsStream()) {
            reply.nil();
            return;
        }
        StreamId id = ctx.values().streams().newId();
        IdempotentAdd idempotent =
                options != null && options.idempotent().isGiven() ? options.idempotent() : null;
        if (options != null && idempotent != null) {
            idempotent.prepare(ctx, args, idPosition + 1);
            if (idempotent.isDuplicate(ctx, args, there, options.idGiven(), id)) {
                Streams.replyId(ctx.values().streams(), id, reply);
                return;
            }
        }
        if (options != null) {
            options.requireRoom(there);
        }
        StreamValue stream;
        if (there != null && options != null && isBelowRaisedId(ctx, there, options)) {
            stream = there;
            stream.insert(id.set(options.id()), args, idPosition + 1, fields / 2);
        } else {
            nextId(ctx, there, options, id);
            stream = there != null ? there : Streams.create(ctx, args, 1);
            stream.append(id, args, idPosition + 1, fields / 2);
        }
        ctx.changed(args, 1);
        Streams.replyId(stream, id, reply);
        if (options == null) {
            logAdd(ctx, args, null, stream, id);
            return;
        }
        long trimmed = options.apply(ctx, stream);
        if (trimmed > 0) {
            ctx.listeners().emit("xtrim", args, 1);
        }
        if (idempotent == null && !options.hasRule()) {
            logAdd(ctx, args, options, stream, id);
            return;
        }
        // XIDMPRECORD needs the entry, so it comes before the trimming.
        options.logEntry(ctx, args, id);
        if (idempotent != null) {
            idempotent.added(ctx, args, stream, id);
        }
        options.logTrimmed(ctx, args, stream, trimmed);
    }

    /// {@return whether a stored log adds an entry below a last id that a repair has raised}
    private static boolean isBelowRaisedId(
            CommandContext ctx, StreamValue stream, StreamTrim options) {
        StreamId id = options.id();
        return isReplayed(ctx)
                && options.idGiven()
                && options.sequenceGiven()
                && id.comparedTo(stream.lastId(stream.end())) <= 0
                && !stream.contains(id.ms(), id.seq());
    }

    /// {@return whether the command comes from an append-only file, an archive or an import}
    /// A replica is not as tolerant, because an error makes it copy its primary again.
    private static boolean isReplayed(CommandContext ctx) {
        return ctx.client().fromPrimary() && ctx.client().link().equals(ClientLink.NONE);
    }

    /// Logs XADD as one command, with the id that it has chosen and with exactly what it has trimmed.
    private static void logAdd(
            CommandContext ctx,
            Args args,
            @Nullable StreamTrim options,
            StreamValue stream,
            StreamId id) {
        boolean generated = options == null || !options.idGiven() || !options.sequenceGiven();
        boolean rough = options != null && options.isRough();
        if (ctx.effects().listening() && (generated || rough)) {
            byte[][] command = args.copyAll();
            if (generated) {
                command[options == null ? 2 : options.idPosition()] =
                        StreamId.text(id.ms(), id.seq());
            }
            if (options != null && rough) {
                options.makeExact(command, stream);
            }
            ctx.effects().instead(command);
        }
    }

    /// Works out the id of a new entry.
    private static void nextId(
            CommandContext ctx,
            @Nullable StreamValue stream,
            @Nullable StreamTrim options,
            StreamId id) {
        StreamId last = id.setMin();
        if (stream != null) {
            stream.lastId(last);
        }
        if (last.isMax()) {
            throw new CommandException(RespError.STREAM_EXHAUSTED);
        }
        if (options == null || !options.idGiven()) {
            if (Long.compareUnsigned(ctx.unixMs(), last.ms()) > 0) {
                id.set(ctx.unixMs(), 0);
            } else {
                id.increment();
            }
            return;
        }
        StreamId given = options.id();
        if (!options.sequenceGiven() && given.ms() == last.ms() && last.seq() != -1) {
            id.increment();
        } else if (given.comparedTo(last) > 0) {
            id.set(given);
        } else {
            throw new CommandException(RespError.STREAM_ID_TOO_SMALL);
        }
    }

    private static void xlen(CommandContext ctx, Args args, ReplyWriter reply) {
        StreamValue stream = Streams.read(ctx, args, 1);
        reply.integer(stream == null ? 0 : stream.length());
    }

    private static void xrange(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, 2, 3, reply);
    }

    private static void xrevrange(CommandContext ctx, Args args, ReplyWriter reply) {
        range(ctx, args, 3, 2, reply);
    }

    private static void range(
            CommandContext ctx, Args args, int startArgument, int endArgument, ReplyWriter reply) {
        StreamId start = ctx.values().streams().start();
        StreamId end = ctx.values().streams().end();
        StreamIds.parseStart(args, startArgument, start);
        StreamIds.parseEnd(args, endArgument, end);
        long count = -1;
        for (int i = 4; i < args.count(); i += 2) {
            if (!args.is(i, "count") || i + 1 == args.count()) {
                throw new CommandException(RespError.SYNTAX);
            }
            count = Math.max(0, args.longAt(i + 1));
        }
        StreamValue stream = Streams.read(ctx, args, 1);
        if (stream == null) {
            reply.array(0);
        } else if (count == 0) {
            reply.nilArray();
        } else {
            StreamCursor cursor = stream.cursor();
            if (startArgument < endArgument) {
                cursor.forward(stream.address(), start, end);
            } else {
                cursor.backward(stream.address(), start, end);
            }
            Streams.replyRange(stream, cursor, Math.max(0, count), reply);
        }
    }

    private static Handler xtrim(StreamTrim options) {
        return (ctx, args, reply) -> xtrim(ctx, args, reply, options.ofTrim(ctx, args));
    }

    private static void xtrim(CommandContext ctx, Args args, ReplyWriter reply, StreamTrim trim) {
        StreamValue stream = Streams.write(ctx, args, 1);
        trim.requireRoom(stream);
        long trimmed = stream == null ? 0 : trim.apply(ctx, stream);
        if (stream != null && trimmed > 0) {
            ctx.changed(args, 1, trimmed);
            if (trim.hasRule()) {
                trim.logTrimmed(ctx, args, stream, trimmed);
            } else if (trim.isRough() && ctx.effects().listening()) {
                byte[][] command = args.copyAll();
                trim.makeExact(command, stream);
                ctx.effects().instead(command);
            }
        }
        reply.integer(trimmed);
    }

    private static void xsetid(CommandContext ctx, Args args, ReplyWriter reply) {
        var id = new StreamId();
        var maxDeleted = new StreamId();
        long added = -1;
        StreamIds.parse(args, 2, id);
        for (int i = 3; i < args.count(); i += 2) {
            boolean more = i + 1 < args.count();
            if (args.is(i, "entriesadded") && more) {
                added = args.longAt(i + 1);
                if (added < 0) {
                    repairOrRefuse(ctx, args, RespError.NEGATIVE_ENTRIES_ADDED);
                    added = Long.MAX_VALUE;
                }
            } else if (args.is(i, "maxdeletedid") && more) {
                StreamIds.parse(args, i + 1, maxDeleted);
                if (id.comparedTo(maxDeleted) < 0) {
                    repairOrRefuse(ctx, args, RespError.SETID_BELOW_GIVEN_MAX_DELETED);
                    maxDeleted.set(id);
                }
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        StreamValue stream = Streams.write(ctx, args, 1);
        if (stream == null) {
            throw new CommandException(RespError.NO_SUCH_KEY);
        }
        var known = new StreamId();
        // Redis 7.0 does not check this, and it may be our primary.
        if (!ctx.client().fromPrimary() && id.comparedTo(stream.maxDeletedId(known)) < 0) {
            throw new CommandException(RespError.SETID_BELOW_MAX_DELETED);
        }
        if (stream.length() > 0) {
            if (id.comparedTo(stream.lastEntryId(known)) < 0) {
                repairOrRefuse(ctx, args, RespError.SETID_BELOW_TOP);
                id.set(known);
            }
            if (added != -1 && stream.length() > added) {
                repairOrRefuse(ctx, args, RespError.ENTRIES_ADDED_BELOW_LENGTH);
                added = stream.length();
            }
        }
        if (added != -1) {
            limitEntriesRead(ctx, args, stream, added);
            stream.entriesAdded(added);
        }
        stream.setLastId(id);
        if (!maxDeleted.isMin()) {
            stream.setMaxDeletedId(maxDeleted);
        }
        ctx.changed();
        ctx.listeners().emit("xsetid", args, 1);
        reply.ok();
    }

    /// Lowers the counts of groups that have read more than `added`, as Redis 8.10 does. Older replicas do not, so they are sent the
    /// result. It can refuse the command, so nothing may have changed before.
    private static void limitEntriesRead(
            CommandContext ctx, Args args, StreamValue stream, long added) {
        if (added >= stream.entriesAdded()) {
            return;
        }
        StreamGroups groups = stream.groups();
        int[] ahead =
                Arrays.stream(groups.sorted())
                        .filter(group -> groups.entriesRead(group) > added)
                        .toArray();
        byte[] key = args.copy(1);
        if (ahead.length > 0 && ctx.effects().listening()) {
            HeapRoom.require(
                    Arrays.stream(ahead)
                            .mapToLong(group -> LOGGED_GROUP_BYTES + (long) groups.nameBytes(group))
                            .sum());
            ctx.effects().instead(args.copyAll());
        }
        for (int group : ahead) {
            groups.entriesRead(group, added);
            if (ctx.effects().listening()) {
                byte[] name = HeapRoom.copy(groups.nameAddress(group), groups.nameBytes(group));
                StreamEffects.groupAdvanced(ctx, stream, key, name, group);
            }
        }
    }

    /// Releases up to 1.1.0 rewrote an inconsistent stream as commands with the same contradictions.
    private static void repairOrRefuse(CommandContext ctx, Args args, RespError error) {
        CommandException.check(isReplayed(ctx), error);
        RepairLog.report(
                new Repair(args.copy(1), "a stream whose ids or counters contradict its entries"));
    }
}
