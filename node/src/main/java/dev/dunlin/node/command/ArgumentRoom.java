// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.base.HeapBudget.UNCHECKED_BYTES;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.table.Command;
import java.util.stream.IntStream;

/// Refuses a command before it runs if the copies that it may make of its arguments do not fit into the Java heap.
final class ArgumentRoom {
    /// Watches, blocked clients, tracking and the log may each copy a key.
    private static final int KEY_COPIES = 4;

    /// What a handler may make of each argument: a copy, a text, objects around them, and places in collections.
    private static final int ARGUMENT_BYTES = 160;

    private static final int ARGUMENT_COPIES = 3;

    private ArgumentRoom() {}

    /// Requires room for all that a command may copy of its arguments. After it has changed something, it is too late to refuse it.
    ///
    /// @param logged whether the log has a reader
    /// @param remembersKeys whether the node keeps the name of each key that the command writes
    static void require(Command command, Args args, boolean logged, boolean remembersKeys) {
        if (remembersKeys || !command.has(Flag.STREAMS_ARGS)) {
            long bytes = (long) ARGUMENT_BYTES * args.count();
            for (int i = 0; i < args.count(); i++) {
                // A longer one is checked when it is copied; most never are.
                bytes += args.bytes(i) < UNCHECKED_BYTES ? ARGUMENT_COPIES * args.bytes(i) : 0;
            }
            HeapRoom.require(bytes);
        }
        if (command.has(Flag.WRITE)) {
            requireForLongWrite(command, args, logged);
        }
    }

    /// Requires room for the fields that subkey notifications copy, beside the copies for the log.
    static void requireForSubkeys(Command command, Args args) {
        if (command.has(Flag.WRITE) && command.categories().contains("hash")) {
            HeapRoom.require(UNCHECKED_BYTES + 2 * bytesOfOneCopy(args));
        }
    }

    private static long bytesOfOneCopy(Args args) {
        return IntStream.range(0, args.count())
                .mapToLong(i -> (long) HeapRoom.ELEMENT_BYTES + args.bytes(i))
                .sum();
    }

    private static void requireForLongWrite(Command command, Args args, boolean logged) {
        command.forEachKey(args, key -> HeapRoom.require((long) KEY_COPIES * args.bytes(key)));
        if (logged && command.has(Flag.LOGS_COPY)) {
            HeapRoom.require(UNCHECKED_BYTES + bytesOfOneCopy(args));
        }
    }
}
