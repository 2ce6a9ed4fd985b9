// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.engine.HostStatus;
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
import dev.dunlin.node.sentinel.SentinelEventRules.Event;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node in its part as a Sentinel: it publishes events to its own subscribers, and asks a replica to take over.
///
/// Thread: owned by the node's loop.
public final class Sentinel {

    private final NodeLoop loop;
    private final Settings settings;
    private final ChannelFactory<Channel> sockets;
    private final PubSub ofApplications;

    // The subscriptions of the Sentinel port. Clients with and without TLS are told different
    // ports.
    private final PubSub plain;
    private final PubSub encrypted;

    private final boolean hasPrimaryPort;

    private SentinelEventRules plainEvents = new SentinelEventRules();
    private SentinelEventRules encryptedEvents = new SentinelEventRules();

    /// Whether this node has been sure of the primary since it started.
    private boolean informed;

    private boolean active = true;

    /// What the last events were derived from.
    private @Nullable SentinelView published;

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
                settings.get(Directives.CLUSTER_VOTERS).equals("all"),
                member.mayServe(),
                member.status().link() == HostStatus.Link.UP);
    }

    /// {@return whether the Sentinel port takes connections} A node that has restarted takes none until it knows the primary, which may
    /// be minutes while it loads its data. Every library asks the next Sentinel if a connection fails, but not all do after an error.
    public boolean answers(@Nullable ClusterMember member) {
        if (!informed) {
            update(member);
        }
        return informed || (member != null && member.view().servingPrimary() == null);
    }

    /// A standby publishes nothing. After its promotion, it announces its primary as a new one.
    public void active(boolean now) {
        if (now != active) {
            active = now;
            published = null;
            plainEvents = new SentinelEventRules();
            encryptedEvents = new SentinelEventRules();
        }
    }

    /// Publishes what has changed since the last call. Subscribers on the other ports get only the change of the primary.
    @SuppressWarnings("ReferenceEquality") // A view is immutable, and each change is a new one.
    public void update(@Nullable ClusterMember member) {
        if (!hasPrimaryPort || member == null) {
            return;
        }
        SentinelView view = view(member, false, "");
        if (published != null
                && published.cluster() == view.cluster()
                && published.hasLease() == view.hasLease()) {
            return;
        }
        published = view;
        informed |= view.primary() != null && !view.mayBeOutdated();
        if (!active) {
            return;
        }
        for (Event event : plainEvents.next(view)) {
            publish(plain, event);
            if (event.channel().equals(SentinelEventRules.SWITCH)) {
                publish(ofApplications, event);
            }
        }
        encryptedEvents.next(view(member, true, "")).forEach(event -> publish(encrypted, event));
    }

    private static void publish(PubSub subscriptions, Event event) {
        subscriptions.publish(
                Kind.CHANNEL,
                Bytes.wrap(event.channel().getBytes(UTF_8)),
                Bytes.wrap(event.text().getBytes(UTF_8)));
    }

    /// Sends CLUSTER FAILOVER to another node.
    ///
    /// @param onAnswer gets null if the replica takes over, or else the reason why it does not
    public void askToTakeOver(NodeView replica, Consumer<@Nullable String> onAnswer) {
        FailoverRequest.send(loop, sockets, replica, PeerCredentials.of(settings), onAnswer);
    }
}
