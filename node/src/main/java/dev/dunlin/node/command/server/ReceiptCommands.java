// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.FLUSHES;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.MOVABLEKEYS;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.STALE;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.OncePrefix;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// RECEIPTS, and the row of ONCE. The engine takes a valid ONCE as a prefix of another command, so only an invalid one gets here.
///
/// Thread: handlers run on the node's loop and never block.
public final class ReceiptCommands {
    private static final RespError USAGE =
            RespError.of(
                    "ERR syntax error, expected ONCE ID id command ... or ONCE SEQ session:number:unix-ms command ...");

    private ReceiptCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name             arity  handler                 category       flags
        command(OncePrefix.NAME,  -4,    ReceiptCommands::once,  "",            NOSCRIPT, NO_MULTI, LOADING, STALE, MOVABLEKEYS),
        container("receipts", -2, "", List.of(
        command("receipts|flush", 2,     ReceiptCommands::flush, "",            WRITE, ADMIN, NOSCRIPT, NO_MULTI, FLUSHES)
                .reaching(Reach.ALL_DATABASES),
        command("receipts|help",  2,     ReceiptCommands::help,  "",            LOADING, STALE)))); }
    // spotless:on

    private static void once(CommandContext ctx, Args args, ReplyWriter reply) {
        throw new CommandException(USAGE);
    }

    private static void flush(CommandContext ctx, Args args, ReplyWriter reply) {
        ctx.runner().receiptLog().flush(SlotSet.ALL, ctx.unixMs());
        reply.ok();
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "RECEIPTS",
                List.of(
                        "FLUSH",
                        "    Forget the ids of ONCE ID in this shard, so that they count as new."));
    }
}
