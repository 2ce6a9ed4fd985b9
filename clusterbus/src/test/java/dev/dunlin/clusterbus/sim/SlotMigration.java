// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.ClusterCommand.TakeSlots;
import dev.dunlin.clusterbus.engine.Event;
import java.util.List;

/// CLUSTER MIGRATESLOTS of one slot (ADR 21). It runs in the background, so faults can hit it at any step.
final class SlotMigration {
    private static final long POLL_MICROS = 5_000;
    private static final long REPLICAS_MS_MAX = 1_000;

    /// How long the source waits for the claim of the target.
    private static final long CLAIM_MS = 3_500;

    private enum Phase {
        COPYING,
        HOLDING,
        TAKING,
        /// The two data nodes are done, but not all nodes know the outcome.
        SPREADING,
        OVER
    }

    private final SimCluster cluster;
    private final int slot;
    private final SimNode source;
    private final SimNode target;
    private final int sourceLife;
    private final int targetLife;
    private Phase phase = Phase.COPYING;
    private long sinceMs;
    private long epochMax;
    private long copiedOffset;

    /// If not negative, the target dies after so many effects of taking the slot.
    int targetDiesAfter = -1;

    private SlotMigration(SimCluster cluster, int slot, SimNode source, SimNode target) {
        this.cluster = cluster;
        this.slot = slot;
        this.source = source;
        this.target = target;
        this.sourceLife = source.incarnation;
        this.targetLife = target.incarnation;
    }

    /// {@return whether these two primaries would begin to migrate `slot`}
    static boolean mayBegin(SimCluster cluster, int slot, SimNode source, SimNode target) {
        return source != target
                && cluster.canTalk(source, target)
                && target.host.mayChange()
                && target.view().health().ok()
                && !target.slots().isEmpty()
                && source.id().equals(target.view().owners().owner(slot))
                && cluster.migrations.stream().noneMatch(other -> other.slot == slot)
                && !cluster.invariants.disputed.contains(slot);
    }

    static SlotMigration begin(
            SimCluster cluster, int slot, SimNode source, SimNode target, long copyMs) {
        cluster.trace.say(
                cluster.clock,
                "n" + source.index,
                "--- migrates slot " + slot + " to n" + target.index);
        var migration = new SlotMigration(cluster, slot, source, target);
        for (SimHost host : List.of(source.host, target.host)) {
            host.inUse = host.inUse.with(slot);
            host.data = host.data.withMoving(host.data.moving().with(slot));
        }
        cluster.migrations.add(migration);
        cluster.clock.after(copyMs * 1000, migration::poll);
        return migration;
    }

    private void poll() {
        switch (phase) {
            case COPYING -> hold();
            case HOLDING -> take();
            case TAKING -> awaitClaim();
            case SPREADING -> phase = cluster.agreeOn(slot, source, target) ? Phase.OVER : phase;
            case OVER -> {}
        }
        if (phase == Phase.OVER) {
            cluster.migrations.remove(this);
        } else {
            cluster.clock.after(
                    phase == Phase.SPREADING ? 20 * POLL_MICROS : POLL_MICROS, this::poll);
        }
    }

    private boolean bothWork() {
        return source.incarnation == sourceLife
                && target.incarnation == targetLife
                && source.serves()
                && source.view().isMine(slot)
                && target.host.mayChange()
                && target.host.inUse.contains(slot)
                && cluster.canTalk(source, target);
    }

    private void hold() {
        if (!bothWork()) {
            end(Phase.OVER);
            return;
        }
        source.host.held = source.host.held.with(slot);
        target.host.data = target.host.data.with(slot, source.host.data.of(slot), 100);
        copiedOffset = target.host.data.offset();
        epochMax = target.view().currentEpoch() + TakeSlots.EPOCHS_AHEAD;
        sinceMs = source.nowMs();
        phase = Phase.HOLDING;
    }

    /// {@return whether the replicas of `target` have its log up to `offset`, as far as it can tell}
    static boolean isReplicated(SimCluster cluster, SimNode target, long offset) {
        List<SimNode> fed =
                cluster.nodes().stream().filter(node -> node.host.isFedBy(target)).toList();
        return target.view().myFailedReplica() == null
                && fed.size() >= target.view().myReplicas().size()
                && fed.stream().allMatch(node -> node.offset() >= offset);
    }

    private void take() {
        if (!bothWork() || source.nowMs() - sinceMs > REPLICAS_MS_MAX) {
            end(Phase.OVER);
        } else if (isReplicated(cluster, target, copiedOffset)) {
            phase = Phase.TAKING;
            cluster.data.migrates(slot, target);
            if (targetDiesAfter >= 0) {
                cluster.killMidStep(target, targetDiesAfter);
            }
            target.deliver(
                    new Event.CommandIssued(
                            0,
                            new TakeSlots(SlotSet.of(slot), source.id().value(), epochMax),
                            target.nowMs()));
        }
    }

    private void awaitClaim() {
        if (source.incarnation != sourceLife || !source.view().isMine(slot)) {
            end(Phase.SPREADING);
        } else if (!source.frozen()
                && source.view().lease().confirmedSinceMs() > sinceMs + CLAIM_MS) {
            // The hold ends when the new epoch is in the view.
            if (source.view().me().configEpoch() > epochMax) {
                end(Phase.SPREADING);
            } else if (source.isIdle()) {
                source.deliver(
                        new Event.CommandIssued(
                                0, new ClusterCommand.KeepSlots(epochMax), source.nowMs()));
            }
        }
    }

    private void end(Phase next) {
        phase = next;
        source.host.held = source.host.held.without(slot);
        source.host.inUse = source.host.inUse.without(slot);
        target.host.inUse = target.host.inUse.without(slot);
    }

    /// `node` begins to lead its shard. If it is the source after a restart, or a replica of it that has not heard of the migration,
    /// it may serve a slot that the target has claimed: the limit that ADR 21 names.
    void leads(SimNode node, boolean restarted) {
        NodeId owner = node.engine().view().owners().owner(slot);
        boolean claimed = phase == Phase.TAKING || phase == Phase.SPREADING;
        if (claimed
                && node.id().equals(owner)
                && !java.util.Objects.equals(node.shard(), target.shard())
                && (restarted || !node.host.data.moving().contains(slot))) {
            cluster.invariants.dispute(SlotSet.of(slot), source, target, node);
        }
    }
}
