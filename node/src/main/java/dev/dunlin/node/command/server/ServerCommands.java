// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// TIME, LOLWUT and MONITOR: small commands about the server as a whole.
///
/// Thread: handlers run on the node's loop and never block.
public final class ServerCommands {
    private static final RespError MONITOR_IN_MULTI =
            RespError.of("ERR MONITOR isn't allowed for DENY BLOCKING client");

    private ServerCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name       arity  handler                   category  flags
        command("time",      1,    ServerCommands::time,     "",       LOADING, STALE, FAST),
        command("lolwut",   -1,    ServerCommands::lolwut,   "",       READONLY, FAST),
        command("monitor",   1,    ServerCommands::monitor,  "",       ADMIN, NOSCRIPT, LOADING, STALE)); }
    // spotless:on

    private static void time(CommandContext ctx, Args args, ReplyWriter reply) {
        long micros = ctx.runner().timeMicros();
        reply.array(2);
        reply.bulkLong(micros / 1_000_000);
        reply.bulkLong(micros % 1_000_000);
    }

    /// Prints only the version, without the picture that Redis draws above it.
    private static void lolwut(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() > 2 && args.is(1, "version")) {
            args.intAt(2);
        }
        reply.verbatim(
                "txt",
                ("Redis ver. " + ctx.services().settings().get(Directives.REDIS_VERSION) + "\n")
                        .getBytes(UTF_8));
    }

    private static void monitor(CommandContext ctx, Args args, ReplyWriter reply) {
        if (ctx.inTransaction()) {
            throw new CommandException(MONITOR_IN_MULTI);
        }
        ctx.monitors().add(ctx.client());
        reply.ok();
    }
}
