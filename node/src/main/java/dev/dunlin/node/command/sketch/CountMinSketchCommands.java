// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.CommandException.check;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.REPLIES_PER_ARG;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static dev.dunlin.node.command.sketch.Sketches.fact;
import static dev.dunlin.node.command.sketch.Sketches.row;

import dev.dunlin.formats.sketch.CountMinSketchLayout;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.CountMinSketch;
import java.util.Arrays;
import java.util.List;

/// CMS.INCRBY and the other commands about count-min sketches.
///
/// Thread: handlers run on the node's loop and never block.
public final class CountMinSketchCommands {
    private static final RespError EXISTS = RespError.of("CMS: key already exists");
    private static final RespError NO_KEY = RespError.of("CMS: key does not exist");
    private static final RespError BAD_WIDTH = RespError.of("CMS: invalid width");
    private static final RespError BAD_DEPTH = RespError.of("CMS: invalid depth");
    private static final RespError BAD_ERROR = RespError.of("CMS: invalid overestimation value");
    private static final RespError BAD_PROBABILITY = RespError.of("CMS: invalid prob value");
    private static final RespError BAD_SIZE = RespError.of("CMS: invalid init arguments");
    private static final RespError TOO_LARGE =
            RespError.of("CMS: Insufficient memory to create the key");
    private static final RespError NOT_A_NUMBER = RespError.of("CMS: Cannot parse number");
    private static final RespError NEGATIVE = RespError.of("CMS: Number cannot be negative");
    private static final RespError OVERFLOW = RespError.of("CMS: INCRBY overflow");
    private static final RespError BAD_KEY_COUNT = RespError.of("CMS: invalid numkeys");
    private static final RespError NO_KEYS = RespError.of("CMS: Number of keys must be positive");
    private static final RespError WRONG_KEYS = RespError.of("CMS: wrong number of keys");
    private static final RespError WRONG_WEIGHTS =
            RespError.of("CMS: wrong number of keys/weights");
    private static final RespError BAD_WEIGHT = RespError.of("CMS: invalid weight value");
    private static final RespError OTHER_SHAPE = RespError.of("CMS: width/depth is not equal");
    private static final RespError MERGE_OVERFLOW = RespError.of("CMS: MERGE overflow");

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //  name              handler                               flags
        row("cms.initbydim",  CountMinSketchCommands::initByDim,    WRITE, DENYOOM),
        row("cms.initbyprob", CountMinSketchCommands::initByProb,   WRITE, DENYOOM),
        row("cms.incrby",     CountMinSketchCommands::incrby,       WRITE, DENYOOM, REPLIES_PER_ARG),
        row("cms.merge",      CountMinSketchCommands::merge,        WRITE, DENYOOM)
                .reaching(Sketches::sources),
        row("cms.query",      CountMinSketchCommands::query,        READONLY),
        row("cms.info",       CountMinSketchCommands::info,         READONLY)); }
    // spotless:on

    private CountMinSketchCommands() {}

    private static void initByDim(CommandContext ctx, Args args, ReplyWriter reply) {
        requireNoKey(ctx, args);
        long width = args.longAt(2, BAD_WIDTH);
        check(width > 0, BAD_WIDTH);
        long depth = args.longAt(3, BAD_DEPTH);
        check(depth > 0, BAD_DEPTH);
        create(ctx, args, width, depth, reply);
    }

    private static void initByProb(CommandContext ctx, Args args, ReplyWriter reply) {
        requireNoKey(ctx, args);
        double error = Sketches.number(args, 2, value -> value > 0 && value < 1, BAD_ERROR);
        double probability =
                Sketches.number(args, 3, value -> value > 0 && value < 1, BAD_PROBABILITY);
        // RedisBloom works with floats here, which matters when the depth is close to an integer.
        float rows = (float) Math.log10((float) probability) / (float) Math.log10(0.5f);
        double width = Math.ceil(2 / error);
        check(width < Long.MAX_VALUE, BAD_SIZE);
        create(ctx, args, (long) width, (long) Math.ceil(rows), reply);
    }

    private static void requireNoKey(CommandContext ctx, Args args) {
        Sketches.requireCount(args, 4, 4);
        check(ctx.write(args, 1) == CommandContext.MISSING, EXISTS);
    }

    private static void create(
            CommandContext ctx, Args args, long width, long depth, ReplyWriter reply) {
        CountMinSketch sketch = ctx.values().countMinSketches();
        check(depth > 0, BAD_PROBABILITY);
        check(width <= Long.MAX_VALUE / depth, BAD_SIZE);
        Sketches.create(ctx, args, sketch, CountMinSketchLayout.bytesFor(width, depth), TOO_LARGE);
        sketch.initialize(width, depth);
        ctx.changed(args, 1);
        reply.ok();
    }

    private static CountMinSketch open(CommandContext ctx, Args args, int argument, int ref) {
        return Sketches.require(ctx, args, argument, ref, ctx.values().countMinSketches(), NO_KEY);
    }

    private static void incrby(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 4, Integer.MAX_VALUE);
        if (args.count() % 2 != 0) {
            throw Sketches.wrongCount(args);
        }
        CountMinSketch sketch = open(ctx, args, 1, ctx.write(args, 1));
        for (int i = 3; i < args.count(); i += 2) {
            check(args.longAt(i, NOT_A_NUMBER) >= 0, NEGATIVE);
        }
        WorkLimit.requireSteps(ctx, args.count() / 2.0 * sketch.depth());
        reply.array(args.count() / 2 - 1);
        for (int i = 2; i < args.count(); i += 2) {
            long count = sketch.add(args.address(i), args.bytes(i), args.longAt(i + 1));
            if (count == CountMinSketch.COUNT_MAX) {
                reply.error(OVERFLOW);
            } else {
                reply.integer(count);
            }
        }
        ctx.changed(args, 1);
    }

    private static void query(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        CountMinSketch sketch = open(ctx, args, 1, ctx.read(args, 1));
        WorkLimit.requireSteps(ctx, (double) args.count() * sketch.depth());
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            reply.integer(sketch.count(args.address(i), args.bytes(i)));
        }
    }

    /// CMS.MERGE destination numkeys source... \[WEIGHTS weight...\]
    private static void merge(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 4, Integer.MAX_VALUE);
        int target = ctx.write(args, 1);
        CountMinSketch sketch = open(ctx, args, 1, target);
        long width = sketch.width();
        long depth = sketch.depth();
        long keys = args.longAt(2, BAD_KEY_COUNT);
        check(keys > 0, NO_KEYS);
        int word = Sketches.option(args, 3, "weights");
        if (word == Sketches.ABSENT) {
            check(keys == args.count() - 3, WRONG_KEYS);
        } else {
            check(word == keys + 3 && args.count() == 4 + 2 * keys, WRONG_WEIGHTS);
        }
        WorkLimit.requireSteps(ctx, (double) keys * width * depth);
        long[] sources = new long[(int) keys];
        long[] weights = new long[(int) keys];
        Arrays.fill(weights, 1);
        for (int i = 0; i < keys; i++) {
            if (word != Sketches.ABSENT) {
                weights[i] = args.longAt(word + 1 + i, BAD_WEIGHT);
            }
            CountMinSketch source = open(ctx, args, 3 + i, ctx.read(args, 3 + i));
            check(source.width() == width && source.depth() == depth, OTHER_SHAPE);
            sources[i] = source.address();
        }
        check(open(ctx, args, 1, target).merge(sources, weights), MERGE_OVERFLOW);
        ctx.changed(args, 1);
        reply.ok();
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        CountMinSketch sketch = open(ctx, args, 1, ctx.read(args, 1));
        reply.map(3);
        fact(reply, "width", sketch.width());
        fact(reply, "depth", sketch.depth());
        fact(reply, "count", sketch.count());
    }
}
