// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.array.ArrayValue;
import java.util.List;

/// The table of all array commands, and the handlers of those that write. Each write is logged as it came.
///
/// Thread: handlers run on the node's loop and never block.
public final class ArrayCommands {
    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { var search = new ArraySearch(); return List.of(
        //       name          arity  keys                            handler                          category  flags
        command("arcount",       2,   KeySpec.first("RO", "access"),  ArrayReadCommands::arcount,      "array",  READONLY, FAST),
        command("ardel",        -3,   KeySpec.first("RW", "delete"),  ArrayCommands::ardel,            "array",  WRITE, FAST),
        command("ardelrange",   -4,   KeySpec.first("RW", "delete"),  ArrayCommands::ardelrange,       "array",  WRITE),
        command("arget",         3,   KeySpec.first("RO", "access"),  ArrayReadCommands::arget,        "array",  READONLY, FAST),
        command("argetrange",    4,   KeySpec.first("RO", "access"),  ArrayReadCommands::argetrange,   "array",  READONLY),
        command("argrep",       -6,   KeySpec.first("RO", "access"),  search::argrep,                  "array",  READONLY),
        command("arinfo",       -2,   KeySpec.first("RO", "access"),  ArrayReadCommands::arinfo,       "array",  READONLY),
        command("arinsert",     -3,   KeySpec.first("RW", "update"),  ArrayCommands::arinsert,         "array",  WRITE, DENYOOM, FAST),
        command("arlastitems",  -3,   KeySpec.first("RO", "access"),  ArrayReadCommands::arlastitems,  "array",  READONLY),
        command("arlen",         2,   KeySpec.first("RO", "access"),  ArrayReadCommands::arlen,        "array",  READONLY, FAST),
        command("armget",       -3,   KeySpec.first("RO", "access"),  ArrayReadCommands::armget,       "array",  READONLY, FAST),
        command("armset",       -4,   KeySpec.first("RW", "update"),  ArrayCommands::armset,           "array",  WRITE, DENYOOM, FAST),
        command("arnext",        2,   KeySpec.first("RO", "access"),  ArrayReadCommands::arnext,       "array",  READONLY, FAST),
        command("arop",         -5,   KeySpec.first("RO", "access"),  ArrayAggregates::arop,           "array",  READONLY),
        command("arring",       -4,   KeySpec.first("RW", "update"),  ArrayCommands::arring,           "array",  WRITE, DENYOOM),
        command("arscan",       -4,   KeySpec.first("RO", "access"),  ArrayReadCommands::arscan,       "array",  READONLY),
        command("arseek",        3,   KeySpec.first("RW", "update"),  ArrayCommands::arseek,           "array",  WRITE, FAST),
        command("arset",        -4,   KeySpec.first("RW", "update"),  ArrayCommands::arset,            "array",  WRITE, DENYOOM, FAST)); }
    // spotless:on

    private static final RespError INDEX_OVERFLOW = RespError.of("ERR array index overflow");
    private static final RespError INSERT_OVERFLOW = RespError.of("ERR insert index overflow");
    private static final RespError INVALID_SIZE = RespError.of("ERR invalid size");
    private static final RespError SIZE_NOT_POSITIVE = RespError.of("ERR size must be positive");

    private ArrayCommands() {}

    private static void arset(CommandContext ctx, Args args, ReplyWriter reply) {
        long first = ArrayArgs.index(args, 2);
        CommandException.check(fits(first, args.count() - 3), INDEX_OVERFLOW);
        ArrayValue array = writeOrCreate(ctx, args);
        long added = array.setAll(first, args, 3, args.count());
        ctx.changed(args, 1, args.count() - 3L);
        reply.integer(added);
    }

    /// {@return whether there are so many indexes from `first` on}
    private static boolean fits(long first, int elements) {
        return Long.compareUnsigned(first, ArrayValue.INDEX_MAX - (elements - 1)) <= 0;
    }

    private static ArrayValue writeOrCreate(CommandContext ctx, Args args) {
        ArrayValue array = ArrayArgs.LOOKUP.write(ctx, args, 1);
        return array != null ? array : ArrayArgs.LOOKUP.create(ctx, args, 1);
    }

    private static void armset(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() % 2 != 0) {
            throw new CommandException(RespError.wrongArity("armset"));
        }
        ArrayArgs.requireIndexes(args, 2);
        ArrayValue array = writeOrCreate(ctx, args);
        long added = 0;
        for (int i = 2; i < args.count(); i += 2) {
            added +=
                    array.set(ArrayArgs.index(args, i), args.address(i + 1), args.bytes(i + 1))
                            ? 1
                            : 0;
        }
        ctx.changed(args, 1, args.count() / 2 - 1L);
        reply.integer(added);
    }

    private static void arinsert(CommandContext ctx, Args args, ReplyWriter reply) {
        ArrayValue array = writeOrCreate(ctx, args);
        long index = array.nextInsertion();
        CommandException.check(fits(index, args.count() - 2), INSERT_OVERFLOW);
        array.setAll(index, args, 2, args.count());
        inserted(ctx, args, array, index + args.count() - 2, args.count() - 2, reply);
    }

    private static void arring(CommandContext ctx, Args args, ReplyWriter reply) {
        long size = args.longAt(2, INVALID_SIZE);
        CommandException.check(size > 0, SIZE_NOT_POSITIVE);
        ArrayValue array = writeOrCreate(ctx, args);
        long length = array.length();
        boolean wrapped =
                array.nextInsertion() != 0
                        && Long.compareUnsigned(array.nextInsertion(), length) < 0;
        if (Long.compareUnsigned(size, length) < 0 || (size != length && wrapped)) {
            array.resizeRing(size);
        }
        long index = array.nextInsertion();
        for (int i = 3; i < args.count(); i++) {
            if (Long.compareUnsigned(index, size) >= 0) {
                index = Long.remainderUnsigned(index, size);
            }
            array.set(index++, args.address(i), args.bytes(i));
        }
        inserted(ctx, args, array, index, args.count() - 3, reply);
    }

    private static void inserted(
            CommandContext ctx,
            Args args,
            ArrayValue array,
            long nextIndex,
            int elements,
            ReplyWriter reply) {
        array.nextInsertion(nextIndex);
        ctx.changed(args, 1, elements);
        ArrayArgs.replyUnsigned(reply, nextIndex - 1);
    }

    private static void arseek(CommandContext ctx, Args args, ReplyWriter reply) {
        long index = ArrayArgs.unsigned(args, 2);
        ArrayValue array = ArrayArgs.LOOKUP.write(ctx, args, 1);
        if (array != null) {
            array.nextInsertion(index);
            ctx.changed(args, 1);
        }
        reply.integer(array != null);
    }

    private static void ardel(CommandContext ctx, Args args, ReplyWriter reply) {
        remove(ctx, args, 1, reply);
    }

    private static void ardelrange(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() % 2 != 0) {
            throw new CommandException(RespError.wrongArity("ardelrange"));
        }
        remove(ctx, args, 2, reply);
    }

    /// @param words how many arguments name a range
    private static void remove(CommandContext ctx, Args args, int words, ReplyWriter reply) {
        ArrayArgs.requireIndexes(args, 1);
        ArrayValue array = ArrayArgs.LOOKUP.write(ctx, args, 1);
        long removed = 0;
        for (int i = 2; array != null && i < args.count(); i += words) {
            long from = ArrayArgs.index(args, i);
            long to = ArrayArgs.index(args, i + words - 1);
            removed +=
                    Long.compareUnsigned(from, to) <= 0
                            ? array.remove(from, to)
                            : array.remove(to, from);
        }
        if (array != null && array.count() == 0) {
            ctx.delete(args, 1, array.ref(), removed);
        } else if (removed > 0) {
            ctx.changed(args, 1, removed);
        }
        reply.integer(removed);
    }
}
