// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.string.LongDouble;

/// `INCREX key [BYINT n | BYFLOAT x] [LBOUND x] [UBOUND x] [SATURATE] [EX s | PX ms | EXAT s | PXAT ms | PERSIST] [ENX]`
///
/// The reply is the new value and the increment that was applied. A sum outside the bounds changes nothing, unless SATURATE
/// replaces it with the bound.
final class IncrexCommand {
    private static final RespError BAD_LOWER_INTEGER =
            RespError.of("ERR LBOUND is not an integer or out of range");
    private static final RespError BAD_UPPER_INTEGER =
            RespError.of("ERR UBOUND is not an integer or out of range");
    private static final RespError BAD_LOWER_FLOAT =
            RespError.of("ERR LBOUND is not a valid float");
    private static final RespError BAD_UPPER_FLOAT =
            RespError.of("ERR UBOUND is not a valid float");
    private static final RespError CROSSED_BOUNDS =
            RespError.of("ERR LBOUND can't be greater than UBOUND");
    private static final RespError OVERFLOW = RespError.of("ERR applied increment would overflow");
    private static final RespError INFINITE_INCREMENT =
            RespError.of("ERR applied increment would be Infinity");
    private static final RespError INFINITE_VALUE = RespError.of("ERR value cannot be Infinity");

    private IncrexCommand() {}

    static void increx(CommandContext ctx, Args args, ReplyWriter reply) {
        var options = new IncrexOptions(args);
        LongDouble fraction = options.fraction;
        if (fraction == null) {
            addInteger(ctx, args, options, reply);
        } else {
            addFraction(ctx, args, options, fraction, reply);
        }
    }

    private static void addInteger(
            CommandContext ctx, Args args, IncrexOptions options, ReplyWriter reply) {
        long lower =
                options.lowerBound == 0
                        ? Long.MIN_VALUE
                        : args.longAt(options.lowerBound, BAD_LOWER_INTEGER);
        long upper =
                options.upperBound == 0
                        ? Long.MAX_VALUE
                        : args.longAt(options.upperBound, BAD_UPPER_INTEGER);
        if (lower > upper) {
            throw new CommandException(CROSSED_BOUNDS);
        }
        long expireAtMs = options.expireAtMs(ctx.unixMs());
        int ref = ctx.writeString(args, 1);
        long old = Strings.integer(ctx, ref);
        long sum = old + options.integer;
        boolean overflows = ((old ^ sum) & (options.integer ^ sum)) < 0;
        long value =
                overflows ? (options.integer > 0 ? upper : lower) : Math.clamp(sum, lower, upper);
        if (!options.saturate && (overflows || value != sum)) {
            value = old;
        } else if (((value ^ old) & (value ^ (value - old))) < 0) {
            throw new CommandException(OVERFLOW);
        } else {
            store(ctx, args, options, ref, Long.toString(value).getBytes(UTF_8), expireAtMs);
        }
        reply.array(2);
        reply.integer(value);
        reply.integer(value - old);
    }

    private static void addFraction(
            CommandContext ctx,
            Args args,
            IncrexOptions options,
            LongDouble by,
            ReplyWriter reply) {
        LongDouble lower =
                bound(args, options.lowerBound, LongDouble.MAX.negate(), BAD_LOWER_FLOAT);
        LongDouble upper = bound(args, options.upperBound, LongDouble.MAX, BAD_UPPER_FLOAT);
        if (lower.isGreaterThan(upper)) {
            throw new CommandException(CROSSED_BOUNDS);
        }
        long expireAtMs = options.expireAtMs(ctx.unixMs());
        int ref = ctx.writeString(args, 1);
        LongDouble old = Strings.number(ctx, ref);
        if (!old.isFinite()) {
            throw new CommandException(INFINITE_VALUE);
        }
        LongDouble sum = old.plus(by);
        LongDouble value =
                sum.isGreaterThan(upper) ? upper : lower.isGreaterThan(sum) ? lower : sum;
        boolean refused = !options.saturate && !value.equals(sum);
        LongDouble applied = refused ? LongDouble.ZERO : value.plus(old.negate());
        if (!applied.isFinite()) {
            throw new CommandException(INFINITE_INCREMENT);
        }
        byte[] text = (refused ? old : value).text();
        if (!refused) {
            store(ctx, args, options, ref, text, expireAtMs);
        }
        reply.array(2);
        reply.number(text);
        reply.number(applied.text());
    }

    private static LongDouble bound(
            Args args, int argument, LongDouble otherwise, RespError invalid) {
        LongDouble bound =
                argument == 0
                        ? otherwise
                        : LongDouble.parse(args.address(argument), args.bytes(argument));
        if (bound == null) {
            throw new CommandException(invalid);
        }
        return bound;
    }

    private static void store(
            CommandContext ctx,
            Args args,
            IncrexOptions options,
            int ref,
            byte[] text,
            long expireAtMs) {
        boolean hadTtl = ref != CommandContext.MISSING && Entry.expires(ctx.entry(ref));
        boolean setsTtl = expireAtMs != Database.NO_EXPIRY && !(options.onlyWithoutTtl && hadTtl);
        boolean removesTtl = options.persist && hadTtl;
        if (setsTtl && ctx.finder().expiresAtOnce(expireAtMs)) {
            if (ref != CommandContext.MISSING) {
                GetexCommand.expireNow(ctx, args, ref);
            }
            return;
        }
        int target = Strings.resizeNumber(ctx, args, ref, text.length);
        Memory.copyIn(text, 0, Entry.value(ctx.entry(target)), text.length);
        if (setsTtl || removesTtl) {
            ctx.database().setExpiry(args.slot(1), target, args.hash(1), expireAtMs);
        }
        ctx.event(options.fraction == null ? "incrby" : "incrbyfloat");
        ctx.changed(args, 1);
        if (setsTtl || removesTtl) {
            ctx.listeners().emit(setsTtl ? "expire" : "persist", args, 1);
        }
        if (ctx.effects().listening()) {
            Strings.log(ctx, args.copy(1), text, expireAtMs, !setsTtl && !removesTtl);
        }
    }
}
