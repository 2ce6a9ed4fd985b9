// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.FailoverRequest;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node in its part as a Sentinel: it publishes `+switch-master` to its own subscribers, and asks a replica to take over.
///
/// Thread: owned by the node's loop.
public final class Sentinel {
    private static final Bytes SWITCH_CHANNEL = Bytes.wrap("+switch-master".getBytes(UTF_8));

    private final NodeLoop loop;
    private final Settings settings;
    private final ChannelFactory<Channel> sockets;
    private final PubSub ofApplications;

    // The subscriptions of the Sentinel port. Clients with and without TLS are told different
    // ports.
    private final PubSub plain;
    private final PubSub encrypted;

    private final boolean hasPrimaryPort;

    /// The primary that subscribers know of.
    private @Nullable NodeView announced;

    /// @param ofApplications the subscriptions of the other ports
    /// @param newPubSub creates subscriptions that are separate from those
    public Sentinel(
            NodeLoop loop,
            Settings settings,
            ChannelFactory<Channel> sockets,
            PubSub ofApplications,
            Supplier<PubSub> newPubSub) {
        this.loop = loop;
        this.settings = settings;
        this.sockets = sockets;
        this.ofApplications = ofApplications;
        this.plain = newPubSub.get();
        this.encrypted = newPubSub.get();
        this.hasPrimaryPort = NetworkDirectives.hasPrimaryPort(settings);
    }

    /// {@return the subscriptions of the Sentinel port's clients}
    public PubSub subscriptions(boolean tls) {
        return tls ? encrypted : plain;
    }

    /// {@return the shard as a client sees it}
    ///
    /// @param ownIp see [SentinelView]
    public SentinelView view(ClusterMember member, boolean tls, String ownIp) {
        return new SentinelView(
                member.view(),
                settings.get(NetworkDirectives.SENTINEL_PRIMARY_NAME),
                member.endpointType(),
                tls,
                ownIp,
                settings.get(Directives.CLUSTER_NODE_TIMEOUT),
                settings.get(Directives.CLUSTER_VOTERS).equals("all"));
    }

    /// Notifies subscribers if the primary is another node than before, or has another address.
    public void update(@Nullable ClusterMember member) {
        NodeView primary = hasPrimaryPort && member != null ? member.view().servingPrimary() : null;
        if (member == null
                || primary == null
                || primary.address().ip().isEmpty()
                || !primary.endpoints().primary().isOpen()) {
            return;
        }
        NodeView former = announced;
        announced = primary;
        if (former != null
                && !(former.address().equals(primary.address())
                        && former.endpoints().primary().equals(primary.endpoints().primary()))) {
            publish(plain, view(member, false, ""), former, primary);
            publish(encrypted, view(member, true, ""), former, primary);
            publish(ofApplications, view(member, false, ""), former, primary);
        }
    }

    private static void publish(
            PubSub subscriptions, SentinelView view, NodeView former, NodeView primary) {
        String from = view.host(former) + " " + view.port(former);
        String to = view.host(primary) + " " + view.port(primary);
        if (!from.equals(to)) {
            subscriptions.publish(
                    Kind.CHANNEL,
                    SWITCH_CHANNEL,
                    Bytes.wrap((view.name() + " " + from + " " + to).getBytes(UTF_8)));
        }
    }

    /// Sends CLUSTER FAILOVER to another node.
    ///
    /// @param onAnswer gets null if the replica takes over, or else the reason why it does not
    public void askToTakeOver(NodeView replica, Consumer<@Nullable String> onAnswer) {
        FailoverRequest.send(loop, sockets, replica, PeerCredentials.of(settings), onAnswer);
    }
}
