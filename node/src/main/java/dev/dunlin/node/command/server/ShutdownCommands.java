// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.ALLOW_BUSY;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.Shutdown;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// SHUTDOWN: ends the node once its replicas have everything it wrote and its data set is on disk.
///
/// Thread: handlers run on the node's loop and never block; the client that asked waits for the end, or for an abort.
public final class ShutdownCommands {
    private static final RespError NOT_IN_PROGRESS = RespError.of("ERR No shutdown in progress.");

    private static final RespError NO_CLUSTER =
            RespError.of("ERR SHUTDOWN FAILOVER is only supported in cluster mode.");
    private static final RespError NOT_SAFE =
            RespError.of(
                    "ERR Errors trying to SHUTDOWN. This node is a primary with slots; leave out SAFE, or add FORCE.");
    private static final Set<String> OPTIONS =
            Set.of("save", "nosave", "now", "force", "failover", "safe", "abort");

    private ShutdownCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name        arity  handler                     category  flags
        command("shutdown",   -1,   ShutdownCommands::shutdown, "",       ADMIN, NOSCRIPT, LOADING, STALE, NO_MULTI, ALLOW_BUSY, PLAIN_ARGS)); }
    // spotless:on

    private static void shutdown(CommandContext ctx, Args args, ReplyWriter reply) {
        Set<String> words = new HashSet<>();
        for (int i = 1; i < args.count(); i++) {
            String word = args.text(i).toLowerCase(Locale.ROOT);
            if (!OPTIONS.contains(word)) {
                throw new CommandException(RespError.SYNTAX);
            }
            words.add(word);
        }
        boolean abort = words.contains("abort");
        if ((abort && words.size() > 1) || (words.contains("save") && words.contains("nosave"))) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (words.contains("failover") && !ctx.services().clusterEnabled()) {
            throw new CommandException(NO_CLUSTER);
        }
        if (words.contains("safe") && !words.contains("force") && ownsSlots(ctx)) {
            throw new CommandException(NOT_SAFE);
        }
        Shutdown shutdown = ctx.services().shutdown();
        if (abort) {
            if (!shutdown.abort()) {
                throw new CommandException(NOT_IN_PROGRESS);
            }
            reply.ok();
            return;
        }
        RespError busy = ctx.busyScript().error();
        if (busy != null && ctx.busyScript().hasWritten() && !words.contains("nosave")) {
            throw new CommandException(busy);
        }
        Client client = ctx.client();
        client.block(ClientWait.of(ClientWait.Kind.COMMAND, () -> shutdown.forget(client)));
        if (busy != null) {
            shutdown.beginAfterScript(client, Shutdown.Manner.of(words));
        } else {
            shutdown.begin(client, Shutdown.Manner.of(words), ctx.steadyMs());
        }
    }

    private static boolean ownsSlots(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        return member != null && !member.view().me().slots().isEmpty();
    }
}
