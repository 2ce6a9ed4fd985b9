// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.string.StringDigest;
import java.util.List;

/// DELEX, DELIFEQ and MSETEX delete or set keys under a condition. DIGEST returns the digest for such a condition.
///
/// Thread: handlers run on the node's loop and never block.
final class ConditionCommands {
    private static final RespError BAD_COUNT = RespError.of("ERR invalid numkeys value");
    private static final RespError FEW_PAIRS = RespError.of("ERR wrong number of key-value pairs");

    private static final RespError NOT_A_STRING =
            RespError.of("ERR Key should be of string type if conditions are specified");
    private static final RespError BAD_CONDITION =
            RespError.of("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");

    private ConditionCommands() {}

    static void digest(CommandContext ctx, Args args, ReplyWriter reply) {
        int ref = ctx.readString(args, 1);
        if (ref == CommandContext.MISSING) {
            reply.nil();
            return;
        }
        long entry = ctx.entry(ref);
        reply.bulk(StringDigest.of(Entry.value(entry), Entry.valueBytes(entry)));
    }

    static void delifeq(CommandContext ctx, Args args, ReplyWriter reply) {
        int ref = ctx.write(args, 1);
        deleteIf(Comparison.IFEQ.holds(ctx, ref, args, 2), ctx, args, ref, reply);
    }

    /// {@return the key's flags for a DELEX with these arguments}
    static List<String> delexKeyFlags(Args args) {
        return List.of(
                args.count() > 2 && Comparison.named(args, 2) != null ? "RW" : "RM", "delete");
    }

    /// `DELEX key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]`
    static void delex(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() != 2 && args.count() != 4) {
            throw new CommandException(RespError.wrongArity("delex"));
        }
        int ref = ctx.write(args, 1);
        if (ref == CommandContext.MISSING || args.count() == 2) {
            deleteIf(ref != CommandContext.MISSING, ctx, args, ref, reply);
            return;
        }
        if (!ValueKind.isString(Entry.kind(ctx.entry(ref)))) {
            throw new CommandException(NOT_A_STRING);
        }
        Comparison comparison = Comparison.named(args, 2);
        if (comparison == null) {
            throw new CommandException(BAD_CONDITION);
        }
        deleteIf(comparison.holds(ctx, ref, args, 3), ctx, args, ref, reply);
    }

    private static void deleteIf(
            boolean holds, CommandContext ctx, Args args, int ref, ReplyWriter reply) {
        if (holds) {
            ctx.delete(args, 1, ref);
            if (ctx.effects().listening()) {
                ctx.effects().instead(CommandContext.DEL, args.copy(1));
            }
        }
        reply.integer(holds);
    }

    /// `MSETEX count key value [key value ...] [NX | XX] [EX seconds | ... | KEEPTTL]`
    static void msetex(CommandContext ctx, Args args, ReplyWriter reply) {
        long count = args.longAt(1, BAD_COUNT);
        if (count < 1 || count > Integer.MAX_VALUE) {
            throw new CommandException(BAD_COUNT);
        }
        if (args.count() - 2 < 2 * count) {
            throw new CommandException(FEW_PAIRS);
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
                    && (unit == 0
                            || ExpiryTime.sameUnit(args, unit, i)
                            || ctx.client().fromPrimary())) {
                // Redis 8.8 and Valkey 9.1 send `EX 1 EX 2` to replicas as `EX 1 PXAT ms`.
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
                Strings.log(ctx, args.copy(i), args.copy(i + 1), expireAtMs, keepExpiry);
            }
        }
        reply.integer(1);
    }
}
