// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.engine.liveness.FailureDetection;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.AnnouncedSize;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.GossipEntry;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import dev.dunlin.clusterbus.wire.ext.ConfigurationExt;
import dev.dunlin.clusterbus.wire.ext.EndpointsExt;
import dev.dunlin.clusterbus.wire.ext.ForgottenNodeExt;
import dev.dunlin.clusterbus.wire.ext.HistoryExt;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import dev.dunlin.clusterbus.wire.ext.HumanNodenameExt;
import dev.dunlin.clusterbus.wire.ext.IdentityExt;
import dev.dunlin.clusterbus.wire.ext.InternalSecretExt;
import dev.dunlin.clusterbus.wire.ext.LineageExt;
import dev.dunlin.clusterbus.wire.ext.LocationExt;
import dev.dunlin.clusterbus.wire.ext.PingExtension;
import dev.dunlin.clusterbus.wire.ext.ShardIdExt;
import dev.dunlin.clusterbus.wire.ext.SizeExt;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What we learn from the gossip section and the extensions of a PING, PONG or MEET that a known
/// node sends.
public final class GossipRules {
    /// How far ahead of our clock a gossiped PONG time may be, in milliseconds.
    private static final long CLOCK_SKEW_MS_MAX = 500;

    private static final int DOWN = NodeFlags.PFAIL | NodeFlags.FAIL;

    private final Core core;
    private final FailureDetection failures;
    private final Membership membership;
    private final IdentityRules identity;

    public GossipRules(
            Core core, FailureDetection failures, Membership membership, IdentityRules identity) {
        this.core = core;
        this.failures = failures;
        this.membership = membership;
        this.identity = identity;
    }

    public void entries(Node sender, Gossip gossip) {
        for (GossipEntry entry : gossip.entries()) {
            Node node = core.table.find(entry.node());
            if (node == null) {
                membership.heardOf(entry);
            } else if (!node.isMyself()) {
                known(sender, node, entry);
            }
        }
    }

    private void known(Node sender, Node node, GossipEntry entry) {
        boolean down = entry.flags().has(DOWN);
        if (core.voters.contains(sender)) {
            if (down) {
                failures.report(node, sender);
            } else {
                failures.withdraw(node, sender);
            }
        }
        if (core.isLarge()
                && down
                && !entry.flags().isFailed()
                && node.isFailed()
                && core.nowMs - node.failure.failedAtMs > core.config.heartbeatIntervalMs()) {
            // It has missed the FAIL message, and random gossip would hardly ever bring it enough
            // reports.
            sender.gossip.missedFailures.add(node);
        }
        if (!down && node.pings.pingSentMs == 0 && failures.reports(node) == 0) {
            adoptPongTime(node, entry.pongReceivedSeconds() * 1000);
        }
        NodeAddress address = Membership.addressOf(entry);
        // Redis never restores a lost address from gossip, so two nodes
        // that have swapped addresses do not find each other again.
        if (node.has(DOWN | NodeFlags.NOADDR)
                && !down
                && !entry.flags().hasNoAddress()
                && !address.ip().isEmpty()
                && !node.address.sameEndpoint(address)) {
            membership.moved(node, address.withHostname(node.address.hostname()));
        }
    }

    /// Another node got a PONG more recently than we did, which saves us a ping.
    private void adoptPongTime(Node node, long pongMs) {
        if (pongMs <= core.nowMs + CLOCK_SKEW_MS_MAX) {
            node.pings.answeredOthers(pongMs);
        }
    }

    /// Applies the names in the extensions. A name that is no longer announced is removed; the
    /// shard id is kept, because older servers never announce one.
    ///
    /// A server that supports extensions but sends none does not know yet that we understand them.
    /// If we took that to mean that it has no names, every node would forget the names of all
    /// others whenever it restarts.
    public void extensions(Node sender, Gossip gossip, boolean couldAnnounce) {
        boolean replicated = sender.details.replicates();
        sender.details.history = null;
        sender.details.log = null;
        // A Dunlin node announces nothing about itself until it has heard from us.
        boolean announces = gossip.extensions().size() > (gossip.summary() == null ? 0 : 1);
        if (!sender.header.isKeeperCapable || announces) {
            sender.details.announcedMs = core.nowMs;
        }
        if (couldAnnounce && !announces) {
            return;
        }
        ConfigurationStamp configuration = null;
        String hostname = null;
        String nodename = null;
        InternalSecret secret = null;
        Lineage lineage = Lineage.NONE;
        ClientEndpoints endpoints = ClientEndpoints.NONE;
        sender.details.location = Location.UNKNOWN;
        sender.details.announcesIdentity = false;
        for (PingExtension extension : gossip.extensions()) {
            switch (extension) {
                case HostnameExt(String name) -> hostname = name;
                case HumanNodenameExt(String name) -> nodename = name;
                case ShardIdExt(ShardId shardId) -> adoptShardId(sender, shardId);
                case InternalSecretExt(InternalSecret announced) -> secret = announced;
                case SizeExt(long keys) ->
                        sender.details.size = new AnnouncedSize(keys, core.nowMs);
                case LineageExt(Lineage announced) -> lineage = announced;
                case HistoryExt history -> sender.details.history = history;
                case LocationExt(Location location) -> sender.details.location = location;
                case EndpointsExt(ClientEndpoints announced) -> endpoints = announced;
                case ConfigurationExt(ConfigurationStamp stamp) -> configuration = stamp;
                case IdentityExt(IdentityRecord record) -> identity.heard(sender, record);
                case ForgottenNodeExt forgotten -> forgotten(sender, forgotten);
                case ClusterSummaryExt _ -> {}
            }
        }
        sender.details.log = new CommittedLog(lineage, sender.header.committedOffset());
        names(sender, hostname, nodename);
        if (!Objects.equals(sender.details.internalSecret, secret)
                || !sender.details.endpoints.equals(endpoints)
                || sender.details.replicates() != replicated
                || !Objects.equals(sender.details.configuration, configuration)) {
            sender.details.configuration = configuration;
            sender.details.internalSecret = secret;
            sender.details.endpoints = endpoints;
            sender.touch();
            core.outbox.changed();
        }
    }

    private void names(Node sender, @Nullable String hostname, @Nullable String nodename) {
        boolean valid = hostname == null || NodeAddress.validHostname(hostname);
        if (valid && !Objects.equals(sender.address.hostname(), hostname)) {
            sender.address = sender.address.withHostname(hostname);
            sender.touch();
            core.outbox.save();
        }
        if (!Objects.equals(sender.details.humanNodename, nodename)) {
            sender.details.humanNodename = nodename;
            sender.touch();
            core.outbox.save();
        }
    }

    private void adoptShardId(Node sender, ShardId shardId) {
        Node myself = core.myself();
        if (!sender.shardId().equals(shardId)) {
            sender.shardId(shardId);
            sender.touch();
            core.outbox.save();
        }
        if (sender == myself.primary
                && !myself.shardId().equals(shardId)
                && !core.records.bindsUs()) {
            myself.shardId(shardId);
            myself.touch();
            core.outbox.save();
        }
    }

    /// The sender was told to forget a node, so we forget it too. An entry about the sender itself
    /// is ignored: it makes no sense, and would remove the node whose message is being processed.
    private void forgotten(Node sender, ForgottenNodeExt forgotten) {
        Node node = core.table.find(forgotten.node());
        if (node == null
                || node == sender
                || node.isMyself()
                || node == core.myself().primary
                || core.records.needing(node.id()) != null
                || forgotten.ttlSeconds() <= 0) {
            return;
        }
        long ttlSeconds = Math.min(forgotten.ttlSeconds(), core.config.blacklistTtlSeconds());
        core.info("node forgotten node=" + node.id() + " saidBy=" + sender.id());
        membership.forgetForAWhile(node, ttlSeconds);
    }
}
