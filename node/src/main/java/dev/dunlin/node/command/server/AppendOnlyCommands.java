// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_ASYNC_LOADING;

import dev.dunlin.base.UserData;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// BGREWRITEAOF, and DEBUG LOADAOF: the append-only file.
///
/// Thread: handlers run on the node's loop and never block.
public final class AppendOnlyCommands {
    private static final Logger LOG = LoggerFactory.getLogger(AppendOnlyCommands.class);
    private static final RespError IN_PROGRESS =
            RespError.of("ERR Background append only file rewriting already in progress");
    private static final RespError NOT_LOADED =
            RespError.of("ERR Error trying to load the AOF files, check server logs.");

    private AppendOnlyCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name            arity  handler                      category  flags
        command("bgrewriteaof",    1,   AppendOnlyCommands::rewrite, "",       ADMIN, NOSCRIPT, NO_ASYNC_LOADING)); }
    // spotless:on

    private static void rewrite(CommandContext ctx, Args args, ReplyWriter reply) {
        switch (ctx.services().appendOnly().rewrite(ctx.mayBlock())) {
            case STARTED -> reply.simple("Background append only file rewriting started");
            case SCHEDULED -> reply.simple("Background append only file rewriting scheduled");
            case IN_PROGRESS -> throw new CommandException(IN_PROGRESS);
        }
    }

    /// DEBUG LOADAOF. The client waits; all others get the error that the node is loading.
    static void reload(CommandContext ctx) {
        Client client = ctx.client();
        client.block(ClientWait.UNTIL_ANSWERED);
        ctx.services()
                .appendOnly()
                .reload(problem -> {
                    if (problem == null) {
                        LOG.warn("Append Only File loaded by DEBUG LOADAOF");
                    } else {
                        LOG.error(
                                "append-only file not loaded reason=\"{}\"",
                                UserData.withoutKey(problem));
                    }
                    client.link()
                            .endWait(reply -> {
                                if (problem == null) {
                                    reply.ok();
                                } else {
                                    reply.error(NOT_LOADED);
                                }
                            });
                });
    }
}
