// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.lossless.StopLimit;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `CLUSTER FORGET id`
///
/// A lossless shard may need the node as a member or a keeper. If the node has no slots, all primaries are asked to release it, and the
/// reply waits until they have (ADR 128).
///
/// Thread: runs on the node's loop.
final class ForgetCommand {
    private static final Logger LOG = LoggerFactory.getLogger(ForgetCommand.class);

    private ForgetCommand() {}

    static void forget(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterMember member = ClusterCommands.member(ctx);
        var command = new ClusterCommand.Forget(args.text(2));
        CommandResult result = member.execute(command);
        NodeId id = NodeId.parse(command.node());
        NodeView node = id == null ? null : member.view().node(id);
        if (!asksForRelease(result)
                || node == null
                || node.flags().isMyself()
                || !node.slots().isEmpty()
                || !ctx.mayBlock()) {
            ClusterCommands.reply(result, reply);
            return;
        }
        release(ctx.services(), member, command.node());
        long timeoutMs =
                StopLimit.limitMs(ctx.services().settings().get(Directives.CLUSTER_NODE_TIMEOUT));
        PolledReply.send(
                ctx,
                reply,
                waitedMs -> {
                    CommandResult next = member.execute(command);
                    return asksForRelease(next) && waitedMs < timeoutMs ? null : next;
                });
    }

    private static boolean asksForRelease(CommandResult result) {
        return result instanceof CommandResult.Refused refused && refused.asksForRelease();
    }

    private static void release(NodeServices services, ClusterMember member, String id) {
        member.execute(new ClusterCommand.ReleaseNode(id));
        for (NodeView primary : member.view().nodes().values()) {
            if (!primary.slots().isEmpty() && !primary.flags().isMyself()) {
                services.callPeer(
                        primary,
                        List.of("CLUSTER", "DURABILITY", "RELEASE", id),
                        reason ->
                                LOG.warn(
                                        "a primary was not asked to release a node primary={} reason=\"{}\"",
                                        primary.id(),
                                        reason));
            }
        }
    }
}
