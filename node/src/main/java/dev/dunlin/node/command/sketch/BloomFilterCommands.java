// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.REPLIES_PER_ARG;
import static dev.dunlin.node.command.args.Flag.STREAMS_ARGS;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static dev.dunlin.node.command.sketch.Sketches.row;

import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.BloomFilter;
import java.util.List;

/// BF.ADD and the other commands about Bloom filters, except for BF.SCANDUMP and BF.LOADCHUNK.
///
/// Thread: handlers run on the node's loop and never block.
public final class BloomFilterCommands {
    static final RespError NOT_FOUND = RespError.of("ERR not found");
    private static final RespError EXISTS = RespError.of("ERR item exists");
    private static final RespError TOO_LARGE =
            RespError.of("ERR Insufficient memory to create filter");
    private static final RespError FULL = RespError.of("ERR non scaling filter is full");
    private static final RespError CANNOT_GROW = RespError.of("ERR problem inserting into filter");
    private static final RespError UNKNOWN_FACT = RespError.of("Invalid information value");

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //  name            handler                          flags
        row("bf.reserve",   BloomFilterCommands::reserve,    WRITE, DENYOOM),
        row("bf.add",       BloomFilterCommands::add,        WRITE, DENYOOM),
        row("bf.madd",      BloomFilterCommands::madd,       WRITE, DENYOOM, STREAMS_ARGS, REPLIES_PER_ARG),
        row("bf.insert",    BloomFilterCommands::insert,     WRITE, DENYOOM, REPLIES_PER_ARG),
        row("bf.exists",    BloomFilterCommands::exists,     READONLY, FAST),
        row("bf.mexists",   BloomFilterCommands::mexists,    READONLY, FAST, STREAMS_ARGS),
        row("bf.info",      BloomFilterCommands::info,       READONLY, FAST),
        row("bf.debug",     FilterDebugCommands::bloom,      READONLY, FAST),
        row("bf.card",      BloomFilterCommands::card,       READONLY, FAST),
        row("bf.scandump",  BloomFilterDump::scandump,       READONLY, FAST),
        row("bf.loadchunk", BloomFilterDump::loadchunk,      WRITE, DENYOOM)); }
    // spotless:on

    private BloomFilterCommands() {}

    private static BloomFilterOptions defaults(CommandContext ctx) {
        return BloomFilterOptions.defaults(ctx.services().settings());
    }

    private static void reserve(CommandContext ctx, Args args, ReplyWriter reply) {
        BloomFilterOptions options = BloomFilterOptions.ofReserve(args, defaults(ctx));
        int ref = ctx.write(args, 1);
        if (Sketches.open(ctx, args, 1, ref, ctx.values().bloomFilters())) {
            throw new CommandException(EXISTS);
        }
        create(ctx, args, options);
        ctx.changed(args, 1);
        if (ctx.effects().listening()) {
            ctx.effects().instead(Sketches.reserve("BF.RESERVE", args, options.reserveArguments()));
        }
        reply.ok();
    }

    private static void add(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        add(ctx, args, 2, defaults(ctx), false, reply);
    }

    private static void madd(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        add(ctx, args, 2, defaults(ctx), true, reply);
    }

    private static void insert(CommandContext ctx, Args args, ReplyWriter reply) {
        BloomFilterOptions options = BloomFilterOptions.ofInsert(args, defaults(ctx));
        add(ctx, args, options.firstItem(), options, true, reply);
    }

    /// Adds all arguments from `first` on. A filter that is full ends this with an error as the last element of the reply.
    private static void add(
            CommandContext ctx,
            Args args,
            int first,
            BloomFilterOptions options,
            boolean many,
            ReplyWriter reply) {
        BloomFilter filter = ctx.values().bloomFilters();
        boolean existed = Sketches.open(ctx, args, 1, ctx.write(args, 1), filter);
        if (!existed) {
            if (!options.create()) {
                throw new CommandException(NOT_FOUND);
            }
            create(ctx, args, options);
            if (ctx.effects().listening() && options.isReservable()) {
                ctx.effects()
                        .first(Sketches.reserve("BF.RESERVE", args, options.reserveArguments()));
            }
        }
        int[] results = new int[args.count() - first];
        int done = 0;
        int added = 0;
        while (done < results.length && (done == 0 || results[done - 1] != BloomFilter.FULL)) {
            results[done] = filter.add(args.address(first + done), args.bytes(first + done));
            added += results[done] == BloomFilter.ADDED ? 1 : 0;
            done++;
        }
        if (added > 0 || !existed) {
            ctx.changed(args, 1);
        }
        if (many) {
            reply.array(done);
        }
        for (int i = 0; i < done; i++) {
            switch (results[i]) {
                case BloomFilter.FULL -> reply.error(FULL);
                case BloomFilter.TOO_LARGE -> reply.error(CANNOT_GROW);
                default -> reply.truth(results[i] == BloomFilter.ADDED);
            }
        }
    }

    private static void create(CommandContext ctx, Args args, BloomFilterOptions options) {
        BloomFilter filter = ctx.values().bloomFilters();
        long bytes =
                BloomFilter.bytesFor(options.capacity(), options.errorRate(), options.scaling());
        Sketches.create(ctx, args, filter, bytes, TOO_LARGE);
        filter.initialize(
                options.capacity(), options.errorRate(), options.expansion(), options.scaling());
    }

    private static void exists(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        contains(ctx, args, reply);
    }

    private static void mexists(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        reply.array(args.count() - 2L);
        contains(ctx, args, reply);
    }

    /// A key of another type contains nothing either.
    private static void contains(CommandContext ctx, Args args, ReplyWriter reply) {
        BloomFilter filter = ctx.values().bloomFilters();
        int ref = ctx.read(args, 1);
        boolean there =
                Sketches.is(ctx, ref, SketchType.BLOOM_FILTER)
                        && Sketches.open(ctx, args, 1, ref, filter);
        for (int i = 2; i < args.count(); i++) {
            reply.truth(there && filter.contains(args.address(i), args.bytes(i)));
        }
    }

    private static void card(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        BloomFilter filter = ctx.values().bloomFilters();
        boolean there = Sketches.open(ctx, args, 1, ctx.read(args, 1), filter);
        reply.integer(there ? filter.items() : 0);
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 3);
        BloomFilter filter = Sketches.read(ctx, args, ctx.values().bloomFilters(), NOT_FOUND);
        if (args.count() == 2) {
            reply.map(Fact.values().length);
            for (Fact fact : Fact.values()) {
                reply.simple(fact.label);
                fact.write(filter, reply);
            }
            return;
        }
        for (Fact fact : Fact.values()) {
            if (args.is(2, fact.word)) {
                if (reply.resp3()) {
                    reply.map(1);
                    reply.simple(fact.label);
                } else {
                    reply.array(1);
                }
                fact.write(filter, reply);
                return;
            }
        }
        throw new CommandException(UNKNOWN_FACT);
    }

    /// What BF.INFO tells, in its order.
    private enum Fact {
        CAPACITY("capacity", "Capacity"),
        SIZE("size", "Size"),
        FILTERS("filters", "Number of filters"),
        ITEMS("items", "Number of items inserted"),
        EXPANSION("expansion", "Expansion rate");

        private final String word;
        private final String label;

        Fact(String word, String label) {
            this.word = word;
            this.label = label;
        }

        private void write(BloomFilter filter, ReplyWriter reply) {
            switch (this) {
                case CAPACITY -> reply.integer(filter.capacity());
                case SIZE -> reply.integer(filter.reportedBytes());
                case FILTERS -> reply.integer(filter.filters());
                case ITEMS -> reply.integer(filter.items());
                case EXPANSION -> {
                    if (filter.isScaling()) {
                        reply.integer(filter.growth());
                    } else {
                        reply.nil();
                    }
                }
            }
        }
    }
}
