// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.links;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/// The two connections to each node: the one we opened, on which we ask and announce, and the one
/// it opened, on which it does. Each side answers on the link it was asked on.
public final class Links {
    private static final long RECONNECT_MS = 100;
    private static final long RECONNECT_FAILED_MS_MAX = 1000;

    private final Core core;
    private final Heartbeats heartbeats;
    private final HashMap<LinkId, Link> byId = new HashMap<>();
    private long nextSerial = 1;

    public Links(Core core, Heartbeats heartbeats) {
        this.core = core;
        this.heartbeats = heartbeats;
    }

    /// {@return the link, or null when it is gone}
    public @Nullable Link find(LinkId id) {
        return byId.get(id);
    }

    /// Opens our link to a node that has none.
    public void connect(Node node) {
        if (node.links.outbound != null
                || node.has(NodeFlags.MYSELF | NodeFlags.NOADDR)
                || node.address.busPort() == 0
                || core.lost.contains(node.id())
                || core.isLost()) {
            return;
        }
        if (core.nowMs - node.links.lastConnectMs < reconnectIntervalMs(node)) {
            return;
        }
        node.links.lastConnectMs = core.nowMs;
        // A ping that cannot even be sent counts as outstanding,
        // or we would never notice that the node is dead.
        node.pings.unansweredSince(core.nowMs);
        String ip = node.dialIp();
        if (ip != null) {
            node.links.outbound = open(node, ip);
        }
    }

    private Link open(Node node, String ip) {
        var link = new Link(LinkId.outbound(nextSerial++), node, ip, "", core.nowMs);
        byId.put(link.id, link);
        core.outbox.connect(new Effect.Connect(link.id, node.id(), ip, node.address.busPort()));
        return link;
    }

    /// Opens a trial connection to an address where `node` may be, next to the link it has.
    public void tryAt(Node node, String ip) {
        Link link = open(node, ip);
        link.trial = true;
        node.links.trial = link;
    }

    /// The node was found at the other end of `trial`, which replaces our link to it.
    public void adopt(Node node, Link trial) {
        if (node.links.outbound != null) {
            disconnect(node.links.outbound);
        }
        trial.trial = false;
        node.links.trial = null;
        node.links.outbound = trial;
        node.links.refusedConnects = 0;
        node.touch();
        core.detailChanged();
    }

    /// We try to reach a failed node less often, so that many of them cost little.
    private long reconnectIntervalMs(Node node) {
        return node.isFailed()
                ? Math.clamp(
                        core.config.nodeTimeoutMs() / 10, RECONNECT_MS, RECONNECT_FAILED_MS_MAX)
                : RECONNECT_MS;
    }

    public void accepted(LinkId id, String peerIp, String localIp) {
        byId.put(id, new Link(id, null, peerIp, localIp, core.nowMs));
    }

    public void connected(LinkId id) {
        Link link = byId.get(id);
        if (link == null || link.node == null) {
            return;
        }
        link.open = true;
        Node node = link.node;
        if (link.trial) {
            heartbeats.pingOn(link, node);
            return;
        }
        node.links.refusedConnects = 0;
        node.record.reconnected();
        long outstandingMs = node.pings.pingSentMs;
        heartbeats.ping(node);
        if (outstandingMs != 0) {
            node.pings.unansweredSince(outstandingMs);
        }
        core.detailChanged();
        node.touch();
    }

    public void connectFailed(LinkId id, boolean refused) {
        Link link = byId.remove(id);
        if (link == null || link.node == null) {
            return;
        }
        Node node = link.node;
        detach(link);
        if (link.trial) {
            return;
        }
        if (refused) {
            node.links.refusedConnects++;
            node.links.lastRefusedMs = core.nowMs;
        } else {
            node.links.refusedConnects = 0;
        }
    }

    public void closed(LinkId id, boolean byPeer) {
        Link link = byId.remove(id);
        if (link == null || link.node == null) {
            return;
        }
        detach(link);
        if (link.trial) {
            return;
        }
        link.node.links.linksEndedByPeer = byPeer;
        core.detailChanged();
    }

    /// Binds an inbound link to the node that sends on it. A node has only one, so an older one is
    /// closed.
    public void bind(Link link, Node node) {
        if (link.node == node) {
            return;
        }
        detach(link);
        Link older = node.links.inbound;
        if (older != null && older != link) {
            disconnect(older);
        }
        link.node = node;
        node.links.inbound = link;
        node.touch();
    }

    /// Closes our own link; the next tick opens a new one.
    public void dropOutbound(Node node) {
        if (node.links.outbound != null) {
            disconnect(node.links.outbound);
            node.links.lastConnectMs = 0;
        }
    }

    /// Closes all links to the node.
    public void drop(Node node) {
        dropOutbound(node);
        if (node.links.trial != null) {
            disconnect(node.links.trial);
        }
        if (node.links.inbound != null) {
            disconnect(node.links.inbound);
        }
    }

    public void disconnect(Link link) {
        byId.remove(link.id);
        detach(link);
        if (link.node != null && !link.trial) {
            link.node.links.linksEndedByPeer = false;
        }
        core.outbox.disconnect(link.id);
        core.detailChanged();
    }

    private static void detach(Link link) {
        Node node = link.node;
        if (node == null) {
            return;
        }
        if (node.links.outbound == link) {
            node.links.outbound = null;
        }
        if (node.links.inbound == link) {
            node.links.inbound = null;
        }
        if (node.links.trial == link) {
            node.links.trial = null;
        }
        node.touch();
    }
}
