// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.replication.PeerAddresses;
import dev.dunlin.node.sentinel.SentinelView;
import dev.dunlin.node.sentinel.StandaloneAddresses;
import org.jspecify.annotations.Nullable;

/// The other nodes of the shard, as they are shown to the client whose command runs.
///
/// Thread: the node's loop.
public final class ClientPerspective {
    private ClientPerspective() {}

    /// {@return the shard in Sentinel's terms; null until the node has joined its cluster}
    public static @Nullable SentinelView shard(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        ClientLink link = ctx.client().sender().link();
        String ownIp = link.localAddress().replaceAll(":[0-9]+$|[\\[\\]]", "");
        return member == null
                ? null
                : ctx.services().sentinel().view(member, link.usesTls(), ownIp);
    }

    /// {@return the addresses for INFO and ROLE}
    public static PeerAddresses peers(CommandContext ctx) {
        SentinelView view = ctx.client().seesStandalone() ? shard(ctx) : null;
        return view == null ? PeerAddresses.OF_LINKS : new StandaloneAddresses(view);
    }
}
