// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.log.LoggedForm;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import java.util.List;

/// SET with its options: `SET key value [NX|XX|IFEQ value|IFNE value|IFDEQ digest|IFDNE digest] [GET] [EX s|PX ms|EXAT s|PXAT ms|KEEPTTL]`.
final class SetCommand {
    private static final int NX = 1;
    private static final int XX = 2;
    private static final int GET = 4;
    private static final int KEEPTTL = 8;
    private static final int EXPIRES = 16;
    private static final int COMPARES = 32;

    private SetCommand() {}

    /// {@return the key's flags for a SET with these arguments}
    static List<String> keyFlags(Args args) {
        boolean compares = false;
        for (int i = 3; i < args.count(); i++) {
            if (args.is(i, "get")) {
                return List.of("RW", "access", "update");
            }
            compares |= Comparison.named(args, i) != null;
        }
        return List.of(compares ? "RW" : "OW", "update");
    }

    static void set(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 3) {
            store(ctx, args, ctx.write(args, 1), Database.NO_EXPIRY, false);
            reply.ok();
            return;
        }
        int options = 0;
        int unit = 0;
        int comparison = 0;
        for (int i = 3; i < args.count(); i++) {
            boolean hasNext = i + 1 < args.count();
            if (args.is(i, "nx") && (options & XX) == 0) {
                options |= NX;
            } else if (args.is(i, "xx") && (options & NX) == 0) {
                options |= XX;
            } else if (args.is(i, "get")) {
                options |= GET;
            } else if (args.is(i, "keepttl") && (options & EXPIRES) == 0) {
                options |= KEEPTTL;
            } else if (hasNext
                    && (options & KEEPTTL) == 0
                    && ExpiryTime.isUnit(args, i)
                    && (unit == 0 || ExpiryTime.sameUnit(args, unit, i))) {
                options |= EXPIRES;
                unit = i++;
            } else if (hasNext && (options & (NX | XX)) == 0 && isComparison(args, i, comparison)) {
                options |= COMPARES;
                comparison = i++;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        // Parse the expiry time last: a syntax error anywhere in the command takes precedence over
        // an invalid expiry time.
        long expireAtMs =
                unit == 0
                        ? Database.NO_EXPIRY
                        : ExpiryTime.parse(args, unit, unit + 1, ctx.unixMs(), "set");
        setWithOptions(ctx, args, options, comparison, expireAtMs, reply);
    }

    /// {@return whether the argument names a comparison, and no other one than the argument `before`, if that is not 0}
    private static boolean isComparison(Args args, int argument, int before) {
        Comparison named = Comparison.named(args, argument);
        return named != null && (before == 0 || named == Comparison.named(args, before));
    }

    private static void setWithOptions(
            CommandContext ctx,
            Args args,
            int options,
            int comparison,
            long expireAtMs,
            ReplyWriter reply) {
        int ref = ctx.write(args, 1);
        if ((options & GET) != 0) {
            ctx.requireString(ref);
        }
        // The comparison can fail, so it comes before the reply.
        Comparison condition = comparison == 0 ? null : Comparison.named(args, comparison);
        boolean exists = ref != CommandContext.MISSING;
        boolean refused =
                (options & (exists ? NX : XX)) != 0
                        || (condition != null && !condition.holds(ctx, ref, args, comparison + 1));

        if ((options & GET) != 0) {
            if (!exists) {
                ctx.listeners().emit("keymiss", args, 1);
            }
            StringCommands.replyString(ctx, ref, reply);
        }
        if (refused) {
            if ((options & GET) == 0) {
                reply.nil();
            }
            return;
        }
        store(ctx, args, ref, expireAtMs, (options & KEEPTTL) != 0);
        if ((options & GET) == 0) {
            reply.ok();
        }
        if (ctx.effects().listening()) {
            rewrite(ctx, args, options, expireAtMs);
        }
    }

    /// Rewrites the command for the log: with an absolute expiry time, and without GET.
    private static void rewrite(CommandContext ctx, Args args, int options, long expireAtMs) {
        if ((options & (EXPIRES | COMPARES)) != 0) {
            Strings.log(ctx, args, 2, expireAtMs, (options & KEEPTTL) != 0);
        } else if ((options & GET) != 0) {
            LoggedForm without = ctx.effects().rewrite();
            for (int i = 0; i < args.count(); i++) {
                if (i < 3 || !args.is(i, "get")) {
                    without.argument(args, i);
                }
            }
        }
    }

    private static void store(
            CommandContext ctx, Args args, int ref, long expireAtMs, boolean keepExpiry) {
        Strings.set(ctx, args, 1, ref, args.address(2), args.bytes(2), expireAtMs, keepExpiry);
    }
}
