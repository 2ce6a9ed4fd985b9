// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.SlotTransfer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// CLUSTER MIGRATESLOTS of one slot in lossless mode: the work of the two data nodes. It runs in the background, and each side goes on
/// by itself once the keys have been sent, so faults can hit it at any step.
final class LosslessMigration {
    private static final long POLL_MICROS = 2_000;
    private static final long TIMEOUT_MS = 2_000;

    /// One of the two primaries. Its part ends with its leadership.
    private static final class Side {
        final SimNode node;
        final CommitTracker tracker;
        final long term;
        final long sinceMs;

        Side(SimNode node) {
            this.node = node;
            this.tracker = node.host.inSync.tracker;
            this.term = Objects.requireNonNull(tracker.leadership()).term();
            this.sinceMs = node.nowMs();
        }

        InSyncView.@Nullable Leadership leadership() {
            InSyncView.Leadership leadership = tracker.leadership();
            return node.running()
                            && node.host.inSync.tracker == tracker
                            && leadership != null
                            && leadership.term() == term
                    ? leadership
                    : null;
        }

        boolean isOver() {
            return leadership() == null || node.nowMs() - sinceMs > TIMEOUT_MS;
        }
    }

    private final SimCluster cluster;
    private final int slot;
    private final SlotSet slots;
    private final Side source;
    private final Side target;

    private LosslessMigration(SimCluster cluster, int slot, SimNode source, SimNode target) {
        this.cluster = cluster;
        this.slot = slot;
        this.slots = SlotSet.of(slot);
        this.source = new Side(source);
        this.target = new Side(target);
    }

    /// Begins a migration if both nodes would. {@return whether they do}
    static boolean begin(SimCluster cluster, int slot, SimNode source, SimNode target) {
        if (source == target
                || !cluster.canTalk(source, target)
                || !isReady(source, slot)
                || !isReady(target, slot)
                || !target.view().inSync().mayDelete(slot)) {
            return false;
        }
        cluster.trace.say(
                cluster.clock,
                "n" + source.index,
                "--- migrates slot " + slot + " to n" + target.index);
        new LosslessMigration(cluster, slot, source, target).offer();
        return true;
    }

    private static boolean isReady(SimNode node, int slot) {
        return node.host.mayChange()
                && node.host.inSync.tracker.leadership() != null
                && node.host.inSync.isLossless()
                && node.cluster().lossless.isPromised(node)
                && !node.host.inUse.contains(slot);
    }

    private void offer() {
        source.node.host.inUse = source.node.host.inUse.with(slot);
        source.node.request(
                new ClusterCommand.OfferSlots(slots, target.node.id().value()),
                result -> {
                    if (result instanceof CommandResult.Ok) {
                        copy();
                    } else {
                        endAtSource();
                    }
                });
    }

    private void copy() {
        InSyncView.Leadership leadership = source.leadership();
        SlotTransfer offered = leadership == null ? null : leadership.transferOf(slots);
        SimHost from = source.node.host;
        SimHost to = target.node.host;
        if (source.isOver()
                || target.isOver()
                || !cluster.canTalk(source.node, target.node)
                || !isReady(target.node, slot)
                || !target.node.view().inSync().mayDelete(slot)) {
            withdraw();
        } else if (offered == null || offered.stage() != SlotTransfer.Stage.OFFERED) {
            cluster.clock.after(POLL_MICROS, this::copy);
        } else {
            from.held = from.held.with(slot);
            to.inUse = to.inUse.with(slot);
            to.data =
                    to.data
                            .withMoving(to.data.moving().with(slot))
                            .with(slot, from.data.of(slot), 100);
            long copiedOffset = to.data.offset();
            source.node.request(new ClusterCommand.GiveSlots(slots), _ -> awaitDecision());
            prepare(offered.id(), copiedOffset);
        }
    }

    private void prepare(long id, long copiedOffset) {
        if (target.isOver()) {
            release(target);
        } else if (target.tracker.committed() >= copiedOffset) {
            target.node.request(
                    new ClusterCommand.PrepareSlots(slots, source.node.id().value(), id),
                    _ -> release(target));
        } else {
            cluster.clock.after(POLL_MICROS, () -> prepare(id, copiedOffset));
        }
    }

    private void awaitDecision() {
        InSyncView.Leadership leadership = source.leadership();
        if (leadership == null || source.isOver() || leadership.transferOf(slots) == null) {
            withdraw();
        } else {
            cluster.clock.after(POLL_MICROS, this::awaitDecision);
        }
    }

    private void withdraw() {
        if (source.leadership() == null) {
            endAtSource();
        } else {
            source.node.request(new ClusterCommand.WithdrawSlots(slots), _ -> endAtSource());
        }
    }

    private void endAtSource() {
        release(source);
    }

    private void release(Side side) {
        SimHost host = side.node.host;
        if (host.inSync.tracker == side.tracker) {
            host.held = host.held.without(slot);
            host.inUse = host.inUse.without(slot);
        }
    }
}
