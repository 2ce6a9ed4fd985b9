// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.keyspace.Database;
import dev.dunlin.node.offheap.Entry;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;

/// DELIFEQ and MSETEX of later servers: deletes or sets strings under a condition.
///
/// Thread: handlers run on the node's loop and never block.
final class ConditionCommands {
    private static final byte[] SET = "SET".getBytes(UTF_8);
    private static final byte[] PXAT = "PXAT".getBytes(UTF_8);
    private static final byte[] KEEPTTL = "KEEPTTL".getBytes(UTF_8);
    private static final RespError BAD_COUNT =
            RespError.of("ERR invalid numkeys value or out of range");

    private ConditionCommands() {}

    /// {@return whether a string entry has exactly the value in this argument}
    static boolean equals(CommandContext ctx, int ref, Args args, int argument) {
        long entry = ctx.entry(ref);
        return Entry.valueBytes(entry) == args.bytes(argument)
                && Memory.equal(Entry.value(entry), args.address(argument), args.bytes(argument));
    }

    static void delifeq(CommandContext ctx, Args args, ReplyWriter reply) {
        int ref = ctx.writeString(args, 1);
        if (ref == CommandContext.MISSING || !equals(ctx, ref, args, 2)) {
            reply.integer(0);
            return;
        }
        ctx.delete(args, 1, ref);
        if (ctx.effects().listening()) {
            ctx.effects().instead(CommandContext.DEL, args.copy(1));
        }
        reply.integer(1);
    }

    /// `MSETEX count key value [key value ...] [NX | XX] [EX seconds | ... | KEEPTTL]`
    static void msetex(CommandContext ctx, Args args, ReplyWriter reply) {
        long count = args.longAt(1, BAD_COUNT);
        if (count < 1 || count > Integer.MAX_VALUE / 2) {
            throw new CommandException(BAD_COUNT);
        }
        if (args.count() - 2 < 2 * count) {
            throw new CommandException(RespError.SYNTAX);
        }
        int end = 2 + 2 * (int) count;
        boolean onlyNew = false;
        boolean onlyOld = false;
        boolean keepExpiry = false;
        int unit = 0;
        for (int i = end; i < args.count(); i++) {
            if (args.is(i, "nx") && !onlyOld) {
                onlyNew = true;
            } else if (args.is(i, "xx") && !onlyNew) {
                onlyOld = true;
            } else if (args.is(i, "keepttl") && unit == 0) {
                keepExpiry = true;
            } else if (i + 1 < args.count()
                    && !keepExpiry
                    && ExpiryTime.isUnit(args, i)
                    && (unit == 0 || ExpiryTime.sameUnit(args, unit, i))) {
                unit = i++;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        long expireAtMs =
                unit == 0
                        ? Database.NO_EXPIRY
                        : ExpiryTime.parse(args, unit, unit + 1, ctx.unixMs(), "msetex");
        for (int i = 2; i < end && (onlyNew || onlyOld); i += 2) {
            if ((ctx.write(args, i) != CommandContext.MISSING) != onlyOld) {
                reply.integer(0);
                return;
            }
        }
        for (int i = 2; i < end; i += 2) {
            Strings.set(
                    ctx,
                    args,
                    i,
                    ctx.write(args, i),
                    args.address(i + 1),
                    args.bytes(i + 1),
                    expireAtMs,
                    keepExpiry);
            if (ctx.effects().listening()) {
                log(ctx, args, i, expireAtMs, keepExpiry);
            }
        }
        reply.integer(1);
    }

    /// Logs that a key was set to the value in the next argument, in words that older replicas understand too.
    static void log(CommandContext ctx, Args args, int key, long expireAtMs, boolean keepExpiry) {
        byte[] name = args.copy(key);
        byte[] value = args.copy(key + 1);
        if (keepExpiry) {
            ctx.effects().instead(SET, name, value, KEEPTTL);
        } else if (expireAtMs == Database.NO_EXPIRY) {
            ctx.effects().instead(SET, name, value);
        } else {
            byte[] time = Long.toString(expireAtMs).getBytes(UTF_8);
            ctx.effects().instead(SET, name, value, PXAT, time);
        }
    }
}
