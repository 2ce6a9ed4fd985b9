// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.clusterbus.model.NodeFlags;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.MessageFlags;
import java.util.List;

/// Decides whether a primary that has restarted keeps its slots (ADR 32).
///
/// Its files may be older than the memory of a replica. So it neither serves nor feeds replicas
/// until it has compared its data with that of every other node of its shard. If a replica is
/// ahead, the primary declares itself failed, and an ordinary election follows. Once it has heard
/// from all, it nominates the replica with the newest data, which then runs for election even if it
/// has restarted too.
///
/// Legal transitions: `recovering -> primary` when no replica is ahead; `recovering -> replica` by
/// losing its slots.
final class Recovery {
    /// How many node timeouts a silent node is waited for. It may be frozen or cut off, and have
    /// all data in its memory. A node whose process is gone gets one node timeout.
    private static final int SILENT_TIMEOUTS = 10;

    private static final long HEAD_START_MS = 50;
    private static final long REPEAT_MS = 250;

    private final Core core;
    private final HeaderComposer headers;
    private final Heartbeats heartbeats;
    private final WriteLease lease;

    /// Whether this node has declared itself failed, and when it does so next.
    private boolean declared;

    private long declareMs;
    private long loggedMs;

    Recovery(Core core, HeaderComposer headers, Heartbeats heartbeats, WriteLease lease) {
        this.core = core;
        this.headers = headers;
        this.heartbeats = heartbeats;
        this.lease = lease;
        this.loggedMs = core.nowMs;
        core.recovering = core.myself().isVoter() && core.table.size() > 1;
    }

    /// Does what is due. Called at the end of every step of the engine.
    void step() {
        if (!core.recovering || core.outbox.muted()) {
            return;
        }
        if (!core.myself().isVoter()) {
            end();
            return;
        }
        Node newest = null;
        Node awaited = null;
        List<Node> members = core.table.shardPeers();
        for (Node member : members) {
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
        } else if (!members.isEmpty()
                || core.nowMs - core.startedMs >= core.config.writableDelayMs()) {
            // nodes.conf may be older than the first replica, which gets this long to show up.
            resume();
        }
    }

    /// A replica that has not noticed the end of its link may have applied more than it reports. A
    /// former primary that still claims slots will follow us as soon as it hears who has them.
    private boolean hasAnswered(Node member) {
        return member.answeredMs != 0
                && (member.primary == core.myself() || !member.claimsSlots)
                && (member.history == null || !member.history.linkUp());
    }

    private boolean isAhead(Node member) {
        return member.primary == core.myself()
                && member.answeredMs != 0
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
        boolean willStand = isAhead(member) && member.history != null;
        long sinceMs = willStand ? member.answeredMs : core.startedMs;
        return core.nowMs - sinceMs
                > core.config.nodeTimeoutMs() * (member.isGone() ? 1 : SILENT_TIMEOUTS);
    }

    /// Is repeated, because messages get lost, and other servers clear the failure of a node that
    /// answers. The replicas are notified last: a voter that gets the vote request first is still
    /// bound by the lease that it has confirmed.
    private void stepDown(Node newest, boolean nominate) {
        if (core.nowMs < declareMs || (!declared && linkedVoters() < core.table.quorum())) {
            return;
        }
        if (!declared || isLogDue()) {
            logStepDown(newest);
        }
        lease.doubt(WriteLease.NO_EPOCH);
        BusHeader header = headers.header();
        BusHeader nomination = header.withMessageFlags(MessageFlags.FORCE_ACK);
        for (Node node : core.table.nodes()) {
            if (!node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)
                    && (declared || node.primary != core.myself())) {
                core.outbox.send(
                        node.outbound,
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
                .filter(node -> node.isVoter() && (node.isMyself() || node.linked()))
                .count();
    }

    private void logStepDown(Node newest) {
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
        for (Node member : core.table.shardPeers()) {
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
        core.steppingDown = false;
        core.topologyChanged();
        if (core.myself().isPrimary()) {
            core.outbox.host(new Effect.BeginHistory(core.newStamp()));
        }
    }
}
