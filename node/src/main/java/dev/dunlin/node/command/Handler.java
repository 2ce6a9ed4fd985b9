// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;

/// Runs one command and writes its reply.
///
/// The number of arguments was checked before. When a handler throws `CommandException`, the client gets that error
/// and nothing else that the handler has written.
///
/// Thread: called on the node's loop; must not block.
@FunctionalInterface
public interface Handler extends Command.Action {
    void run(CommandContext ctx, Args args, ReplyWriter reply);
}
