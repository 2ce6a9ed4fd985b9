// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayNode;
import dev.dunlin.store.value.array.ArrayValue;
import org.jspecify.annotations.Nullable;

/// The array commands that return elements and sizes.
///
/// Thread: handlers run on the node's loop and never block.
final class ArrayReadCommands {
    /// The reply has an element for each index, also where the array has none.
    private static final int RANGE_MAX = 1_000_000;

    private static final RespError RANGE_TOO_LONG =
            RespError.of("ERR range exceeds maximum of " + RANGE_MAX + " items");
    private static final RespError INVALID_COUNT = RespError.of("ERR invalid COUNT");

    private ArrayReadCommands() {}

    static void arget(CommandContext ctx, Args args, ReplyWriter reply) {
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        replyValue(array, ArrayArgs.index(args, 2), reply);
    }

    static void armget(CommandContext ctx, Args args, ReplyWriter reply) {
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        ArrayArgs.requireIndexes(args, 1);
        reply.array(args.count() - 2L);
        for (int i = 2; i < args.count(); i++) {
            replyValue(array, ArrayArgs.index(args, i), reply);
        }
    }

    private static void replyValue(@Nullable ArrayValue array, long index, ReplyWriter reply) {
        ArrayCursor element = array == null ? null : array.find(index);
        if (element == null) {
            reply.nil();
        } else {
            reply.bulk(element.address(), element.bytes());
        }
    }

    static void argetrange(CommandContext ctx, Args args, ReplyWriter reply) {
        long from = ArrayArgs.index(args, 2);
        long to = ArrayArgs.index(args, 3);
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        int step = Long.compareUnsigned(from, to) <= 0 ? 1 : -1;
        long indexes = (to - from) * step + 1;
        CommandException.check(Long.compareUnsigned(indexes, RANGE_MAX) <= 0, RANGE_TOO_LONG);
        reply.array(indexes);
        replyValues(array, from, step, indexes, reply);
    }

    /// Writes the value, or nil, of so many indexes.
    private static void replyValues(
            @Nullable ArrayValue array, long from, int step, long indexes, ReplyWriter reply) {
        long written = 0;
        if (array != null && indexes > 0) {
            for (ArrayCursor cursor = array.range(from, from + (indexes - 1) * step);
                    cursor.next();
                    written++) {
                for (long empty = (cursor.index() - from) * step; written < empty; written++) {
                    reply.nil();
                }
                reply.bulk(cursor.address(), cursor.bytes());
            }
        }
        for (; written < indexes; written++) {
            reply.nil();
        }
    }

    static void arscan(CommandContext ctx, Args args, ReplyWriter reply) {
        long from = ArrayArgs.index(args, 2);
        long to = ArrayArgs.index(args, 3);
        long limit = Long.MAX_VALUE;
        if (args.count() == 6) {
            CommandException.check(args.is(4, "limit"), RespError.SYNTAX);
            limit = ArrayArgs.limit(args, 5);
        } else if (args.count() != 4) {
            throw new CommandException(RespError.wrongArity("arscan"));
        }
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        if (array == null) {
            reply.array(0);
            return;
        }
        long elements = Math.min(limit, array.countBetween(from, to, limit));
        reply.array(elements);
        ArrayCursor cursor = array.range(from, to);
        for (long i = 0; i < elements && cursor.next(); i++) {
            ArrayArgs.replyPair(reply, cursor);
        }
    }

    /// The indexes go down from the newest one, and continue at the end of the array after index 0.
    static void arlastitems(CommandContext ctx, Args args, ReplyWriter reply) {
        long wanted = args.longAt(2, INVALID_COUNT);
        if (wanted <= 0) {
            reply.array(0);
            return;
        }
        if (args.count() > 4) {
            throw new CommandException(RespError.wrongArity("arlastitems"));
        }
        boolean newestFirst = args.count() == 4;
        CommandException.check(!newestFirst || args.is(3, "rev"), RespError.SYNTAX);
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        if (array == null) {
            reply.array(0);
            return;
        }
        long items = Math.min(wanted, array.count());
        long newest = array.newestIndex();
        long direct = Long.compareUnsigned(newest, items) >= 0 ? items : newest + 1;
        long wrapped = items - direct;
        reply.array(items);
        if (newestFirst) {
            replyValues(array, newest, -1, direct, reply);
            replyValues(array, array.length() - 1, -1, wrapped, reply);
        } else {
            replyValues(array, array.length() - wrapped, 1, wrapped, reply);
            replyValues(array, newest - direct + 1, 1, direct, reply);
        }
    }

    static void arcount(CommandContext ctx, Args args, ReplyWriter reply) {
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        reply.integer(array == null ? 0 : array.count());
    }

    static void arlen(CommandContext ctx, Args args, ReplyWriter reply) {
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        ArrayArgs.replyUnsigned(reply, array == null ? 0 : array.length());
    }

    static void arnext(CommandContext ctx, Args args, ReplyWriter reply) {
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        if (array != null && isExhausted(array)) {
            reply.nil();
        } else {
            ArrayArgs.replyUnsigned(reply, array == null ? 0 : array.nextInsertion());
        }
    }

    private static boolean isExhausted(ArrayValue array) {
        return array.nextInsertion() == ArrayValue.INDEX_MAX + 1;
    }

    /// The fields about slices describe the nodes of the array.
    static void arinfo(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean full = args.count() > 2;
        CommandException.check(
                !full || (args.count() == 3 && args.is(2, "full")), RespError.SYNTAX);
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        if (array == null) {
            throw new CommandException(RespError.NO_SUCH_KEY);
        }
        reply.map(full ? 12 : 7);
        field(reply, "count", array.count());
        field(reply, "len", array.length());
        field(reply, "next-insert-index", isExhausted(array) ? 0 : array.nextInsertion());
        field(reply, "slices", array.nodeCount());
        field(reply, "directory-size", array.nodeCount());
        field(reply, "super-dir-entries", 0);
        field(reply, "slice-size", ArrayNode.ELEMENTS_MAX);
        if (full) {
            ArrayValue.DenseNodes dense = array.denseNodes();
            int sparse = array.nodeCount() - dense.nodes();
            field(reply, "dense-slices", dense.nodes());
            field(reply, "sparse-slices", sparse);
            average(reply, "avg-dense-size", dense.elements(), dense.nodes());
            average(reply, "avg-dense-fill", dense.nodes(), dense.nodes());
            average(reply, "avg-sparse-size", array.count() - dense.elements(), sparse);
        }
    }

    private static void field(ReplyWriter reply, String name, long unsigned) {
        reply.bulk(name);
        ArrayArgs.replyUnsigned(reply, unsigned);
    }

    private static void average(ReplyWriter reply, String name, long sum, int nodes) {
        reply.bulk(name);
        reply.number(nodes == 0 ? 0 : (double) sum / nodes);
    }
}
