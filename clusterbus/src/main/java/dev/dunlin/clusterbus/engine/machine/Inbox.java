// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.machine;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.failover.FailoverElection;
import dev.dunlin.clusterbus.engine.failover.ManualFailover;
import dev.dunlin.clusterbus.engine.failover.Voting;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.liveness.FailureDetection;
import dev.dunlin.clusterbus.engine.liveness.LeaseGrants;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.lossless.RecordExchange;
import dev.dunlin.clusterbus.engine.membership.GossipRules;
import dev.dunlin.clusterbus.engine.membership.Lookups;
import dev.dunlin.clusterbus.engine.membership.Losses;
import dev.dunlin.clusterbus.engine.membership.Membership;
import dev.dunlin.clusterbus.engine.membership.Roles;
import dev.dunlin.clusterbus.engine.slots.Epochs;
import dev.dunlin.clusterbus.engine.slots.SlotOwnership;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.KeeperMessage;
import dev.dunlin.clusterbus.wire.LightPublish;
import dev.dunlin.clusterbus.wire.Meet;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.MfStart;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.Publish;
import dev.dunlin.clusterbus.wire.PublishShard;
import dev.dunlin.clusterbus.wire.Unknown;
import dev.dunlin.clusterbus.wire.Update;
import org.jspecify.annotations.Nullable;

/// Splits a message and passes each part to the rule it concerns, in the same order as Redis.
///
/// One thing happens later than in Redis: the PONG that answers a PING is composed only after
/// everything in the PING was applied, because it says whether the sender may serve. Other nodes
/// cannot see the difference.
final class Inbox {
    private final Core core;
    private final Links links;
    private final Heartbeats heartbeats;
    private final Membership membership;
    private final Losses losses;
    private final Lookups lookups;
    private final Roles roles;
    private final SlotOwnership ownership;
    private final Epochs epochs;
    private final FailureDetection failures;
    private final GossipRules gossip;
    private final LeaseGrants grants;
    private final WriteLease lease;
    private final Voting voting;
    private final FailoverElection election;
    private final ManualFailover manualFailover;
    private final RecordExchange exchange;

    Inbox(
            Core core,
            Links links,
            Heartbeats heartbeats,
            Membership membership,
            Losses losses,
            Lookups lookups,
            Roles roles,
            SlotOwnership ownership,
            Epochs epochs,
            FailureDetection failures,
            GossipRules gossip,
            LeaseGrants grants,
            WriteLease lease,
            Voting voting,
            FailoverElection election,
            ManualFailover manualFailover,
            RecordExchange exchange) {
        this.core = core;
        this.links = links;
        this.heartbeats = heartbeats;
        this.membership = membership;
        this.losses = losses;
        this.lookups = lookups;
        this.roles = roles;
        this.ownership = ownership;
        this.epochs = epochs;
        this.failures = failures;
        this.gossip = gossip;
        this.grants = grants;
        this.lease = lease;
        this.voting = voting;
        this.election = election;
        this.manualFailover = manualFailover;
        this.exchange = exchange;
    }

    void received(LinkId linkId, BusMessage message) {
        Link link = links.find(linkId);
        if (link == null || core.outbox.muted()) {
            return;
        }
        core.outbox.countReceived(message);
        switch (message) {
            case LightPublish light -> light(link, light);
            case BusMessage.Headed headed -> {
                if (!losses.intercepts(link, headed)) {
                    headed(link, headed);
                }
            }
        }
    }

    /// A light message does not name its sender, so it is accepted only on a link that is bound to
    /// a member.
    private void light(Link link, LightPublish message) {
        Node node = link.node;
        if (node == null || node.inHandshake()) {
            links.disconnect(link);
            return;
        }
        node.pings.heard(core.nowMs);
        core.outbox.deliver(new Effect.Deliver(message.sharded(), message.body()));
    }

    private void headed(Link link, BusMessage.Headed message) {
        BusHeader header = message.header();
        if (message instanceof Pong answer
                && !isImpostor(link, header)
                && membership.refusesOtherCluster(link, answer.gossip().summary())) {
            return;
        }
        Node sought = link.trial ? link.node : null;
        if (sought != null
                && !lookups.isFound(
                        link, sought, header, addressOf(link, header, sought.address.hostname()))) {
            return;
        }
        if (message instanceof BusMessage.Heartbeat && isImpostor(link, header)) {
            Node lost = link.node;
            if (lost != null) {
                membership.lostAddress(lost);
            }
            return;
        }
        Node known = core.table.find(header.sender());
        if (known != null
                && !known.isMyself()
                && membership.isDouble(known, link, addressOf(link, header, null))) {
            answerDouble(link, known, message);
            return;
        }
        Node sender = resolve(link, header);
        if (sender != null) {
            headerEffects(sender, header);
            if (message instanceof BusMessage.Heartbeat) {
                link.heardFrom = addressOf(link, header, null);
                link.heardMs = core.nowMs;
            }
        }
        switch (message) {
            case BusMessage.Heartbeat heartbeat -> heartbeat(link, sender, heartbeat);
            case Fail fail -> failed(sender, fail);
            case Publish publish -> deliver(sender, new Effect.Deliver(false, publish.body()));
            case PublishShard publish -> deliver(sender, new Effect.Deliver(true, publish.body()));
            case FailoverAuthRequest _ -> {
                if (sender != null) {
                    voting.requested(sender, header, election.outranks(sender, header));
                    election.requestSeen(sender, header.currentEpoch());
                }
            }
            case FailoverAuthAck _ -> {
                if (sender != null) {
                    election.voteReceived(sender, header.currentEpoch());
                }
            }
            case MfStart _ -> {
                if (sender != null) {
                    manualFailover.requested(sender, link, links);
                }
            }
            case Update update -> {
                if (sender != null) {
                    ownership.updateReceived(update.node(), update.configEpoch(), update.slots());
                }
            }
            case KeeperMessage keeper -> {
                if (sender != null) {
                    exchange.received(link, sender, keeper);
                }
            }
            case Unknown _ -> {}
        }
    }

    /// Answers a node that uses the id of another member. The answer does not confirm its lease, so
    /// it does not serve. Nothing else in its message is used.
    private void answerDouble(Link link, Node member, BusMessage.Headed message) {
        if (message instanceof BusMessage.Heartbeat && !(message instanceof Pong)) {
            heartbeats.answer(link, member, false);
        }
    }

    /// {@return whether our own link to a member leads to another node}
    private static boolean isImpostor(Link link, BusHeader header) {
        Node node = link.node;
        return !link.id.inbound()
                && node != null
                && !node.inHandshake()
                && !node.id().equals(header.sender());
    }

    /// {@return the member that sent this, or null when the sender is not a member}
    private @Nullable Node resolve(Link link, BusHeader header) {
        Node node = core.table.find(header.sender());
        if (node == null || node.isMyself() || node.inHandshake()) {
            return null;
        }
        if (link.id.inbound()) {
            links.bind(link, node);
        } else if (link.node != node) {
            return null;
        }
        return node;
    }

    private void headerEffects(Node sender, BusHeader header) {
        sender.pings.heard(core.nowMs);
        sender.header.received(header, core.nowMs);
        if (header.messageFlags().hasExtData()) {
            sender.set(NodeFlags.EXTENSIONS_SUPPORTED);
        }
        if (header.flags().has(NodeFlags.LIGHT_PUBLISH)) {
            sender.set(NodeFlags.LIGHT_PUBLISH);
        } else {
            sender.clear(NodeFlags.LIGHT_PUBLISH);
        }
        // No configEpoch should exceed currentEpoch, but if one does, the next election
        // must still get a higher one.
        core.table.raiseCurrentEpoch(Math.max(header.currentEpoch(), header.configEpoch()));
        // A replica's header has its primary's epoch, which is not the sender's own.
        if (header.isPrimary() && header.configEpoch() > sender.configEpoch) {
            sender.configEpoch = header.configEpoch();
            sender.touch();
            core.outbox.syncEpochOf(sender);
        }

        recovering(sender, header.messageFlags().has(MessageFlags.RECOVERING));
        if (header.messageFlags().isPaused()) {
            manualFailover.pausedHeader(sender, header.offset());
        }
    }

    private void recovering(Node sender, boolean recovering) {
        if (recovering) {
            manualFailover.primaryRestarted(sender);
        }
        if (sender.header.recovers(recovering, core.nowMs)) {
            core.othersRecover = true;
            core.detailChanged();
        }
    }

    private void failed(@Nullable Node sender, Fail message) {
        Node node = core.table.find(message.failed());
        if (sender == null || node == null || node.inHandshake()) {
            return;
        }
        if (node == sender) {
            // A primary steps down, because it has restarted (see RestartCheck) or is stuck.
            node.grant.release();
            node.failure.declared(core.nowMs);
            node.header.nominates(message.header().messageFlags().isForceAck());
        }
        failures.failReceived(node, sender);
    }

    private void deliver(@Nullable Node sender, Effect.Deliver delivery) {
        if (sender != null) {
            core.outbox.deliver(delivery);
        }
    }

    private void heartbeat(Link link, @Nullable Node sender, BusMessage.Heartbeat message) {
        BusHeader header = message.header();
        boolean asks = !(message instanceof Pong);
        if (asks) {
            discoverOwnIp(link, message instanceof Meet);
            if (sender == null
                    && message instanceof Meet
                    && !header.sender().equals(core.myself().id())) {
                membership.startHandshake(addressOf(link, header, null), false);
            }
        }
        Node target = link.node;
        if (sender == null && !link.id.inbound() && target != null && target.inHandshake()) {
            finishHandshake(target, message, link);
        }
        if (sender != null) {
            apply(link, sender, message);
        }
        if (asks && sender != null) {
            heartbeats.answer(link, sender, grants.grant(sender, header));
        } else if (asks) {
            heartbeats.answerUnknown(link, header, grants.grantsUnknown(header));
        }
    }

    private void finishHandshake(Node target, BusMessage.Heartbeat answer, Link link) {
        membership.completeHandshake(target, answer, link);
        if (core.table.contains(target)) {
            pong(link, target, answer);
        }
    }

    private void apply(Link link, Node sender, BusMessage.Heartbeat message) {
        BusHeader header = message.header();
        sender.clear(NodeFlags.MEET);
        if (header.flags().has(NodeFlags.NO_FAILOVER)) {
            sender.set(NodeFlags.NO_FAILOVER);
        } else {
            sender.clear(NodeFlags.NO_FAILOVER);
        }
        if (message instanceof Ping && link.id.inbound()) {
            membership.moved(sender, addressOf(link, header, sender.address.hostname()));
        }
        sender.header.heartbeat(header);
        boolean wasReplica = sender.isReplica();
        roles.heard(sender, header);
        voting.settle(sender, header);
        if (message instanceof Pong && !link.id.inbound()) {
            pong(link, sender, message);
        }
        if (header.isPrimary()) {
            boolean sameSlots =
                    header.configEpoch() == core.myself().configEpoch
                            && header.slots().intersects(core.myself().slots());
            sender.shareSlots(header.slots());
            ownership.claimed(sender, header.configEpoch(), header.slots(), wasReplica);
            ownership.correct(sender, header);
            epochs.resolveCollision(sender, header.configEpoch(), sameSlots);
        }
        gossip.entries(sender, message.gossip());
        gossip.extensions(sender, message.gossip(), header.messageFlags().hasExtData());
    }

    /// An answer on our own link: the node is alive, and may have confirmed our lease.
    private void pong(Link link, Node sender, BusMessage.Heartbeat answer) {
        sender.pings.answered(core.nowMs);
        failures.pongReceived(sender);
        Long sentMs = link.pingsInFlight.poll();
        if (sentMs != null) {
            boolean holdsUsFailed = answer.gossip().holdsFailed(core.myself().id());
            lease.answered(sender, sentMs, answer.header().currentEpoch(), holdsUsFailed);
        }
    }

    /// {@return the address the peer announces, or else the one it connected from}
    private static NodeAddress addressOf(Link link, BusHeader header, @Nullable String hostname) {
        String ip = header.ip().isEmpty() ? link.peerIp : header.ip();
        return new NodeAddress(
                ip, header.port(), header.busPort(), header.secondaryPort(), hostname);
    }

    /// Without a configured address, this node learns its own from the connections that others make
    /// to it.
    private void discoverOwnIp(Link link, boolean meet) {
        Node myself = core.myself();
        if (!link.id.inbound()
                || link.localIp.isEmpty()
                || !core.config.announced().ip().isEmpty()) {
            return;
        }
        if ((meet || myself.address.ip().isEmpty()) && !myself.address.ip().equals(link.localIp)) {
            myself.address = myself.address.withIp(link.localIp);
            myself.touch();
            core.outbox.save();
        }
    }
}
