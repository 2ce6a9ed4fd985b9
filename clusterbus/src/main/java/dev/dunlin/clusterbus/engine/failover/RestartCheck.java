// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.failover;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.lossless.DeafFailover;
import dev.dunlin.clusterbus.engine.lossless.DiskFailover;
import dev.dunlin.clusterbus.engine.lossless.Terms;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.MessageFlags;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether a primary that has restarted keeps its slots (ADR 32).
///
/// Its files may be older than the memory of a replica. So it neither serves nor feeds replicas
/// until it has compared its data with that of every other node of its shard. If a replica is
/// ahead, the primary declares itself failed, and an ordinary election follows. Once it has heard
/// from all, it nominates the replica with the newest data, which then runs for election even if it
/// has restarted too.
///
/// In lossless mode the primary must also win a term, and so must one that has lost its term. It compares its data only with
/// members of the in-sync set, to avoid a full sync. If it is not a member itself, it declares itself failed. So does one whose
/// disk is stuck ([DiskFailover]), or that hears nobody ([DeafFailover]).
///
/// Legal transitions: `recovering -> primary` when no replica is ahead; `recovering -> replica` by
/// losing its slots.
public final class RestartCheck {
    /// How many node timeouts a silent node is waited for. It may be frozen or cut off, and have
    /// all data in its memory. A node whose process is gone gets one node timeout.
    private static final int SILENT_TIMEOUTS = 10;

    private static final long HEAD_START_MS = 50;
    private static final long REPEAT_MS = 250;

    private final Core core;
    private final HeaderComposer headers;
    private final Heartbeats heartbeats;
    private final WriteLease lease;
    private final Terms terms;
    private final DiskFailover diskFailover;
    private final DeafFailover deafFailover;

    /// When this node last was a replica, held a term, or needed none.
    private long settledMs;

    /// Whether this node has declared itself failed, and when it does so next.
    private boolean declared;

    private long declareMs;
    private long loggedMs;

    public RestartCheck(
            Core core,
            HeaderComposer headers,
            Heartbeats heartbeats,
            WriteLease lease,
            Terms terms) {
        this.core = core;
        this.headers = headers;
        this.heartbeats = heartbeats;
        this.lease = lease;
        this.terms = terms;
        this.diskFailover = new DiskFailover(core, terms, lease);
        this.deafFailover = new DeafFailover(core, terms, lease);
        this.settledMs = core.nowMs;
        this.loggedMs = core.nowMs;
        core.recovering =
                hasShardToLead() && (core.table.size() > 1 || core.records.mine() != null);
    }

    /// Does what is due. Called at the end of every step of the engine.
    public void step() {
        if (diskFailover.step() || deafFailover.step()) {
            begin();
        }
        beginIfTermIsLost();
        if (!core.recovering || core.outbox.muted()) {
            return;
        }
        if (!hasShardToLead()) {
            end();
            return;
        }
        if (terms.held() != null) {
            resume();
            return;
        }
        if (hasGivenUpTerm()) {
            core.steppingDown = true;
            stepDown(null, false);
            return;
        }
        if (core.records.isExcluded()) {
            core.steppingDown = !terms.isClaiming();
            if (core.steppingDown) {
                stepDown(null, false);
            }
            return;
        }
        if (core.isFullStep()) {
            compareWithPeers();
        }
    }

    private boolean hasGivenUpTerm() {
        return diskFailover.isUnderWay() || deafFailover.isUnderWay();
    }

    private void compareWithPeers() {
        Node newest = null;
        Node awaited = null;
        List<Node> members = peers();
        for (Node member : members) {
            notePosition(member);
            if (isAhead(member)
                    && !member.has(NodeFlags.PFAIL | NodeFlags.FAIL)
                    && !isGivenUp(member)) {
                newest = newest == null || isBetter(member, newest) ? member : newest;
            } else if ((isAhead(member) || !hasAnswered(member)) && !isGivenUp(member)) {
                awaited = member;
            }
        }
        core.steppingDown = newest != null;
        if (newest != null) {
            stepDown(newest, awaited == null);
        } else if (awaited != null) {
            logWait(awaited);
        } else if (core.records.mine() != null) {
            terms.claim(new Terms.Claim(Terms.Purpose.RESUMPTION, null, List.of(), _ -> {}));
            logWaitForKeepers();
        } else if (!members.isEmpty()
                || core.nowMs - core.startedMs >= core.config.writableDelayMs()) {
            // nodes.conf may be older than the first replica, which gets this long to show up.
            resume();
        }
    }

    /// The host judges by this whether the node that takes over has all its writes (ADR 72).
    private void notePosition(Node member) {
        if (member.primary == core.myself()
                && hasAnswered(member)
                && !member.position().equals(member.restart.position)) {
            member.restart.position = member.position();
            member.touch();
        }
    }

    private boolean hasShardToLead() {
        return core.myself().leadsSlots()
                || (core.myself().isPrimary() && core.records.mine() != null);
    }

    /// A primary that hands its shard over has no term for a moment. Its clients wait for that long, and get no error.
    private void beginIfTermIsLost() {
        if (core.myself().isReplica() || terms.held() != null || !core.records.isLossless()) {
            settledMs = core.nowMs;
        } else if (!core.recovering && core.nowMs - settledMs >= core.config.leaseMs()) {
            begin();
        }
    }

    private void begin() {
        core.recovering = true;
        declared = false;
        core.topologyChanged();
    }

    /// {@return the nodes whose data may be newer than ours and that could take over}
    private List<Node> peers() {
        ShardRecord record = core.records.mine();
        List<Node> peers = core.table.shardPeers();
        if (record != null && record.lossless()) {
            peers.removeIf(peer ->
                    !record.hasMember(peer.id())
                            || (peer.pings.answeredMs != 0 && !peer.header.isInSync));
        }
        return peers;
    }

    /// A replica that has not noticed the end of its link may have applied more than it reports. A
    /// former primary that still claims slots will follow us as soon as it hears who has them.
    private boolean hasAnswered(Node member) {
        return member.pings.answeredMs != 0
                && (member.primary == core.myself() || !member.header.claimsSlots)
                && (member.details.history == null || !member.details.history.linkUp());
    }

    private boolean isAhead(Node member) {
        return member.primary == core.myself()
                && member.pings.answeredMs != 0
                && member.position().isAheadOf(core.position());
    }

    private static boolean isBetter(Node one, Node other) {
        boolean stands = !one.has(NodeFlags.NO_FAILOVER);
        return stands == other.has(NodeFlags.NO_FAILOVER)
                ? stands
                : one.position().isAheadOf(other.position());
    }

    /// A Dunlin replica that is ahead is waited for as long as it answers. Other servers do not
    /// support nominations, and may never run for election.
    private boolean isGivenUp(Node member) {
        boolean willStand =
                isAhead(member) && member.details.history != null && !member.header.hasStuckDisk();
        long sinceMs = willStand ? member.pings.answeredMs : core.startedMs;
        return core.nowMs - sinceMs
                > core.config.nodeTimeoutMs()
                        * (member.isGone() || core.records.isLossless() ? 1 : SILENT_TIMEOUTS);
    }

    /// Is repeated, because messages get lost, and other servers clear the failure of a node that
    /// answers. The replicas are notified last: a voter that gets the vote request first is still
    /// bound by the lease that it has confirmed.
    private void stepDown(@Nullable Node newest, boolean nominate) {
        if (core.nowMs < declareMs || (!declared && linkedVoters() < core.voters.quorum())) {
            return;
        }
        if ((!declared || isLogDue()) && !hasGivenUpTerm()) {
            logStepDown(newest);
        }
        lease.doubt(WriteLease.NO_EPOCH);
        BusHeader header = headers.header();
        BusHeader nomination = header.withMessageFlags(MessageFlags.FORCE_ACK);
        for (Node node : core.table.nodes()) {
            if (!node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)
                    && (declared || node.primary != core.myself())) {
                core.outbox.send(
                        node.links.outbound,
                        new Fail(
                                nominate && node == newest ? nomination : header,
                                core.myself().id()));
            }
        }
        declareMs = core.nowMs + (declared ? REPEAT_MS : HEAD_START_MS);
        declared = true;
    }

    private long linkedVoters() {
        return core.table.nodes().stream()
                .filter(node -> core.voters.contains(node) && (node.isMyself() || node.linked()))
                .count();
    }

    private void logWaitForKeepers() {
        if (isLogDue()) {
            core.warn(
                    "not serving until a majority of the voters and of the shard's keepers answers");
        }
    }

    private void logStepDown(@Nullable Node newest) {
        if (newest == null) {
            ShardRecord record = Objects.requireNonNull(core.records.mine());
            core.warn(
                    "not in the in-sync set, so not serving until a member takes over members="
                            + record.members()
                            + "; if all members are lost, send CLUSTER DURABILITY ACCEPT-LOSS to the node with the newest data");
            return;
        }
        String remedy =
                newest.has(NodeFlags.NO_FAILOVER)
                        ? "; it has cluster-replica-no-failover, so send it CLUSTER FAILOVER FORCE"
                        : "";
        core.warn(
                "restarted with older data than a replica, so not serving until it takes over replica="
                        + newest.id()
                        + " its_data="
                        + newest.position()
                        + " my_data="
                        + core.position()
                        + remedy);
    }

    private void logWait(Node member) {
        if (isLogDue()) {
            core.warn(
                    "restarted and waiting for a node that may have newer data node="
                            + member.id()
                            + "; if it is gone for good, send CLUSTER FORGET "
                            + member.id()
                            + " to this node");
        }
    }

    private boolean isLogDue() {
        if (core.nowMs - loggedMs
                < Math.max(core.config.writableDelayMs(), core.config.nodeTimeoutMs() / 2)) {
            return false;
        }
        loggedMs = core.nowMs;
        return true;
    }

    private void resume() {
        for (Node member : core.records.isLossless() ? List.<Node>of() : peers()) {
            if (isAhead(member) || !hasAnswered(member)) {
                core.warn(
                        "serving again without a node that may have newer data node="
                                + member.id());
            }
        }
        core.info("recovered as a primary data=" + core.position());
        end();
        heartbeats.announceToAll();
    }

    private void end() {
        core.recovering = false;
        declared = false;
        core.steppingDown = false;
        core.topologyChanged();
        // A reset has begun a history already. A second one would report the keys again before they
        // are deleted.
        if (core.myself().isPrimary() && !core.keysAreBeingDeleted) {
            core.outbox.host(new Effect.BeginHistory(core.newStamp()));
        }
    }
}
