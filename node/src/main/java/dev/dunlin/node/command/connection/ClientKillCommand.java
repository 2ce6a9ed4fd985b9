// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.connection;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// CLIENT KILL: closes the connection from an `ip:port`, or all connections that a [ClientFilter] selects.
///
/// Thread: the handler runs on the node's loop and never blocks.
final class ClientKillCommand {
    private ClientKillCommand() {}

    static void kill(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() > 3) {
            List<Client> selected = ClientFilter.parse(ctx, args, false).selected();
            selected.forEach(ctx::disconnect);
            reply.integer(selected.size());
            return;
        }
        String address = args.text(2);
        List<Client> there =
                ctx.services().clients().stream()
                        .filter(client -> client.link().peerAddress().equals(address))
                        .toList();
        if (there.isEmpty()) {
            throw new CommandException(RespError.NO_SUCH_CLIENT);
        }
        there.forEach(ctx::disconnect);
        reply.ok();
    }
}
