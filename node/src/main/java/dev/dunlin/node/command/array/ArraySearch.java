// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// ARGREP: the elements between two indexes that fulfil one of several predicates, or all of them.
///
/// Thread: the handler runs on the node's loop and never blocks.
final class ArraySearch {
    private static final int PREDICATES_MAX = 250;
    private static final RespError TOO_MANY_PREDICATES =
            RespError.of("ERR too many predicates, maximum is " + PREDICATES_MAX);

    private final TextPredicates predicates = new TextPredicates();

    /// The arguments after the range. The last of several options wins.
    private static final class Options {
        /// The indexes of the arguments that name a kind of predicate.
        private final List<Integer> predicates = new ArrayList<>();

        private boolean all;
        private boolean withValues;
        private boolean ignoreCase;
        private long limit = Long.MAX_VALUE;

        Options(Args args) {
            for (int i = 4; i < args.count(); i++) {
                boolean more = i + 1 < args.count();
                if (TextPredicates.isKind(args, i) && more) {
                    CommandException.check(predicates.size() < PREDICATES_MAX, TOO_MANY_PREDICATES);
                    TextPredicates.checkLength(args, i);
                    predicates.add(i++);
                } else if (args.is(i, "limit") && more) {
                    limit = ArrayArgs.limit(args, ++i);
                } else if (args.is(i, "and") || args.is(i, "or")) {
                    all = args.is(i, "and");
                } else if (args.is(i, "withvalues")) {
                    withValues = true;
                } else if (args.is(i, "nocase")) {
                    ignoreCase = true;
                } else {
                    throw new CommandException(RespError.SYNTAX);
                }
            }
            CommandException.check(!predicates.isEmpty(), RespError.SYNTAX);
        }
    }

    void argrep(CommandContext ctx, Args args, ReplyWriter reply) {
        long from = bound(args, 2);
        long to = bound(args, 3);
        var options = new Options(args);
        List<TextPredicates.Test> tests = new ArrayList<>();
        for (int argument : options.predicates) {
            tests.add(predicates.of(args, argument, options.ignoreCase));
        }
        ArrayValue array = ArrayArgs.LOOKUP.read(ctx, args, 1);
        if (array == null) {
            reply.array(0);
            return;
        }
        long[] indexes = new long[16];
        int found = 0;
        for (ArrayCursor cursor = array.range(from, to); found < options.limit && cursor.next(); ) {
            if (matches(tests, options.all, cursor)) {
                if (found == indexes.length) {
                    HeapRoom.require(2L * found * Long.BYTES);
                    indexes = Arrays.copyOf(indexes, Math.multiplyExact(2, found));
                }
                indexes[found++] = cursor.index();
            }
        }
        reply.array(found);
        for (int i = 0; i < found; i++) {
            if (options.withValues) {
                ArrayArgs.replyPair(reply, Objects.requireNonNull(array.find(indexes[i])));
            } else {
                ArrayArgs.replyUnsigned(reply, indexes[i]);
            }
        }
    }

    private static long bound(Args args, int argument) {
        int sign = args.bytes(argument) == 1 ? Memory.getByte(args.address(argument)) : 0;
        return sign == '-'
                ? 0
                : sign == '+' ? ArrayValue.INDEX_MAX : ArrayArgs.index(args, argument);
    }

    private static boolean matches(
            List<TextPredicates.Test> tests, boolean all, ArrayCursor element) {
        for (int i = 0; i < tests.size(); i++) {
            if (tests.get(i).matches(element.address(), element.bytes()) != all) {
                return !all;
            }
        }
        return all;
    }
}
