// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Decides whether the node's state allows a command to run: authentication, cluster slots, memory, role.
///
/// Thread: called on the node's loop, once per command.
public interface Guards {
    /// The answer of [#admit] for a command that is retried later. No client gets it; compare it by identity.
    RespError WAIT = RespError.of("ERR the command must wait");

    /// Same as [#WAIT], if the command waits only for the node to catch up with its own work, such as writing the log.
    RespError THROTTLE = RespError.of("ERR the command must wait for the node");

    /// {@return whether an answer of [#admit] means that the command is retried later}
    static boolean holds(@Nullable RespError answer) {
        return answer == WAIT || answer == THROTTLE;
    }

    /// Until [#releaseState], all checks see the cluster as it is now. The cluster bus has a thread of its own, so its state could
    /// otherwise change between two checks of a command, or between two writes of a script.
    void holdState();

    void releaseState();

    /// {@return null when the command may run, [#WAIT], [#THROTTLE], or why it is refused}
    ///
    /// @param mayWait false for a command that is only queued, or that was admitted before
    @Nullable RespError admit(
            CommandContext ctx, Client client, Command command, Args args, boolean mayWait);

    /// Same as [#admit], for a command that cannot wait.
    default @Nullable RespError refusal(
            CommandContext ctx, Client client, Command command, Args args) {
        return admit(ctx, client, command, args, false);
    }

    /// {@return why a script may not run a command, or null when it may}
    ///
    /// @param hasWritten whether the script has already changed something, so that it should not be stopped in the middle
    @Nullable RespError refusalInScript(
            CommandContext ctx, Client client, Command command, Args args, boolean hasWritten);

    /// {@return how much longer CLIENT PAUSE holds writes}
    default long clientPauseLeftMs(long steadyMs) {
        return 0;
    }

    /// {@return the error that every write gets now because of the disk, the role or the replicas; or null}
    default @Nullable RespError writeRefusal() {
        return null;
    }
}
