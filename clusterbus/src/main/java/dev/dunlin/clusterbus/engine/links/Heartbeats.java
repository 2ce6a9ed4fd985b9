// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.links;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.engine.state.OwnCluster;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.GossipEntry;
import dev.dunlin.clusterbus.wire.Meet;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import dev.dunlin.clusterbus.wire.ext.ConfigurationExt;
import dev.dunlin.clusterbus.wire.ext.EndpointsExt;
import dev.dunlin.clusterbus.wire.ext.HistoryExt;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import dev.dunlin.clusterbus.wire.ext.HumanNodenameExt;
import dev.dunlin.clusterbus.wire.ext.IdentityExt;
import dev.dunlin.clusterbus.wire.ext.LineageExt;
import dev.dunlin.clusterbus.wire.ext.LocationExt;
import dev.dunlin.clusterbus.wire.ext.PingExtension;
import dev.dunlin.clusterbus.wire.ext.ShardIdExt;
import dev.dunlin.clusterbus.wire.ext.SizeExt;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Composes and sends PING, PONG and MEET (cluster spec, "Heartbeat and gossip packets").
///
/// A complete gossip section has a tenth of the cluster, at least three entries, and all suspected
/// nodes. Primaries ping each other far more often than Redis nodes do, for their leases, so a node
/// that got a complete section within half a node timeout gets only the changes: suspected nodes,
/// and those that have just recovered. Changes spread as fast as in Redis, and takes no more
/// bandwidth.
///
/// In a large cluster the complete section for a Dunlin node has one entry, because every node gets one from every other (ADR 4).
///
/// That would make a new cluster wait for several node timeouts. So a new member gets a long gossip section, and the nodes of a
/// handshake announce each other to all nodes. They repeat that for a few seconds, because a node ignores the gossip of a sender that it
/// does not know yet.
public final class Heartbeats {
    private static final int NEW_MEMBER_ENTRIES_MAX = 32;
    private static final long INTRODUCTION_INTERVAL_MS = 500;
    private static final int ENTRIES_MIN = 3;
    private static final int PICKS_PER_ENTRY = 3;

    private final Core core;
    private final HeaderComposer headers;
    private final Blacklist blacklist;
    private long introducedMs;

    /// The nodes that were news at this revision of the table. Time alone makes no node news.
    private List<Node> news = List.of();

    private long newsRevision = -1;

    public Heartbeats(Core core, HeaderComposer headers, Blacklist blacklist) {
        this.core = core;
        this.headers = headers;
        this.blacklist = blacklist;
    }

    /// Sends a PING, or a MEET if the node has yet to admit us, on our own link to it.
    public void ping(Node node) {
        Link link = node.links.outbound;
        if (link == null || !link.open || core.outbox.muted()) {
            return;
        }
        Gossip gossip = gossip(node, false);
        boolean meet = node.has(NodeFlags.MEET);
        core.outbox.send(
                link,
                meet ? new Meet(headers.header(), gossip) : new Ping(headers.header(), gossip));
        node.pings.sent(core.nowMs);
        if (link.pingsInFlight.size() < Link.PINGS_IN_FLIGHT_MAX) {
            link.pingsInFlight.add(core.nowMs);
        }
    }

    /// Sends a PING on any link, even one that the peer opened; MFSTART is answered like that. The
    /// ping does not count as unanswered.
    public void pingOn(Link link, @Nullable Node node) {
        core.outbox.send(link, new Ping(headers.header(), gossip(node, false)));
    }

    /// Answers a PING or MEET on the link that it came in on.
    ///
    /// @param confirms whether the answer confirms the lease of the node that sent the ping
    public void answer(Link link, Node asker, boolean confirms) {
        core.outbox.send(link, new Pong(headers.header(), gossip(asker, !confirms)));
    }

    /// The same for an asker that is not a member.
    public void answerUnknown(Link link, BusHeader asker, boolean confirms) {
        var entries = new ArrayList<>(gossip(null, false).entries());
        if (!confirms) {
            NodeFlags flags = NodeFlags.of(NodeFlags.PRIMARY | NodeFlags.FAIL);
            entries.add(
                    new GossipEntry(
                            asker.sender(),
                            0,
                            0,
                            asker.ip(),
                            asker.port(),
                            asker.secondaryPort(),
                            asker.busPort(),
                            flags));
        }
        BusHeader header =
                headers.header()
                        .withMessageFlags(
                                core.lost.contains(asker.sender()) ? MessageFlags.LOST : 0);
        core.outbox.send(
                link,
                new Pong(
                        header,
                        new Gossip(
                                entries, summary(asker.messageFlags().has(MessageFlags.KEEPER)))));
    }

    /// Lets the asker see that this is another cluster, before it admits us or uses our gossip.
    private List<PingExtension> summary(boolean understood) {
        ClusterSummaryExt summary = understood ? OwnCluster.summary(core) : null;
        return summary == null ? List.of() : List.of(summary);
    }

    /// Sends a PONG without having been asked, to tell a node our current view. It does not answer.
    public void announce(Node node) {
        if (node.linked()) {
            core.outbox.send(node.links.outbound, new Pong(headers.header(), gossip(node, false)));
        }
    }

    /// Same as [#announce], to every node.
    public void announceToAll() {
        for (Node node : core.table.nodes()) {
            if (!node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
                announce(node);
            }
        }
    }

    /// Announces the nodes that have just finished a handshake with us.
    public void introduceNewMembers() {
        if (core.nowMs - introducedMs < INTRODUCTION_INTERVAL_MS) {
            return;
        }
        for (Node node : core.table.nodes()) {
            if (needsIntroduction(node)) {
                introducedMs = core.nowMs;
                announceToAll();
                return;
            }
        }
    }

    private boolean needsIntroduction(Node node) {
        return node.gossip.metByUs && core.nowMs < node.gossip.newUntilMs;
    }

    /// Pings every other node that has a vote, even if an earlier ping is still unanswered.
    public void pingVoters() {
        for (Node node : core.table.nodes()) {
            if (core.voters.contains(node) && !node.isMyself()) {
                ping(node);
            }
        }
    }

    private Gossip gossip(@Nullable Node receiver, boolean receiverFailed) {
        var chosen = new TreeSet<Node>();
        long sinceFull =
                receiver == null ? Long.MAX_VALUE : core.nowMs - receiver.gossip.fullGossipSentMs;
        if (sinceFull >= core.config.nodeTimeoutMs() / 2) {
            pickRandom(chosen, receiver);
            if (receiver != null) {
                receiver.gossip.fullGossipSentMs = core.nowMs;
            }
        }
        if (receiver != null && core.nowMs < receiver.gossip.newUntilMs) {
            pickMany(chosen, receiver);
        }
        for (Node node : news()) {
            if (node != receiver) {
                chosen.add(node);
            }
        }
        if (receiver != null && !receiver.gossip.missedFailures.isEmpty()) {
            receiver.gossip.missedFailures.removeIf(node -> !core.table.contains(node));
            chosen.addAll(receiver.gossip.missedFailures);
            receiver.gossip.missedFailures.clear();
        }
        var entries = new ArrayList<GossipEntry>(chosen.size() + 1);
        for (Node node : chosen) {
            entries.add(entry(node, node.flags()));
        }
        if (receiver != null && receiverFailed) {
            entries.add(entry(receiver, receiver.flags() | NodeFlags.FAIL));
        }
        return new Gossip(entries, extensions(receiver));
    }

    private List<Node> news() {
        if (newsRevision != core.table.revision()) {
            newsRevision = core.table.revision();
            news = new ArrayList<>(core.table.nodes());
        }
        if (!news.isEmpty()) {
            news.removeIf(node -> !isNews(node));
        }
        return news;
    }

    private boolean isNews(Node node) {
        if (node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE | NodeFlags.FAIL)) {
            return false;
        }
        return node.isSuspected()
                || needsIntroduction(node)
                || (node.failure.recoveredAtMs != 0
                        && core.nowMs - node.failure.recoveredAtMs < core.config.nodeTimeoutMs());
    }

    private void pickMany(SortedSet<Node> chosen, Node receiver) {
        List<Node> nodes = core.table.nodes();
        int first = core.random.nextInt(nodes.size());
        for (int i = 0; i < Math.min(nodes.size(), NEW_MEMBER_ENTRIES_MAX); i++) {
            Node node = nodes.get((first + i) % nodes.size());
            if (node != receiver
                    && node.linked()
                    && !node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
                chosen.add(node);
            }
        }
    }

    private void pickRandom(SortedSet<Node> chosen, @Nullable Node receiver) {
        List<Node> nodes = core.table.nodes();
        int fresh = nodes.size() - 2;
        int wanted =
                core.isLarge() && receiver != null && receiver.header.shortLease
                        ? 1
                        : Math.min(fresh, Math.max(ENTRIES_MIN, nodes.size() / 10));
        for (int pick = 0;
                pick < wanted * PICKS_PER_ENTRY && chosen.size() < Math.min(wanted, fresh);
                pick++) {
            Node node = nodes.get(core.random.nextInt(nodes.size()));
            if (node == receiver || node.has(NodeFlags.MYSELF | NodeFlags.PFAIL)) {
                continue;
            }
            // Unlike Redis, we gossip about a node that has slots but no address. A node that has
            // missed its FAIL message needs our reports, or no replica would ever replace it.
            if (node.has(NodeFlags.HANDSHAKE)
                    || (node.slotCount() == 0
                            && (node.links.outbound == null || node.has(NodeFlags.NOADDR)))) {
                fresh--;
                continue;
            }
            chosen.add(node);
        }
    }

    private static GossipEntry entry(Node node, int flags) {
        NodeAddress address = node.address;
        return new GossipEntry(
                node.id(),
                node.pings.pingSentMs / 1000,
                node.pings.pongReceivedMs / 1000,
                address.ip(),
                address.port(),
                address.secondaryPort(),
                address.busPort(),
                NodeFlags.of(flags));
    }

    /// Servers before 7.0 drop a PING with extensions, so only nodes that have shown that they
    /// understand them get any.
    private List<PingExtension> extensions(@Nullable Node receiver) {
        if (receiver == null || !receiver.has(NodeFlags.EXTENSIONS_SUPPORTED)) {
            return List.of();
        }
        var extensions = new ArrayList<PingExtension>();
        Node myself = core.myself();
        String hostname = myself.address.hostname();
        if (hostname != null) {
            extensions.add(new HostnameExt(hostname));
        }
        if (myself.details.humanNodename != null) {
            extensions.add(new HumanNodenameExt(myself.details.humanNodename));
        }
        extensions.addAll(blacklist.extensions(core.nowMs));
        extensions.add(new ShardIdExt(myself.shardId()));
        // Redis logs a warning for each extension that it does not know.
        if (myself.isReplica() && receiver.header.shortLease && receiver.head() == myself.head()) {
            extensions.add(
                    new HistoryExt(
                            core.position().epoch(), core.status.link() == HostStatus.Link.UP));
        }
        if (receiver.header.isKeeperCapable
                && myself.isPrimary()
                && receiver.shardId().equals(myself.shardId())
                && !core.inSync.lineage().forks().isEmpty()) {
            extensions.add(new LineageExt(core.inSync.lineage()));
        }
        if (receiver.header.isKeeperCapable && !myself.details.location.equals(Location.UNKNOWN)) {
            extensions.add(new LocationExt(myself.details.location));
        }
        if (receiver.header.isKeeperCapable
                && !myself.details.endpoints.equals(ClientEndpoints.NONE)) {
            extensions.add(new EndpointsExt(myself.details.endpoints));
        }
        if (receiver.header.isKeeperCapable && myself.isPrimary() && core.status.keys() >= 0) {
            extensions.add(new SizeExt(core.status.keys()));
        }
        if (receiver.header.isKeeperCapable && myself.details.configuration != null) {
            extensions.add(new ConfigurationExt(myself.details.configuration));
        }
        if (receiver.header.isKeeperCapable) {
            extensions.add(new IdentityExt(core.identity));
        }
        // Its own handshake with us may not have ended yet.
        if (receiver.gossip.metByUs && receiver.details.announcedMs == 0) {
            extensions.addAll(summary(receiver.header.isKeeperCapable));
        }
        return extensions;
    }
}
