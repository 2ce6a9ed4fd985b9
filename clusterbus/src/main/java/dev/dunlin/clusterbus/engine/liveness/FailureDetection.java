// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.wire.Fail;
import java.util.ArrayList;
import java.util.List;

/// Decides which nodes are pinged, suspected (PFAIL), failed (FAIL), and recovered (cluster spec,
/// "Failure detection").
///
/// Legal transitions of a node: `healthy -> PFAIL` by our own evidence, `PFAIL -> FAIL` by a
/// majority of failure reports, `healthy -> FAIL` when another node says that a majority agreed,
/// `PFAIL -> healthy` by a PONG, `FAIL -> healthy` by a PONG under conditions.
///
/// Two kinds of evidence lead to PFAIL:
/// - silence: a ping has no answer for a node timeout, and nothing else came in that time either;
/// - a dead process: for the length of its lease (a third of a node timeout) it sent nothing and we
///   did not confirm its lease; its side ended the links, and none is left; and at least two
///   connects in a row were refused, the last one just now, or another node answers at its address.
///   One refused connect, or a restart that is quicker than the lease, is not enough. This counts
///   only where a fast failover is possible: for a primary whose replica is in sync and can take
///   its slots. Any other process has a whole node timeout to come back.
///
/// Unlike Redis, we do not wait for the next ping to spread a suspicion: the nodes that may agree
/// are notified at once.
public final class FailureDetection {
    private static final int REFUSED_CONNECTS_MIN = 2;
    private static final int RANDOM_PING_SAMPLES = 5;
    private static final long RANDOM_PING_INTERVAL_MS = 1000;
    private static final long REFUSED_RECENTLY_MS = 250;
    private static final long ASK_AGAIN_MS = 100;

    private final Core core;
    private final Links links;
    private final Heartbeats heartbeats;
    private final HeaderComposer headers;
    private final WriteLease lease;
    private long lastRandomPingMs;

    /// The new suspicions, which are not sent to other nodes yet.
    private final List<Node> newlySuspected = new ArrayList<>();

    public FailureDetection(
            Core core,
            Links links,
            Heartbeats heartbeats,
            HeaderComposer headers,
            WriteLease lease) {
        this.core = core;
        this.links = links;
        this.heartbeats = heartbeats;
        this.headers = headers;
        this.lease = lease;
    }

    public void tick() {
        heartbeats.introduceNewMembers();
        pingRandomNode();
        for (Node node : core.table.nodes()) {
            if (node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
                continue;
            }
            if (node.has(NodeFlags.NOADDR) && node.pings.pingSentMs == 0) {
                // A ping that cannot be sent counts as unanswered.
                node.pings.pingSentMs = core.nowMs;
            }
            dropStuckLink(node);
            if (pingIsDue(node)) {
                heartbeats.ping(node);
            }
            suspectIfDue(node);
        }
        sendSuspicions();
    }

    /// We were frozen for `gapMs`, so the silence of that time does not count against other nodes.
    public void forgiveSilence(long gapMs) {
        for (Node node : core.table.nodes()) {
            if (node.pings.pingSentMs != 0) {
                node.pings.pingSentMs = Math.min(core.nowMs, node.pings.pingSentMs + gapMs);
            }
            node.pings.dataReceivedMs = Math.min(core.nowMs, node.pings.dataReceivedMs + gapMs);
            node.links.forgetRefusals();
        }
    }

    /// We have ignored all messages for a while, and perhaps the answers that we still wait for.
    /// New links begin with new pings.
    public void askAgain() {
        for (Node node : core.table.nodes()) {
            if (node.links.outbound != null
                    && (node.pings.pingSentMs != 0
                            || !node.links.outbound.pingsInFlight.isEmpty())) {
                links.dropOutbound(node);
            }
            node.pings.pingSentMs = 0;
        }
    }

    private void pingRandomNode() {
        if (core.nowMs - lastRandomPingMs < RANDOM_PING_INTERVAL_MS) {
            return;
        }
        lastRandomPingMs = core.nowMs;
        List<Node> nodes = core.table.nodes();
        Node oldest = null;
        for (int sample = 0; sample < RANDOM_PING_SAMPLES; sample++) {
            Node node = nodes.get(core.random.nextInt(nodes.size()));
            if (!node.linked()
                    || node.pings.pingSentMs != 0
                    || node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
                continue;
            }
            if (oldest == null || node.pings.pongReceivedMs < oldest.pings.pongReceivedMs) {
                oldest = node;
            }
        }
        if (oldest != null) {
            heartbeats.ping(oldest);
        }
    }

    private void dropStuckLink(Node node) {
        Link link = node.links.outbound;
        long halfMs = core.config.nodeTimeoutMs() / 2;
        if (link != null
                && node.pings.pingSentMs != 0
                && core.nowMs - link.createdMs > core.config.nodeTimeoutMs()
                && core.nowMs - node.pings.pingSentMs > halfMs
                && (core.nowMs - node.pings.dataReceivedMs > halfMs || needsAnswerOf(node))) {
            links.dropOutbound(node);
        }
    }

    /// What a node sends on its own link shows that it is alive, but only an answer on ours
    /// confirms our lease, or ends its failure.
    private boolean needsAnswerOf(Node node) {
        return node.isFailed() || (lease.isAwaited() && core.voters.contains(node));
    }

    private boolean pingIsDue(Node node) {
        if (!node.linked() || node.pings.pingSentMs != 0) {
            return false;
        }
        if (node.primary == core.myself() && lease.awaitsAnswerOf(node)) {
            return true;
        }
        if (deservesHeartbeat(node) || mayTakeOver(node)) {
            return core.nowMs - node.pings.lastPingMs >= heartbeatIntervalMs();
        }
        return core.nowMs - node.pings.pongReceivedMs > core.config.pingIntervalMs();
    }

    /// Clients wait while a primary has no lease, so it asks again soon, however long the node
    /// timeout is.
    private long heartbeatIntervalMs() {
        long usualMs = core.config.heartbeatIntervalMs();
        return core.myself().leadsSlots() && (core.recovering || !lease.held())
                ? Math.min(usualMs, ASK_AGAIN_MS)
                : usualMs;
    }

    /// {@return whether to ping `node` more often than others. A primary pings the voters, for its
    /// lease, and its own replicas too while it has none. A replica pings its primary, and as a voter
    /// all primaries, to notice early when one dies}
    private boolean deservesHeartbeat(Node node) {
        Node myself = core.myself();
        if (myself.isReplica()) {
            return node == myself.primary || (node.leadsSlots() && core.voters.contains(myself));
        }
        return core.voters.contains(node)
                || (node.primary == myself && (core.recovering || !lease.held()));
    }

    /// {@return whether its primary seems to be dead, so that the other nodes need its replication
    /// offset}
    private static boolean mayTakeOver(Node node) {
        return node.primary != null && node.primary.isGone();
    }

    private void suspectIfDue(Node node) {
        if (node.has(NodeFlags.PFAIL | NodeFlags.FAIL)) {
            return;
        }
        if (isSilent(node) || isDeadProcess(node)) {
            node.set(NodeFlags.PFAIL);
            node.failure.downSinceMs = core.nowMs;
            core.info(
                    "node suspected node="
                            + node.id()
                            + " silentMs="
                            + (core.nowMs - node.pings.dataReceivedMs));
            core.topologyChanged();
            newlySuspected.add(node);
            decideFailure(node);
        }
    }

    private boolean isSilent(Node node) {
        long timeoutMs = core.config.nodeTimeoutMs();
        return node.pings.pingSentMs != 0
                && core.nowMs - node.pings.pingSentMs > timeoutMs
                && core.nowMs - node.pings.dataReceivedMs > timeoutMs;
    }

    private boolean isDeadProcess(Node node) {
        long leaseMs = core.config.leaseMsOf(node.header.shortLease);
        boolean refuses =
                node.links.refusedConnects >= REFUSED_CONNECTS_MIN
                        && core.nowMs - node.links.lastRefusedMs <= REFUSED_RECENTLY_MS
                        && node.links.linksEndedByPeer;
        return (refuses || node.has(NodeFlags.NOADDR))
                && !node.linked()
                && node.links.inbound == null
                && core.nowMs - node.pings.dataReceivedMs >= leaseMs
                && core.nowMs - node.grant.lastConfirmedMs >= leaseMs
                && core.config.fastFailover()
                && hasCandidate(node);
    }

    /// {@return whether a replica has told us, since `primary` fell silent, that it has all of its
    /// data except the most recent writes}
    private boolean hasCandidate(Node primary) {
        if (!primary.leadsSlots()) {
            return false;
        }
        for (Node replica : primary.replicas) {
            if (replica.has(NodeFlags.PFAIL | NodeFlags.FAIL | NodeFlags.NO_FAILOVER)) {
                continue;
            }
            boolean current =
                    replica.isMyself()
                            || replica.header.offsetReceivedMs >= primary.pings.dataReceivedMs;
            long offset = replica.isMyself() ? core.position().offset() : replica.header.offset;
            if (current && offset >= primary.header.settledOffset) {
                return true;
            }
        }
        return false;
    }

    /// Notifies the nodes that count failure reports: the voters, and the replicas of suspected
    /// primaries, which are waiting for FAIL.
    ///
    /// In a large cluster only those replicas are notified. The voters get the reports with the next heartbeats.
    private void sendSuspicions() {
        if (newlySuspected.isEmpty()) {
            return;
        }
        if (!core.isLarge()) {
            notifyAllWhoCount();
        } else if (core.voters.contains(core.myself())) {
            for (Node suspect : newlySuspected) {
                suspect.replicas.forEach(heartbeats::announce);
            }
        }
        newlySuspected.clear();
    }

    private void notifyAllWhoCount() {
        for (Node node : core.table.nodes()) {
            if (node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
                continue;
            }
            if (core.voters.contains(node)
                    || (node.primary != null && node.primary.isSuspected())) {
                heartbeats.announce(node);
            }
        }
    }

    /// `reporter` says that `node` is suspected or failed.
    public void report(Node node, Node reporter) {
        if (node.failure.failureReports.put(reporter.id(), core.nowMs) == null) {
            node.touch();
        }
        decideFailure(node);
    }

    /// `reporter` says that `node` is healthy.
    public void withdraw(Node node, Node reporter) {
        if (node.failure.failureReports.remove(reporter.id()) != null) {
            node.touch();
        }
    }

    /// {@return how many other voters suspect the node at present}
    public int reports(Node node) {
        if (!node.failure.failureReports.isEmpty()
                && node.failure
                        .failureReports
                        .values()
                        .removeIf(time -> core.nowMs - time > 2 * core.config.nodeTimeoutMs())) {
            node.touch();
        }
        int count = 0;
        for (NodeId reporter : node.failure.failureReports.keySet()) {
            Node voter = core.table.find(reporter);
            if (voter != null && core.voters.contains(voter)) {
                count++;
            }
        }
        return count;
    }

    /// PFAIL becomes FAIL when a majority of the `Voters` agrees; this node counts if
    /// it is one of them.
    private void decideFailure(Node node) {
        if (!node.isSuspected()
                || node.isFailed()
                || node.failure.failureReports.size() + 1 < core.voters.quorum()) {
            return;
        }
        int opinions = reports(node) + (core.voters.contains(core.myself()) ? 1 : 0);
        if (opinions < core.voters.quorum()) {
            return;
        }
        core.info("node failed node=" + node.id() + " opinions=" + opinions);
        fail(node);
        core.outbox.broadcast(core.table, new Fail(headers.header(), node.id()));
    }

    /// Our data loop is stuck. The other nodes would need a second node timeout to notice our silence, so we tell them. We have given up
    /// our lease already. This is done only where a failover is possible, because a failed primary stays failed for two node timeouts.
    public void declareMyselfFailed() {
        Node myself = core.myself();
        boolean replaceable =
                myself.leadsSlots()
                        && core.voters.count() > core.voters.quorum()
                        && myself.replicas.stream()
                                .anyMatch(replica ->
                                        !replica.has(
                                                NodeFlags.PFAIL
                                                        | NodeFlags.FAIL
                                                        | NodeFlags.NO_FAILOVER));
        if (core.outbox.muted() && replaceable) {
            core.warn("data loop is stuck, asking for a failover");
            core.outbox.stalled(false);
            core.outbox.broadcast(core.table, new Fail(headers.header(), myself.id()));
            core.outbox.stalled(true);
        }
    }

    /// Another node says that a majority agreed.
    public void failReceived(Node node, Node sender) {
        if (node.isMyself() || node.isFailed()) {
            return;
        }
        core.info("node failed node=" + node.id() + " saidBy=" + sender.id());
        fail(node);
    }

    private void fail(Node node) {
        node.clear(NodeFlags.PFAIL);
        node.set(NodeFlags.FAIL);
        node.failure.failedAtMs = core.nowMs;
        if (node.failure.downSinceMs == 0) {
            node.failure.downSinceMs = core.nowMs;
        }
        core.outbox.saveSoon(core.nowMs);
        core.topologyChanged();
    }

    /// A PONG came on our own link: the only thing that clears a suspicion.
    public void pongReceived(Node node) {
        node.links.forgetRefusals();
        if (node.isSuspected()) {
            node.clear(NodeFlags.PFAIL);
            recovered(node);
        } else if (node.isFailed() && mayRecover(node)) {
            node.clear(NodeFlags.FAIL);
            core.info("node is reachable again node=" + node.id());
            recovered(node);
        }
    }

    private void recovered(Node node) {
        node.failure.recoveredAtMs = core.nowMs;
        node.failure.downSinceMs = 0;
        core.outbox.saveSoon(core.nowMs);
        core.topologyChanged();
    }

    /// A failed primary with slots is about to be replaced, so it stays failed. If no replica has
    /// taken over within two node timeouts, none will. One that has declared itself failed stays so
    /// until its recovery ends, or until it stops repeating that. In lossless mode it needs a lease to end its recovery.
    private boolean mayRecover(Node node) {
        if (node.isReplica() || node.slotCount() == 0) {
            return true;
        }
        boolean stepsDown = node.grant.leaseReleased && node.header.recoveringSinceMs != 0;
        long sinceMs = stepsDown ? node.failure.declaredFailedMs : node.failure.failedAtMs;
        return core.nowMs - sinceMs > 2 * core.config.nodeTimeoutMs();
    }
}
