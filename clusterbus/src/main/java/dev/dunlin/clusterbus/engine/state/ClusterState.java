// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterHealth.Reason;

/// Whether the cluster is `ok` or `fail` as this node sees it.
///
/// Legal transitions: `fail -> ok` after the delays below, `ok -> fail` at once. For a replica
/// there are no delays.
/// - A restarted primary stays in fail until `EngineConfig.writableDelayMs` has passed: other nodes
///   may have a newer configuration.
/// - It also stays in fail during its `RestartCheck`.
/// - One that comes back from a minority stays in fail for a node timeout (0.5 to 5 s), for the
///   same reason. A new node without slots does not, because it has never served and may get slots at once.
///   Nor does a new node that gets its slots during the first delay, as in Redis.
///
/// The write lease is separate: it stops a primary long before the state does, and does not show in
/// `CLUSTER INFO`.
public final class ClusterState {
    private static final long REJOIN_DELAY_MS_MIN = 500;
    private static final long REJOIN_DELAY_MS_MAX = 5000;

    private final Core core;
    private ClusterHealth health = ClusterHealth.STARTING;
    private long minorityAtMs = Long.MIN_VALUE / 2;

    /// Whether the last minority was only that of a node which knew no owner of a slot.
    private boolean wasBlank;

    public ClusterState(Core core) {
        this.core = core;
    }

    public boolean ok() {
        return health.ok();
    }

    public ClusterHealth health() {
        return health;
    }

    /// Recomputes the state if something changed, and in every full step while it is `fail` or clients
    /// wait for the lease.
    public void evaluateIfNeeded(boolean leaseAwaited) {
        if (core.stateStale
                || (core.isFullStep() && (!health.ok() || leaseAwaited || core.othersRecover))) {
            core.stateStale = false;
            evaluate(leaseAwaited);
        }
    }

    private void evaluate(boolean leaseAwaited) {
        ClusterHealth counted = count();
        int reachable = 0;
        for (Node node : core.table.nodes()) {
            if (core.voters.contains(node)
                    && !node.has(NodeFlags.PFAIL | NodeFlags.FAIL)
                    && !(leaseAwaited && ignoresUs(node))) {
                reachable++;
            }
        }
        Reason reason = Reason.OK;
        if (core.config.requireFullCoverage()
                && counted.slotsAssigned() - counted.slotsFail() < Slot.COUNT) {
            reason = Reason.NOT_COVERED;
        }
        if (reachable < core.voters.quorum()) {
            reason = Reason.MINORITY;
            minorityAtMs = core.nowMs;
            wasBlank = counted.size() == 0;
        }
        boolean primary = core.myself().isPrimary();
        if (primary && (!health.ok() || core.recovering)) {
            if (core.nowMs - core.startedMs < core.config.writableDelayMs()) {
                reason = Reason.STARTING;
            } else if (core.recovering && reason != Reason.MINORITY) {
                reason = Reason.RECOVERING;
            } else if (reason == Reason.OK && isRejoining()) {
                reason = Reason.REJOINING;
            }
        }
        publish(
                new ClusterHealth(
                        core.isLost() ? Reason.LOST : reason,
                        counted.slotsAssigned(),
                        counted.slotsOk(),
                        counted.slotsPfail(),
                        counted.slotsFail(),
                        counted.size(),
                        core.lost.size()));
    }

    /// A node that can connect to us, but not we to it, is never suspected. Clients must not wait
    /// for its answer for ever.
    private boolean ignoresUs(Node node) {
        return !node.isMyself()
                && node.pings.pingSentMs != 0
                && core.nowMs - node.pings.pingSentMs > 2 * core.config.nodeTimeoutMs();
    }

    private boolean isRejoining() {
        boolean whileStarting = minorityAtMs - core.startedMs < core.config.writableDelayMs();
        boolean joins = wasBlank && (whileStarting || core.myself().slotCount() == 0);
        return !joins && core.nowMs - minorityAtMs < rejoinDelayMs();
    }

    private long rejoinDelayMs() {
        return Math.clamp(core.config.nodeTimeoutMs(), REJOIN_DELAY_MS_MIN, REJOIN_DELAY_MS_MAX);
    }

    private ClusterHealth count() {
        int assigned = 0;
        int pfail = 0;
        int fail = 0;
        int size = 0;
        core.othersRecover = false;
        for (Node node : core.table.nodes()) {
            int slots = node.slotCount();
            if (slots == 0) {
                continue;
            }
            assigned += slots;
            core.othersRecover |= node.header.recoveringSinceMs != 0;
            if (node.isFailed() || cannotServe(node)) {
                fail += slots;
            } else if (node.isSuspected()) {
                pfail += slots;
            }
            if (node.isPrimary()) {
                size++;
            }
        }
        return new ClusterHealth(
                Reason.OK, assigned, assigned - pfail - fail, pfail, fail, size, 0);
    }

    /// {@return whether a primary that has not failed is still unusable for clients}
    private boolean cannotServe(Node node) {
        return node.has(NodeFlags.NOADDR)
                || (node.header.recoveringSinceMs != 0
                        && core.nowMs - node.header.recoveringSinceMs
                                > core.config.nodeTimeoutMs());
    }

    private void publish(ClusterHealth next) {
        if (next.equals(health)) {
            return;
        }
        if (next.ok() != health.ok()) {
            core.info(
                    "cluster state changed state="
                            + (next.ok() ? "ok" : "fail")
                            + " reason="
                            + next.reason());
        }
        health = next;
        core.outbox.changed();
    }
}
