// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayValue;
import java.util.List;
import java.util.Locale;

/// AROP: one result from the elements between two indexes. The operations on numbers skip elements that are not numbers.
///
/// Thread: the handler runs on the node's loop and never blocks.
final class ArrayAggregates {
    private static final RespError UNKNOWN = RespError.of("ERR unknown operation");
    private static final RespError MATCH_WITHOUT_VALUE =
            RespError.of("ERR MATCH requires a value argument");

    private enum Operation {
        SUM,
        MIN,
        MAX,
        AND,
        OR,
        XOR,
        MATCH,
        USED;

        private static final List<Operation> ALL = List.of(values());

        private final String word = name().toLowerCase(Locale.ROOT);

        static Operation of(Args args, int argument) {
            for (Operation operation : ALL) {
                if (args.is(argument, operation.word)) {
                    return operation;
                }
            }
            throw new CommandException(UNKNOWN);
        }
    }

    private ArrayAggregates() {}

    static void arop(CommandContext ctx, Args args, ReplyWriter reply) {
        long from = ArrayArgs.index(args, 2);
        long to = ArrayArgs.index(args, 3);
        Operation operation = Operation.of(args, 4);
        if (operation == Operation.MATCH) {
            CommandException.check(args.count() == 6, MATCH_WITHOUT_VALUE);
        } else if (args.count() != 5) {
            throw new CommandException(RespError.wrongArity("arop"));
        }
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        if (operation == Operation.USED) {
            reply.integer(array == null ? 0 : array.countBetween(from, to, Long.MAX_VALUE));
        } else if (operation == Operation.MATCH) {
            reply.integer(
                    array == null
                            ? 0
                            : countEqual(array.range(from, to), args.address(5), args.bytes(5)));
        } else if (array == null) {
            reply.nil();
        } else if (operation == Operation.AND
                || operation == Operation.OR
                || operation == Operation.XOR) {
            bitwise(operation, array.range(from, to), reply);
        } else {
            arithmetic(operation, array.range(from, to), reply);
        }
    }

    private static long countEqual(ArrayCursor cursor, long value, int bytes) {
        long equal = 0;
        while (cursor.next()) {
            equal +=
                    cursor.bytes() == bytes && Memory.equal(cursor.address(), value, bytes) ? 1 : 0;
        }
        return equal;
    }

    private static void bitwise(Operation operation, ArrayCursor cursor, ReplyWriter reply) {
        var number = new ElementNumber();
        boolean found = false;
        long result = operation == Operation.AND ? -1 : 0;
        while (cursor.next()) {
            if (number.parse(cursor.address(), cursor.bytes()) && number.fitsLong()) {
                long bits = number.truncated();
                result =
                        operation == Operation.AND
                                ? result & bits
                                : operation == Operation.OR ? result | bits : result ^ bits;
                found = true;
            }
        }
        if (found) {
            reply.integer(result);
        } else {
            reply.nil();
        }
    }

    private static void arithmetic(Operation operation, ArrayCursor cursor, ReplyWriter reply) {
        var number = new ElementNumber();
        var result = new ElementNumber();
        int better = operation == Operation.MAX ? 1 : -1;
        boolean found = false;
        while (cursor.next()) {
            if (!number.parse(cursor.address(), cursor.bytes())) {
                continue;
            }
            if (operation == Operation.SUM) {
                result.add(number);
            } else if (!found || number.comparedTo(result) * better > 0) {
                result.set(number);
            }
            found = true;
        }
        if (found) {
            reply.bulk(result.text());
        } else {
            reply.nil();
        }
    }
}
