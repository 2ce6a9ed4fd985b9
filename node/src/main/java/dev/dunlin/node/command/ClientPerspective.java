// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.replication.PeerAddresses;
import dev.dunlin.node.sentinel.ReplicaPortAddresses;
import dev.dunlin.node.sentinel.SentinelView;
import dev.dunlin.node.sentinel.StandaloneAddresses;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The shard, as it is shown to the client whose command runs.
///
/// Thread: the node's loop.
public final class ClientPerspective {
    private ClientPerspective() {}

    /// {@return the shard in Sentinel's terms; null until the node has joined its cluster}
    public static @Nullable SentinelView shard(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        ClientLink link = ctx.client().sender().link();

        return member == null
                ? null
                : ctx.services().sentinel().view(member, link.usesTls(), ownIp(link));
    }

    private static String ownIp(ClientLink link) {
        return Hosts.of(link.localAddress());
    }

    /// {@return the value of [PortRules#ADDRESSES_FIELD]; empty until the node has joined its cluster}
    public static String clientAddresses(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        if (member == null) {
            return "";
        }
        String ownIp = ownIp(ctx.client().sender().link());
        return ctx.client().portsIn(member).addresses(member.view().me(), ownIp).stream()
                .map(HostPort::toString)
                .collect(Collectors.joining(","));
    }

    /// {@return the addresses for INFO and ROLE}
    public static PeerAddresses peers(CommandContext ctx) {
        SentinelView view = ctx.client().seesStandalone() ? shard(ctx) : null;
        PeerAddresses peers =
                view == null
                        ? PeerAddresses.OF_LINKS
                        : new StandaloneAddresses(view, ctx.client().usesStandalonePort());
        return ctx.client().usesReplicaPort()
                ? new ReplicaPortAddresses(peers, ownPrimaryPort(ctx, view))
                : peers;
    }

    private static PeerAddresses.Address ownPrimaryPort(
            CommandContext ctx, @Nullable SentinelView view) {
        if (view != null) {
            NodeView myself = view.cluster().me();
            return new PeerAddresses.Address(view.host(myself), view.primaryPort(myself));
        }
        ClientLink link = ctx.client().sender().link();
        int plain = ctx.services().settings().get(NetworkDirectives.PRIMARY_PORT);
        int tls = ctx.services().settings().get(NetworkDirectives.TLS_PRIMARY_PORT);
        return new PeerAddresses.Address(
                ownIp(link), plain == 0 || (link.usesTls() && tls != 0) ? tls : plain);
    }

    /// {@return whether the client's port lacks a command} Tools take any server that answers SENTINEL for a Sentinel.
    public static boolean lacks(CommandContext ctx, Command command) {
        return lacksCommands(ctx) && command.name().startsWith("sentinel");
    }

    /// {@return whether [#lacks] is true for any command}
    public static boolean lacksCommands(CommandContext ctx) {
        return ctx.client().seesStandalone()
                && !ctx.services().settings().get(NetworkDirectives.SENTINEL_ON_DATA_PORTS);
    }
}
