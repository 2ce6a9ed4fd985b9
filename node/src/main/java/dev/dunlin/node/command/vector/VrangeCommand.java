// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.vector.VectorSetValue;
import java.util.Comparator;
import java.util.PriorityQueue;

/// `VRANGE key start end [count]`: the names of a vector set in a range, in the order of their bytes.
///
/// The set has no index in that order, so each call looks at every element.
final class VrangeCommand {
    private static final RespError BAD_COUNT = RespError.of("ERR invalid COUNT value");
    private static final RespError BAD_START = RespError.of("ERR invalid start range format");
    private static final RespError BAD_END = RespError.of("ERR invalid end range format");
    private static final RespError REVERSED =
            RespError.of("ERR '-' can only be used as first argument, '+' only as second");

    /// One end of the range: `-`, `+`, or `[` or `(` and a name.
    private record Bound(byte sign, long name, int bytes) {
        static Bound parse(Args args, int argument, RespError invalid) {
            int bytes = args.bytes(argument);
            byte sign = bytes == 0 ? 0 : Memory.getByte(args.address(argument));
            CommandException.check(
                    bytes == 1 ? sign == '-' || sign == '+' : sign == '[' || sign == '(', invalid);
            return new Bound(sign, args.address(argument) + 1, bytes - 1);
        }

        /// @param side 1 if the range lies above this bound, -1 if below
        boolean admits(VectorSetValue set, int element, int side) {
            if (bytes == 0) {
                return true;
            }
            int order =
                    Integer.signum(
                            Memory.compare(
                                    set.nameAddress(element), set.nameBytes(element), name, bytes));
            return order == side || (order == 0 && sign == '[');
        }
    }

    private VrangeCommand() {}

    static void vrange(CommandContext ctx, Args args, ReplyWriter reply) {
        VectorSetCommands.requireCount(args, 4, 5);
        long count = args.count() == 5 ? args.longAt(4, BAD_COUNT) : -1;
        Bound start = Bound.parse(args, 2, BAD_START);
        Bound end = Bound.parse(args, 3, BAD_END);
        CommandException.check(start.sign != '+' && end.sign != '-', REVERSED);
        int ref = ctx.read(args, 1);
        if (ref == CommandContext.MISSING) {
            reply.array(0);
            return;
        }
        VectorSetValue set = VectorSetCommands.open(ctx, args, ref);
        long wanted = count < 0 ? set.size() : Math.min(count, set.size());
        HeapRoom.require(wanted * HeapRoom.ELEMENT_BYTES);
        Comparator<Integer> byName =
                (left, right) ->
                        Memory.compare(
                                set.nameAddress(left),
                                set.nameBytes(left),
                                set.nameAddress(right),
                                set.nameBytes(right));
        var lowest = new PriorityQueue<>(byName.reversed());
        set.forEach(element -> {
            if (start.admits(set, element, 1) && end.admits(set, element, -1)) {
                lowest.add(element);
                if (lowest.size() > wanted) {
                    lowest.remove();
                }
            }
        });
        reply.array(lowest.size());
        lowest.stream()
                .sorted(byName)
                .forEachOrdered(
                        element -> reply.bulk(set.nameAddress(element), set.nameBytes(element)));
    }
}
