// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

import dev.dunlin.node.resp.ReplyWriter;

/// Gives one client the memory for its replies and queued commands, or makes it wait its turn.
///
/// Thread: called on the node's loop.
public interface ClientRoom extends ReplyWriter.Room {
    /// For a client that never waits.
    ClientRoom UNLIMITED = (_, _, _) -> {};

    /// {@return whether its transaction may take so much more memory} If not, the command must run again when the client is resumed.
    ///
    /// @throws dev.dunlin.node.command.args.CommandException if waiting would not help
    default boolean mayQueue(long moreBytes) {
        return true;
    }

    /// Returns if its transaction may run, which makes copies of so many bytes.
    ///
    /// @param takenBytes the replies to its earlier commands that are not queued yet
    /// @throws ReplyWriter.NoRoom if it has to wait
    /// @throws dev.dunlin.node.command.args.CommandException if waiting would not help
    default void requireForCopies(long takenBytes, long copyBytes) {}

    /// {@return whether it is in the queue for memory}
    default boolean isWaiting() {
        return false;
    }

    /// Sets what tries its blocked command again, after that has lacked room for its reply.
    default void whenFree(Runnable retry) {}

    /// Leaves the queue, because its blocked command has nothing to reply any more.
    default void stopWaiting() {}

    /// Counts the reply to its blocked command, until [ClientLink#endWait] has queued it.
    default void answered(long bytes) {}
}
