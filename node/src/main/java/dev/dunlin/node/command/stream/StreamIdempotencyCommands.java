// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.formats.rdb.StreamPart.IdempotencyLimits;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamIdempotency;
import dev.dunlin.store.value.stream.StreamValue;

/// XCFGSET and XIDMPRECORD, which set what a stream remembers for XADD IDMP. They are logged as they came.
///
/// Thread: handlers run on the node's loop and never block.
final class StreamIdempotencyCommands {
    private static final RespError NO_PARAMETER =
            RespError.of("ERR At least one parameter must be specified");
    private static final RespError NO_PRODUCER = RespError.of("ERR producer ID must be non-empty");
    private static final RespError NO_ID = RespError.of("ERR idempotent ID must be non-empty");
    private static final RespError NO_ENTRY = RespError.of("ERR No such message in stream");
    private static final RespError OTHER_ENTRY =
            RespError.of("ERR IID already exists for this producer with a different stream ID");

    private StreamIdempotencyCommands() {}

    static void xcfgset(CommandContext ctx, Args args, ReplyWriter reply) {
        StreamIdempotency idempotency = required(ctx, args).idempotency();
        int seconds = 0;
        int ids = 0;
        for (int i = 2; i < args.count(); i += 2) {
            boolean more = i + 1 < args.count();
            if (args.is(i, "idmp-duration") && more) {
                seconds =
                        parameter(
                                args,
                                i + 1,
                                seconds,
                                "IDMP-DURATION",
                                IdempotencyLimits.DURATION_SECONDS_MAX,
                                "seconds");
            } else if (args.is(i, "idmp-maxsize") && more) {
                ids =
                        parameter(
                                args,
                                i + 1,
                                ids,
                                "IDMP-MAXSIZE",
                                IdempotencyLimits.IDS_PER_PRODUCER_MAX,
                                "entries");
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        CommandException.check(args.count() > 2, NO_PARAMETER);
        IdempotencyLimits before = idempotency.limits();
        if (idempotency.limits(
                new IdempotencyLimits(
                        seconds == 0 ? before.durationSeconds() : seconds,
                        ids == 0 ? before.idsMax() : ids))) {
            ctx.changed();
        }
        reply.ok();
    }

    /// @param before the value that an earlier argument has given the parameter, or 0
    private static int parameter(
            Args args, int argument, int before, String name, int max, String unit) {
        if (before != 0) {
            throw new CommandException(RespError.of("ERR " + name + " specified multiple times"));
        }
        long value = args.longAt(argument);
        if (value < 1 || value > max) {
            throw new CommandException(
                    RespError.of("ERR " + name + " must be between 1 and " + max + " " + unit));
        }
        return (int) value;
    }

    static void xidmprecord(CommandContext ctx, Args args, ReplyWriter reply) {
        var entry = new StreamId();
        StreamIds.parse(args, 4, entry);
        CommandException.check(args.bytes(2) > 0, NO_PRODUCER);
        CommandException.check(args.bytes(3) > 0, NO_ID);
        Streams.requireLoadableId(ctx, args, 2);
        Streams.requireLoadableId(ctx, args, 3);
        StreamValue stream = required(ctx, args);
        // A primary may have trimmed the entry at once, and its earlier use of the id may have
        // expired sooner than ours.
        boolean checked = !ctx.client().fromPrimary();
        CommandException.check(!checked || stream.contains(entry.ms(), entry.seq()), NO_ENTRY);
        var known = new StreamId();
        if (checked
                && stream.idempotency()
                        .find(
                                args.address(2),
                                args.bytes(2),
                                args.address(3),
                                args.bytes(3),
                                known)) {
            CommandException.check(known.comparedTo(entry) == 0, OTHER_ENTRY);
        } else {
            stream.idempotency()
                    .add(args.address(2), args.bytes(2), args.address(3), args.bytes(3), entry);
            ctx.keyspace().idempotentIds().expire(ctx.unixMs(), IdempotentAdd.EXPIRED_PER_ID);
            ctx.changed();
        }
        reply.ok();
    }

    private static StreamValue required(CommandContext ctx, Args args) {
        StreamValue stream = Streams.write(ctx, args, 1);
        if (stream == null) {
            throw new CommandException(RespError.NO_SUCH_KEY);
        }
        return stream;
    }
}
