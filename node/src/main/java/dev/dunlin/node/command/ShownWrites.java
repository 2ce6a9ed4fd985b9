// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.durability.ReplyBarrier.ALL_WRITES;
import static dev.dunlin.node.durability.ReplyBarrier.NO_WRITE;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.lossless.UncommittedKeys;
import java.util.function.IntConsumer;

/// Finds the last uncommitted write that the reply to a command may show, on a lossless primary (ADR 109).
///
/// A command that only reads the keys that it names shows the changes of those keys. Any other use of the data may show every write.
/// The reply waits for that write. While commits are stalled, the command waits instead.
///
/// Thread: owned by the node's loop. No method allocates.
public final class ShownWrites {
    private final UncommittedKeys uncommitted;
    private final IntConsumer visitor = this::visit;

    // The command whose keys are being visited, and the result so far.
    private Args args;
    private boolean namesKey;
    private long last;

    ShownWrites(UncommittedKeys uncommitted, Args spare) {
        this.uncommitted = uncommitted;
        this.args = spare;
    }

    /// {@return the offset of the log after that write, `NO_WRITE`, or `ALL_WRITES` for the end of the log}
    ///
    /// @param arguments they may be too few, or invalid
    public long last(Command command, Args arguments) {
        if (!command.readsOnlyNamedKeys()) {
            return command.showsData() ? ALL_WRITES : NO_WRITE;
        }
        if (uncommitted.isEmpty() || !command.acceptsArity(arguments.count())) {
            return NO_WRITE;
        }
        args = arguments;
        namesKey = false;
        last = NO_WRITE;
        command.forEachKey(arguments, visitor);
        return namesKey ? last : ALL_WRITES;
    }

    private void visit(int key) {
        namesKey = true;
        last = Math.max(last, uncommitted.lastChange(args.hash(key)));
    }
}
