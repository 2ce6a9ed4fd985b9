// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.engine.links.Blacklist;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.engine.state.NumericAddress;
import dev.dunlin.clusterbus.engine.state.OwnCluster;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.GossipEntry;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which nodes belong to the cluster, and at which addresses.
///
/// A node joins by a handshake, which only CLUSTER MEET starts, on either side, or through the
/// gossip of a node that is a member already. So two clusters do not merge because an address was
/// reused. Legal transitions: `unknown -> handshake -> member`, `unknown -> member` by gossip,
/// `handshake -> unknown` after a node timeout or a refusal, `member -> unknown` by CLUSTER FORGET, by a
/// forgotten-node extension, or by RESET.
public final class Membership {
    private static final long NEW_MEMBER_MS = 3000;

    private final Core core;
    private final Links links;
    private final Blacklist blacklist;

    public Membership(Core core, Links links, Blacklist blacklist) {
        this.core = core;
        this.links = links;
        this.blacklist = blacklist;
    }

    /// Starts a handshake with the node at `address`, unless one is under way. With `meet` the
    /// other side is asked to admit us.
    ///
    /// {@return the node in handshake, or null when none was started}
    public @Nullable Node startHandshake(NodeAddress address, boolean meet) {
        for (Node node : core.table.nodes()) {
            if (node.inHandshake()
                    && node.address.ip().equals(address.ip())
                    && node.address.port() == address.port()
                    && node.address.busPort() == address.busPort()) {
                return null;
            }
        }
        int flags = NodeFlags.PRIMARY | NodeFlags.HANDSHAKE | (meet ? NodeFlags.MEET : 0);
        return add(core.randomId(), flags, address);
    }

    /// Ends handshakes that have taken too long, and connects to nodes without a link.
    public void tick() {
        for (Node node : List.copyOf(core.table.nodes())) {
            if (node.inHandshake()
                    && core.nowMs - node.createdMs > core.config.handshakeTimeoutMs()) {
                forget(node);
            } else {
                links.connect(node);
            }
        }
    }

    /// The other side of a handshake has told us its id.
    public void completeHandshake(Node node, BusMessage.Heartbeat answer, Link link) {
        BusHeader header = answer.header();
        // CLUSTER MEET names only one port for clients.
        NodeAddress met = node.address;
        node.address =
                new NodeAddress(
                        met.ip(),
                        met.port(),
                        met.busPort(),
                        header.secondaryPort(),
                        met.hostname());
        Node known = core.table.find(header.sender());
        if (known != null) {
            // We knew it by its real id already; only its address can be new.
            NodeAddress address = node.address;
            forget(node);
            if (!known.isMyself()) {
                moved(known, address.withHostname(known.address.hostname()));
            }
            return;
        }
        core.table.rename(node, header.sender());
        node.lookup.lookupPending = false;
        node.gossip.newUntilMs = core.nowMs + NEW_MEMBER_MS;
        node.gossip.metByUs = true;
        node.gossip.clusterAtHandshake = core.identity == null ? answer.gossip().summary() : null;
        node.clear(NodeFlags.HANDSHAKE | NodeFlags.MEET | NodeFlags.PRIMARY);
        node.set(header.isPrimary() ? NodeFlags.PRIMARY : NodeFlags.REPLICA);
        core.outbox.save();
        core.topologyChanged();
        core.info(
                "handshake done node="
                        + node.id()
                        + " address="
                        + node.address
                        + " link="
                        + link.id);
    }

    /// {@return whether the node on `link` uses the id of a member that is healthy and at another
    /// address, as happens when a node is started with a copy of another's nodes.conf}
    ///
    /// Redis keeps switching between the two for ever. A member that has really moved no longer
    /// sends on its old links.
    public boolean isDouble(Node node, Link link, NodeAddress claimed) {
        Link ours = node.links.outbound;
        Link theirs = node.links.inbound;
        if (!link.id.inbound()
                || link == theirs
                || ours == null
                || theirs == null
                || node.address.sameEndpoint(claimed)) {
            return false;
        }
        long silenceMsMax = core.config.nodeTimeoutMs();
        boolean isDouble =
                ours.isAlive(node.address, core.nowMs, silenceMsMax)
                        && theirs.isAlive(node.address, core.nowMs, silenceMsMax);
        if (isDouble && !link.doubleReported) {
            link.doubleReported = true;
            core.warn(
                    "two nodes have the same id, the second is ignored: was a nodes.conf copied?"
                            + " node="
                            + node.id()
                            + " address="
                            + node.address
                            + " second="
                            + claimed);
        }
        return isDouble;
    }

    /// Keeps a node of another cluster out, because one of the two clusters would lose its slots and keys (ADR 70).
    ///
    /// A handshake ends. The other side refuses us by the same rule. A member that was reset and has joined another cluster loses
    /// its address, or its gossip would bring that cluster in.
    ///
    /// @param theirs from the PONG that has arrived on `link`
    /// @return whether the node was refused
    public boolean refusesOtherCluster(Link link, @Nullable ClusterSummaryExt theirs) {
        Node node = link.id.inbound() ? null : link.node;
        ClusterSummaryExt ours = theirs == null ? null : OwnCluster.summary(core);
        if (node == null
                || theirs == null
                || ours == null
                || ours.record().identity().isSameCluster(theirs.record().identity())
                || !ours.slots().intersects(theirs.slots())
                || theirs.members().stream().anyMatch(this::holdsSlotsHere)) {
            return false;
        }
        if (link.trial) {
            links.disconnect(link);
            return true;
        }
        core.warn(
                "node of another cluster refused, because both clusters own the same slots; to move a node, remove it from its cluster and send it CLUSTER RESET HARD address="
                        + node.address
                        + " ourCluster="
                        + ours.record().identity().label()
                        + " itsCluster="
                        + theirs.record().identity().label());
        boolean hasNotJoined =
                core.nowMs < node.gossip.newUntilMs
                        && node.details.announcedMs == 0
                        && node.slotCount() == 0;
        if (node.inHandshake() || hasNotJoined) {
            forget(node);
        } else {
            lostAddress(node);
        }
        return true;
    }

    private boolean holdsSlotsHere(NodeId id) {
        Node node = core.table.find(id);
        return node != null && node.head().slotCount() > 0 && !node.has(NodeFlags.NOADDR);
    }

    /// Another node answers at the address of this one. The name and the ports are kept, for
    /// [Lookups].
    public void lostAddress(Node node) {
        links.dropOutbound(node);
        if (NumericAddress.isName(node.address.ip())) {
            core.info("hostname of a node resolves to another node=" + node.id());
            node.lookup.resolvedIp = null;
            return;
        }
        core.info("node lost its address node=" + node.id());
        node.set(NodeFlags.NOADDR);
        node.lookup.lostAddress = node.address;
        node.address = node.address.withIp("");
        core.outbox.save();
        core.topologyChanged();
    }

    /// The name that `node` announces in place of an address resolves to `ip`.
    void resolved(Node node, String ip) {
        node.lookup.resolvedIp = ip;
        node.links.lastConnectMs = 0;
        links.connect(node);
        followPrimary(node);
    }

    /// `node` has answered on a trial connection.
    void foundAt(Node node, Link trial, NodeAddress address) {
        core.info("node found again node=" + node.id() + " at=" + trial.peerIp);
        moved(node, address);
        links.adopt(node, trial);
        if (NumericAddress.isName(address.ip())) {
            node.lookup.resolvedIp = trial.peerIp;
            followPrimary(node);
        }
    }

    /// If `node` is our primary, replication has to use its new address.
    private void followPrimary(Node node) {
        if (node == core.myself().primary) {
            core.outbox.host(Roles.follow(node, false));
        }
    }

    /// Gossip mentions a node that we do not know; it becomes a member.
    ///
    /// Where all nodes vote, a node without an address does too. The others count it, and need our failure report to replace it.
    void heardOf(GossipEntry entry) {
        boolean usable =
                entry.flags().hasNoAddress()
                        ? core.voters.set() == VoterSet.ALL
                        : !entry.ip().isEmpty() && entry.busPort() != 0;
        if (!usable
                || entry.flags().isHandshake()
                || core.lost.contains(entry.node())
                || blacklist.contains(entry.node(), core.nowMs)) {
            return;
        }
        int kept =
                NodeFlags.PRIMARY
                        | NodeFlags.REPLICA
                        | NodeFlags.PFAIL
                        | NodeFlags.FAIL
                        | NodeFlags.NOADDR
                        | NodeFlags.MIGRATE_TO
                        | NodeFlags.NO_FAILOVER;
        int flags = entry.flags().bits() & kept;
        if ((flags & NodeFlags.REPLICA) != 0) {
            flags &= ~NodeFlags.PRIMARY;
        } else {
            flags |= NodeFlags.PRIMARY;
        }
        Node node = add(entry.node(), flags, addressOf(entry));
        if (node != null) {
            node.gossip.newUntilMs = core.nowMs + NEW_MEMBER_MS;
            node.failure.startTimers(node, core.nowMs);
            core.outbox.save();
            core.info("node learned from gossip node=" + node.id() + " address=" + node.address);
        }
    }

    static NodeAddress addressOf(GossipEntry entry) {
        return new NodeAddress(
                entry.ip(), entry.port(), entry.busPort(), entry.secondaryPort(), null);
    }

    private @Nullable Node add(NodeId id, int flags, NodeAddress address) {
        if (core.table.size() >= ClusterTable.NODES_MAX) {
            core.warn("node table is full node=" + id);
            return null;
        }
        var node = new Node(id, ShardId.random(core.random), flags, address, core.nowMs);
        node.pings.heard(core.nowMs);
        core.table.add(node);
        core.outbox.changed();
        links.connect(node);
        return node;
    }

    /// Applies a new address. {@return whether it was new}
    public boolean moved(Node node, NodeAddress address) {
        if (node.isMyself() || node.address.sameEndpoint(address)) {
            return false;
        }
        core.info(
                "node has a new address node="
                        + node.id()
                        + " from="
                        + node.address
                        + " to="
                        + address);
        if (!node.address.ip().equals(address.ip())) {
            node.lookup.resolvedIp = null;
            node.lookup.lookedUpMs = 0;
        }
        node.address = address;
        node.clear(NodeFlags.NOADDR);
        node.touch();
        links.dropOutbound(node);
        followPrimary(node);
        core.outbox.save();
        core.topologyChanged();
        return true;
    }

    /// Removes a node, with its links and its slots.
    public void forget(Node node) {
        links.drop(node);
        boolean member = !node.inHandshake();
        core.table.remove(node);
        if (member) {
            core.outbox.save();
        }
        core.topologyChanged();
    }

    /// Removes a node on an operator's order, and ignores gossip about it for this long.
    public void forgetForAWhile(Node node, long ttlSeconds) {
        blacklist.add(node.id(), core.nowMs + ttlSeconds * 1000, core.nowMs);
        forget(node);
        // One nodes.conf that still has the node after a power cut would bring it back everywhere.
        core.outbox.saveAndSync();
    }
}
