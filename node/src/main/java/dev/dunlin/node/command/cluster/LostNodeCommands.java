// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.LastView;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.ClusterReplies;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.DiskWait;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.function.Supplier;

/// What CLUSTER does differently on a node that a recovery has declared lost (ADR 68).
///
/// Thread: called on the node's loop.
final class LostNodeCommands {
    private static final RespError NO_TOPOLOGY =
            RespError.of(
                    "CLUSTERDOWN The cluster was recovered without this node. Ask another node");

    private static final RespError IN_TRANSACTION =
            RespError.of(
                    "ERR This node must set its data aside first. Send the command outside a transaction or script");

    private LostNodeCommands() {}

    /// {@return the node's membership} It is refused if its slot map is from before a recovery, so that clients ask another node.
    static ClusterMember withTopology(CommandContext ctx) {
        ClusterMember member = ClusterCommands.member(ctx);
        CommandException.check(!member.isLost(), NO_TOPOLOGY);
        return member;
    }

    /// {@return the lines of CLUSTER INFO with which a lost node tells a control plane what CLUSTER NODES would; none on other nodes}
    static String lastView(CommandContext ctx) {
        ClusterMember member = ClusterCommands.member(ctx);
        return member.isLost()
                ? LastView.lines(ClusterReplies.nodes(member.view(), ctx.client().portsIn(member)))
                : "";
    }

    /// Carries out a command that deletes the node's data. A lost node sets that data aside first, and the client waits for it.
    static void afterSettingAside(
            CommandContext ctx, ReplyWriter reply, Supplier<CommandResult> deletion) {
        if (!ClusterCommands.member(ctx).isLost()
                || !ctx.services().setAside().mustSaveLostData()) {
            write(deletion.get(), reply);
            return;
        }
        CommandException.check(ctx.mayBlock(), IN_TRANSACTION);
        var wait = new DiskWait(ctx.client());
        ctx.services()
                .setAside()
                .saveLostData(problem -> {
                    if (problem != null) {
                        wait.fail("The data of this node cannot be set aside: " + problem);
                    } else if (!wait.isCancelled()) {
                        CommandResult result = attempt(deletion);
                        wait.end(later -> write(result, later));
                    }
                });
        ctx.client().block(wait);
    }

    /// No command is running that would catch the exception.
    private static CommandResult attempt(Supplier<CommandResult> deletion) {
        try {
            return deletion.get();
        } catch (CommandException e) {
            return new CommandResult.Refused(e.error().toString().replaceFirst("^-", "").strip());
        }
    }

    private static void write(CommandResult result, ReplyWriter reply) {
        if (result instanceof CommandResult.Refused(String text, _)) {
            reply.error(RespError.of(text));
        } else {
            reply.ok();
        }
    }
}
