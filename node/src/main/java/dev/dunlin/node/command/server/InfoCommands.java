// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.observe.InfoSection;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;

/// INFO.
///
/// Thread: handlers run on the node's loop and never block.
public final class InfoCommands {
    private InfoCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name     arity  handler              category     flags
        command("info",    -1,   InfoCommands::info,  "dangerous", LOADING, STALE)); }
    // spotless:on

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        List<String> names = new ArrayList<>();
        for (int i = 1; i < args.count(); i++) {
            names.add(args.text(i));
        }
        boolean listsStalls = ctx.access().info().callerMayRun(NodeStall.RIGHT);
        var report = new InfoReport(ctx, ctx.client().seesStandalone(), listsStalls);
        reply.verbatim("txt", report.text(InfoSection.of(names)).getBytes(UTF_8));
    }
}
