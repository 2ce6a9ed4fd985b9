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
        var lowest = new Lowest(set, (int) wanted);
        set.forEach(element -> {
            if (start.admits(set, element, 1)
                    && lowest.wants(element)
                    && end.admits(set, element, -1)) {
                lowest.add(element);
            }
        });
        reply.array(lowest.size);
        lowest.sort();
        for (int i = 0; i < lowest.size; i++) {
            reply.bulk(set.nameAddress(lowest.heap[i]), set.nameBytes(lowest.heap[i]));
        }
    }

    /// The elements with the lowest names so far, in a heap with the highest of them on top.
    private static final class Lowest {
        private final VectorSetValue set;
        private final int[] heap;
        private int size;

        Lowest(VectorSetValue set, int wanted) {
            this.set = set;
            this.heap = new int[wanted];
        }

        boolean wants(int element) {
            return size < heap.length || (size > 0 && isBefore(element, heap[0]));
        }

        void add(int element) {
            if (size == heap.length) {
                sink(element, size);
                return;
            }
            int at = size++;
            for (; at > 0 && isBefore(heap[(at - 1) / 2], element); at = (at - 1) / 2) {
                heap[at] = heap[(at - 1) / 2];
            }
            heap[at] = element;
        }

        /// Turns the heap into a list in ascending order.
        void sort() {
            for (int end = size - 1; end > 0; end--) {
                int moved = heap[end];
                heap[end] = heap[0];
                sink(moved, end);
            }
        }

        /// Replaces the top of the heap that ends at `end`.
        private void sink(int element, int end) {
            int at = 0;
            for (int child = 1; child < end; at = child, child = 2 * at + 1) {
                child += child + 1 < end && isBefore(heap[child], heap[child + 1]) ? 1 : 0;
                if (isBefore(heap[child], element)) {
                    break;
                }
                heap[at] = heap[child];
            }
            heap[at] = element;
        }

        private boolean isBefore(int left, int right) {
            return Memory.compare(
                            set.nameAddress(left),
                            set.nameBytes(left),
                            set.nameAddress(right),
                            set.nameBytes(right))
                    < 0;
        }
    }
}
