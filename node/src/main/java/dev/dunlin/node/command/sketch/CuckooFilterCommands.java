// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.MAY_REPLICATE;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.REPLIES_PER_ARG;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static dev.dunlin.node.command.sketch.Sketches.fact;
import static dev.dunlin.node.command.sketch.Sketches.row;

import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.FilterDirectives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.sketch.CuckooFilter;
import java.util.List;

/// CF.ADD and the other commands about cuckoo filters, except for CF.SCANDUMP and CF.LOADCHUNK.
///
/// Thread: handlers run on the node's loop and never block.
public final class CuckooFilterCommands {
    static final RespError NOT_FOUND = RespError.of("ERR not found");
    static final RespError EXISTS = RespError.of("ERR item exists");

    private static final RespError CANNOT_CREATE = RespError.of("Could not create filter");
    private static final RespError TOO_MANY_FILTERS = RespError.of("Maximum expansions reached");
    private static final RespError FULL = RespError.of("Filter is full");
    private static final RespError NO_MEMORY = RespError.of("Memory allocation failure");
    private static final RespError NOTHING_TO_DELETE_FROM = RespError.of("Not found");
    private static final RespError NOTHING_TO_COMPACT = RespError.of("Cuckoo filter was not found");

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //  name            handler                           flags
        row("cf.reserve",   CuckooFilterCommands::reserve,    WRITE, DENYOOM),
        row("cf.add",       CuckooFilterCommands::add,        WRITE, DENYOOM),
        row("cf.addnx",     CuckooFilterCommands::addnx,      WRITE, DENYOOM),
        row("cf.insert",    CuckooFilterCommands::insert,     WRITE, DENYOOM, REPLIES_PER_ARG),
        row("cf.insertnx",  CuckooFilterCommands::insertnx,   WRITE, DENYOOM, REPLIES_PER_ARG),
        row("cf.exists",    CuckooFilterCommands::exists,     READONLY, FAST),
        row("cf.mexists",   CuckooFilterCommands::mexists,    READONLY, FAST),
        row("cf.count",     CuckooFilterCommands::count,      READONLY, FAST),
        row("cf.del",       CuckooFilterCommands::del,        WRITE, FAST),
        row("cf.compact",   CuckooFilterCommands::compact,    READONLY, FAST, MAY_REPLICATE),
        row("cf.info",      CuckooFilterCommands::info,       READONLY, FAST),
        row("cf.debug",     FilterDebugCommands::cuckoo,      READONLY, FAST),
        row("cf.scandump",  CuckooFilterDump::scandump,       READONLY, FAST),
        row("cf.loadchunk", CuckooFilterDump::loadchunk,      WRITE, DENYOOM)); }
    // spotless:on

    private CuckooFilterCommands() {}

    private static CuckooFilterOptions defaults(CommandContext ctx) {
        return CuckooFilterOptions.defaults(ctx.services().settings());
    }

    private static void reserve(CommandContext ctx, Args args, ReplyWriter reply) {
        CuckooFilterOptions options = CuckooFilterOptions.ofReserve(args, defaults(ctx));
        if (Sketches.open(ctx, args, 1, ctx.write(args, 1), ctx.values().cuckooFilters())) {
            throw new CommandException(EXISTS);
        }
        create(ctx, args, options);
        ctx.changed(args, 1);
        if (ctx.effects().listening()) {
            ctx.effects().instead(Sketches.reserve("CF.RESERVE", args, options.reserveArguments()));
        }
        reply.ok();
    }

    private static void create(CommandContext ctx, Args args, CuckooFilterOptions options) {
        CuckooFilter filter = ctx.values().cuckooFilters();
        long bytes = CuckooFilter.bytesFor(options.capacity(), options.bucketSize());
        Sketches.create(ctx, args, filter, bytes, CANNOT_CREATE);
        filter.initialize(
                options.capacity(),
                options.bucketSize(),
                options.iterations(),
                options.expansion());
    }

    private static void add(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        addOne(ctx, args, false, reply);
    }

    private static void addnx(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        addOne(ctx, args, true, reply);
    }

    private static void addOne(CommandContext ctx, Args args, boolean onlyNew, ReplyWriter reply) {
        boolean existed = openOrCreate(ctx, args, defaults(ctx));
        int result = add(ctx, args, 2, onlyNew);
        if (result == CuckooFilter.ADDED || !existed) {
            ctx.changed(args, 1);
        }
        switch (result) {
            case CuckooFilter.FULL -> reply.error(FULL);
            case CuckooFilter.TOO_LARGE -> reply.error(NO_MEMORY);
            default -> reply.truth(result == CuckooFilter.ADDED);
        }
    }

    private static void insert(CommandContext ctx, Args args, ReplyWriter reply) {
        insert(ctx, args, false, reply);
    }

    private static void insertnx(CommandContext ctx, Args args, ReplyWriter reply) {
        insert(ctx, args, true, reply);
    }

    private static void insert(CommandContext ctx, Args args, boolean onlyNew, ReplyWriter reply) {
        CuckooFilterOptions options =
                CuckooFilterOptions.ofInsert(args, defaults(ctx), ctx.client().fromPrimary());
        boolean changed = !openOrCreate(ctx, args, options);
        reply.array(args.count() - options.firstItem());
        for (int i = options.firstItem(); i < args.count(); i++) {
            int result = add(ctx, args, i, onlyNew);
            changed |= result == CuckooFilter.ADDED;
            if (result == CuckooFilter.TOO_LARGE) {
                reply.error(NO_MEMORY);
            } else if (onlyNew || !reply.resp3()) {
                // Only numbers can tell an item that is there from a filter that is full.
                reply.integer(result);
            } else {
                reply.truth(result == CuckooFilter.ADDED);
            }
        }
        if (changed) {
            ctx.changed(args, 1);
        }
    }

    /// {@return whether the filter existed}
    private static boolean openOrCreate(
            CommandContext ctx, Args args, CuckooFilterOptions options) {
        CuckooFilter filter = ctx.values().cuckooFilters();
        if (Sketches.open(ctx, args, 1, ctx.write(args, 1), filter)) {
            if (filter.filters() >= ctx.services().settings().get(FilterDirectives.CUCKOO_PARTS_MAX)
                    && !ctx.client().fromPrimary()) {
                throw new CommandException(TOO_MANY_FILTERS);
            }
            return true;
        }
        if (!options.create()) {
            throw new CommandException(NOT_FOUND);
        }
        create(ctx, args, options);
        if (ctx.effects().listening()) {
            ctx.effects().first(Sketches.reserve("CF.RESERVE", args, options.reserveArguments()));
        }
        return false;
    }

    /// {@return what [CuckooFilter#add] returns, or 0 if the item is there and only new ones are wanted}
    private static int add(CommandContext ctx, Args args, int item, boolean onlyNew) {
        CuckooFilter filter = ctx.values().cuckooFilters();
        boolean unwanted = onlyNew && filter.contains(args.address(item), args.bytes(item));
        return unwanted ? 0 : filter.add(args.address(item), args.bytes(item));
    }

    /// {@return whether there is a filter; a key of another type counts as none}
    private static boolean found(CommandContext ctx, Args args, int ref) {
        return Sketches.is(ctx, ref, SketchType.CUCKOO_FILTER)
                && Sketches.open(ctx, args, 1, ref, ctx.values().cuckooFilters());
    }

    private static void exists(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        boolean found = found(ctx, args, ctx.read(args, 1));
        reply.truth(found && contains(ctx, args, 2));
    }

    private static void mexists(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, Integer.MAX_VALUE);
        boolean found = found(ctx, args, ctx.read(args, 1));
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            reply.truth(found && contains(ctx, args, i));
        }
    }

    private static boolean contains(CommandContext ctx, Args args, int item) {
        return ctx.values().cuckooFilters().contains(args.address(item), args.bytes(item));
    }

    private static void count(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        boolean found = found(ctx, args, ctx.read(args, 1));
        reply.integer(
                found ? ctx.values().cuckooFilters().count(args.address(2), args.bytes(2)) : 0);
    }

    private static void del(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 3, 3);
        if (!found(ctx, args, ctx.write(args, 1))) {
            throw new CommandException(NOTHING_TO_DELETE_FROM);
        }
        boolean deleted = ctx.values().cuckooFilters().delete(args.address(2), args.bytes(2));
        if (deleted) {
            ctx.changed(args, 1);
        }
        reply.truth(deleted);
    }

    private static void compact(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        if (!found(ctx, args, ctx.write(args, 1))) {
            throw new CommandException(NOTHING_TO_COMPACT);
        }
        // It counts as a read, so a replica runs it for its own clients too.
        if (ctx.client().fromPrimary() || ctx.services().mayExpire()) {
            ctx.values().cuckooFilters().compact(true);
            ctx.changed(args, 1);
        }
        reply.ok();
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        Sketches.requireCount(args, 2, 2);
        CuckooFilter filter = Sketches.read(ctx, args, ctx.values().cuckooFilters(), NOT_FOUND);
        reply.map(8);
        fact(reply, "Size", filter.reportedBytes());
        fact(reply, "Number of buckets", filter.buckets());
        fact(reply, "Number of filters", filter.filters());
        fact(reply, "Number of items inserted", filter.items());
        fact(reply, "Number of items deleted", filter.deleted());
        fact(reply, "Bucket size", filter.bucketSize());
        fact(reply, "Expansion rate", filter.expansion());
        fact(reply, "Max iterations", filter.iterations());
    }
}
