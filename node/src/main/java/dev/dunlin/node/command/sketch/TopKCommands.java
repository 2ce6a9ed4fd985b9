// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static dev.dunlin.node.command.sketch.Sketches.fact;
import static dev.dunlin.node.command.sketch.Sketches.row;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.sketch.TopKLayout;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.TopK;
import java.util.List;
import java.util.Locale;

/// TOPK.ADD and the other commands about the items that come most often.
///
/// Thread: handlers run on the node's loop and never block.
public final class TopKCommands {
    private static final int DEFAULT_WIDTH = 8;
    private static final int DEFAULT_DEPTH = 7;
    private static final double DEFAULT_DECAY = 0.9;
    private static final int INCREMENT_MAX = 100_000;
    private static final int LEADER_HEAP_BYTES = 48;

    private static final RespError EXISTS = RespError.of("TopK: key already exists");
    private static final RespError NO_KEY = RespError.of("TopK: key does not exist");
    private static final RespError BAD_K = RespError.of("TopK: invalid k");
    private static final RespError BAD_WIDTH = RespError.of("TopK: invalid width");
    private static final RespError BAD_DEPTH = RespError.of("TopK: invalid depth");
    private static final RespError BAD_DECAY =
            RespError.of("TopK: invalid decay value. must be '<= 1' & '> 0'");
    private static final RespError TOO_LARGE =
            RespError.of("TopK: Insufficient memory to create topk data structure");
    private static final RespError NAMES_TOO_LONG =
            RespError.of(
                    "TopK: the value would exceed 512 MB; use shorter items or a smaller width");
    private static final RespError BAD_INCREMENT =
            RespError.of(
                    "TopK: increment must be an integer greater or equal to 0    "
                            + " ".repeat(24)
                            + "and smaller or equal to 100,000");
    private static final RespError NOT_WITHCOUNT = RespError.of("WITHCOUNT keyword expected");

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //  name            handler                 flags
        row("topk.reserve", TopKCommands::reserve,  WRITE, DENYOOM),
        row("topk.add",     TopKCommands::add,      WRITE, DENYOOM),
        row("topk.incrby",  TopKCommands::incrby,   WRITE, DENYOOM),
        row("topk.query",   TopKCommands::query,    READONLY),
        row("topk.count",   TopKCommands::count,    WRITE),
        row("topk.list",    TopKCommands::list,     READONLY),
        row("topk.info",    TopKCommands::info,     READONLY)); }
    // spotless:on

    private TopKCommands() {}

    /// TOPK.RESERVE key k \[width depth decay\]
    private static void reserve(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() != 3 && args.count() != 6) {
            throw Sketches.wrongCount(args);
        }
        if (ctx.write(args, 1) != CommandContext.MISSING) {
            throw new CommandException(EXISTS);
        }
        boolean shaped = args.count() == 6;
        long k = args.intAt(2, 1, Integer.MAX_VALUE, BAD_K);
        long width = shaped ? args.intAt(3, 1, Integer.MAX_VALUE, BAD_WIDTH) : DEFAULT_WIDTH;
        long depth = shaped ? args.intAt(4, 1, Integer.MAX_VALUE, BAD_DEPTH) : DEFAULT_DEPTH;
        double decay =
                shaped
                        ? Sketches.number(args, 5, value -> value > 0 && value <= 1, BAD_DECAY)
                        : DEFAULT_DECAY;
        TopK value = ctx.values().topKs();
        Sketches.create(ctx, args, value, TopKLayout.bytesFor(k, width, depth), TOO_LARGE);
        value.initialize(k, width, depth, decay);
        ctx.changed(args, 1);
        reply.ok();
    }

    private static TopK open(CommandContext ctx, Args args, int ref) {
        return Sketches.require(ctx, args, 1, ref, ctx.values().topKs(), NO_KEY);
    }

    private static void add(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        TopK value = openToAdd(ctx, args);
        requireRoomToReply(value, args.count() - 2, reply);
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            add(value, args, i, 1, reply);
        }
        ctx.changed(args, 1);
    }

    private static TopK openToAdd(CommandContext ctx, Args args) {
        TopK value = open(ctx, args, ctx.write(args, 1));
        long itemBytes = 0;
        for (int i = 2; i < args.count(); i++) {
            itemBytes += args.bytes(i);
        }
        CommandException.check(
                value.hasRoomForNames(itemBytes) || ctx.client().fromPrimary(), NAMES_TOO_LONG);
        HeapRoom.require(value.heapBytesToAdd(itemBytes));
        // Each item is compared with all leaders, and may make all their names change places.
        double nameBytes =
                value.nameBytes() + itemBytes * Math.min(1.0, (double) value.k() / args.count());
        WorkLimit.requireSteps(
                ctx, args.count() * (value.depth() + value.k() / 2.0 + nameBytes / 64));
        return value;
    }

    /// Each item may expel a leader. Which one is not known before, so the average name stands for it.
    private static void requireRoomToReply(TopK value, long items, ReplyWriter reply) {
        reply.requireRoom(
                value.nameBytes() * Math.min(items, value.k()) / value.k()
                        + ReplyWriter.ELEMENT_BYTES * items);
    }

    private static void add(TopK value, Args args, int item, int increment, ReplyWriter reply) {
        byte[] expelled = value.add(args.address(item), args.bytes(item), increment);
        if (expelled == null) {
            reply.nil();
        } else {
            reply.bulk(expelled);
        }
    }

    /// An increment that is not valid ends the command, with an error as the last element of the reply.
    private static void incrby(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 4, Integer.MAX_VALUE);
        if (args.count() % 2 != 0) {
            throw Sketches.wrongCount(args);
        }
        TopK value = openToAdd(ctx, args);
        int end = 2;
        while (end < args.count() && isIncrement(args, end + 1)) {
            end += 2;
        }
        boolean all = end == args.count();
        requireRoomToReply(value, (end - 2) / 2, reply);
        reply.array((end - 2) / 2 + (all ? 0 : 1));
        double increments = 0;
        for (int i = 2; i < end; i += 2) {
            increments += args.longAt(i + 1);
        }
        // Each increment draws a random number for each row, which takes a fraction of a step.
        WorkLimit.requireSteps(ctx, increments * value.depth() / 16);
        for (int i = 2; i < end; i += 2) {
            add(value, args, i, (int) args.longAt(i + 1), reply);
        }
        if (!all) {
            reply.error(BAD_INCREMENT);
        }
        if (end > 2) {
            ctx.changed(args, 1);
        }
    }

    private static boolean isIncrement(Args args, int argument) {
        return Decimal.isLong(args.address(argument), args.bytes(argument))
                && args.longAt(argument) >= 0
                && args.longAt(argument) <= INCREMENT_MAX;
    }

    private static void query(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        TopK value = open(ctx, args, ctx.read(args, 1));
        WorkLimit.requireSteps(ctx, args.count() * (value.depth() + value.k() / 2.0));
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            reply.truth(value.isLeader(args.address(i), args.bytes(i)));
        }
    }

    private static void count(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        TopK value = open(ctx, args, ctx.read(args, 1));
        WorkLimit.requireSteps(ctx, args.count() * (value.depth() + value.k() / 2.0));
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            reply.integer(value.count(args.address(i), args.bytes(i)));
        }
    }

    private static void list(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 3);
        boolean withCount = args.count() == 3;
        // RedisBloom takes any beginning of the word.
        if (withCount && !"withcount".startsWith(args.text(2).toLowerCase(Locale.ROOT))) {
            throw new CommandException(NOT_WITHCOUNT);
        }
        TopK value = open(ctx, args, ctx.read(args, 1));
        HeapRoom.require(value.nameBytes() + (long) LEADER_HEAP_BYTES * value.k());
        List<TopK.Leader> leaders = value.leaders();
        reply.array(withCount ? 2L * leaders.size() : leaders.size());
        for (TopK.Leader leader : leaders) {
            reply.bulk(leader.name());
            if (withCount) {
                reply.integer(leader.count());
            }
        }
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        TopK value = open(ctx, args, ctx.read(args, 1));
        reply.map(4);
        fact(reply, "k", value.k());
        fact(reply, "width", value.width());
        fact(reply, "depth", value.depth());
        reply.simple("decay");
        reply.number(value.decay());
    }
}
