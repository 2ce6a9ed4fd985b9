// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.ClusterBus;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;

/// The DEBUG subcommands with which tests disturb the cluster bus.
///
/// Thread: called on the node's loop.
final class DebugCluster {
    private DebugCluster() {}

    static ClusterBus bus(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        if (member == null) {
            throw new CommandException(
                    RespError.of(
                            "ERR Debug option only available for cluster mode enabled setup!"));
        }
        return member.bus();
    }

    /// `CLUSTERLINK KILL TO|FROM|ALL id`
    static void killLinks(CommandContext ctx, Args args) {
        ClusterBus bus = bus(ctx);
        NodeId node = NodeId.parse(args.text(4));
        if (node == null || bus.view().node(node) == null) {
            throw new CommandException(
                    RespError.of(
                            "ERR Unknown node " + RespError.quoted(args.copy(4), args.bytes(4))));
        }
        boolean outbound = args.is(3, "to") || args.is(3, "all");
        boolean inbound = args.is(3, "from") || args.is(3, "all");
        if (!outbound && !inbound) {
            throw new CommandException(
                    RespError.of(
                            "ERR Unknown direction "
                                    + RespError.quoted(args.copy(3), args.bytes(3))));
        }
        bus.closeLinks(node, outbound, inbound);
    }
}
