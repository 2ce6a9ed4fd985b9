// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient.MigrationStatus;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.ShardRef;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Atomic slot migration (CLUSTER MIGRATESLOTS), which source and target carry out by themselves if
/// both support it. Slots migrate in groups, and clients never see a slot half migrated.
///
/// It stops at the first failure. [SlotMigration] then retries, or migrates the rest key by key.
///
/// Thread: that of the workflow.
final class AtomicMigration {
    private static final Logger LOG = LoggerFactory.getLogger(AtomicMigration.class);

    private static final int SLOTS_START = 16;
    private static final int SLOTS_MAX = 1024;

    /// Groups grow while they arrive faster than this, and shrink when they take four times as
    /// long, so that there is progress to see.
    private static final long GOAL_NS = 500_000_000L;

    private static final long POLL_MS_MIN = 2;
    private static final long POLL_MS_MAX = 200;

    /// Five seconds. A handover in a stopped shard must not keep a cancelled workflow from ending.
    private static final int HANDOVER_POLLS_MAX = 25;

    private final StepContext context;
    private final MigrationRateLimit rateLimit;
    private final HostPort source;
    private final NodeId target;
    private final TargetShard shard;
    private final TargetGuard guard;
    private SlotSet arrived = SlotSet.EMPTY;
    private int slotsAtOnce = SLOTS_START;

    /// Whether the source may be migrating slots now.
    private boolean ordered;

    AtomicMigration(
            StepContext context,
            MigrationRateLimit rateLimit,
            HostPort source,
            NodeId target,
            TargetShard shard,
            TargetGuard guard) {
        this.context = context;
        this.rateLimit = rateLimit;
        this.source = source;
        this.target = target;
        this.shard = shard;
        this.guard = guard;
    }

    /// {@return the slots that are known to have arrived}
    SlotSet arrived() {
        return arrived;
    }

    /// Migrates the slots in groups. After a failure it cancels the migration that may still be
    /// running.
    void migrate(SlotSet slots) throws NodeException, Failure.StepCancelled, InterruptedException {
        try {
            awaitEarlier(slots);
            SlotSet left = slots;
            while (!left.isEmpty()) {
                context.stopIfCancelled();
                SlotSet next = first(left, rateLimit.together(slotsAtOnce));
                rateLimit.await(next.count());
                guard.beforeSlots(shard, source, next);
                migrateGroup(next);
                arrived = arrived.union(next);
                left = left.minus(next);
            }
        } catch (NodeException e) {
            if (ordered) {
                endWhatIsRunning();
            }
            throw e;
        }
    }

    private void endWhatIsRunning() {
        try {
            context.client().cancelSlotMigrations(source);
        } catch (NodeException e) {
            // Nothing is running, or it will end by itself.
            LOG.debug("no slot migration was cancelled reason=\"{}\"", e.text());
        }
    }

    static SlotSet first(SlotSet slots, int count) {
        var first = SlotSet.builder();
        int slot = slots.next(0);
        for (int i = 0; i < count && slot >= 0; i++) {
            first.add(slot);
            slot = slots.next(slot + 1);
        }
        return first.build();
    }

    /// Waits for migrations that a control plane started before it died.
    private void awaitEarlier(SlotSet slots)
            throws NodeException, Failure.StepCancelled, InterruptedException {
        while (isMigrating(context, source, slots)) {
            context.meter().stalled("an earlier migration of these slots is still running");
            context.pause(Duration.ofMillis(POLL_MS_MAX));
            if (context.isCancelled()) {
                context.client().cancelSlotMigrations(source);
            }
            context.stopIfCancelled();
        }
    }

    private static boolean isMigrating(StepContext context, HostPort source, SlotSet slots)
            throws NodeException {
        return context.client().slotMigrations(source).stream()
                .anyMatch(each ->
                        each.state() == MigrationStatus.State.RUNNING
                                && each.slots().intersects(slots));
    }

    /// Waits briefly for a migration that was too far along to be cancelled, because its slots still change their owner.
    static void awaitHandover(StepContext context, Step.MigrateSlots step)
            throws NodeException, InterruptedException {
        HostPort source =
                step.source()
                        .leader(context.snapshot().topology())
                        .map(ClusterNode::address)
                        .orElse(null);
        for (int polls = 0;
                source != null
                        && polls < HANDOVER_POLLS_MAX
                        && isMigrating(context, source, step.slots());
                polls++) {
            // The context's own pause ends at once after a cancel.
            context.pacer().pause(Duration.ofMillis(POLL_MS_MAX), new CountDownLatch(1));
        }
    }

    private void migrateGroup(SlotSet slots)
            throws NodeException, Failure.StepCancelled, InterruptedException {
        long keys = context.client().countKeys(source, slots);
        long startNs = context.pacer().nowNs();
        ordered = true;
        context.client().migrateSlots(source, slots, target);
        for (long pollMs = POLL_MS_MIN; ; pollMs = Math.min(POLL_MS_MAX, pollMs * 2)) {
            context.pause(Duration.ofMillis(pollMs));
            Optional<MigrationStatus> status = latest(source, slots);
            if (status.isEmpty()) {
                throw new NodeException(
                        source, Reason.UNREACHABLE, "it has restarted during the migration");
            }
            switch (status.get().state()) {
                case ARRIVED -> {
                    ordered = false;
                    count(slots.count(), keys, context.pacer().nowNs() - startNs);
                    return;
                }
                case FAILED -> {
                    context.stopIfCancelled();
                    LOG.warn(
                            "atomic slot migration failed slots=\"{}\" reason=\"{}\"",
                            slots,
                            status.get().text());
                    ordered = false;
                    throw failure(slots, status.get().text());
                }
                case RUNNING -> {
                    rateLimit.probe().probe();
                    if (context.isCancelled()) {
                        context.client().cancelSlotMigrations(source);
                    }
                }
            }
        }
    }

    private Optional<MigrationStatus> latest(HostPort node, SlotSet slots) throws NodeException {
        return context.client().slotMigrations(node).stream()
                .filter(each -> each.slots().equals(slots))
                .filter(each -> each.target().equals(target))
                .findFirst();
    }

    private NodeException failure(SlotSet slots, String atSource) throws NodeException {
        var failure = NodeException.migrationFailed(shard.primary(), atSource);
        if (failure.reason() != Reason.MIGRATION_INTERRUPTED) {
            return failure;
        }
        // If the target has closed the connection, only it knows why.
        return latest(shard.primary(), slots)
                .map(atTarget -> NodeException.migrationFailed(shard.primary(), atTarget.text()))
                .filter(refusal -> refusal.reason().isRefusalOfTarget())
                .orElse(failure);
    }

    private void count(int slots, long keys, long tookNs) {
        if (keys > 0) {
            guard.keysMoved();
            context.meter().keysMoved((int) Math.min(keys, Integer.MAX_VALUE), tookNs);
        }
        for (int i = 0; i < slots; i++) {
            context.meter()
                    .slotMoved(
                            (int) Math.min(keys / slots, Integer.MAX_VALUE),
                            tookNs / slots,
                            keys > 0 ? tookNs / slots : 0);
        }
        if (tookNs < GOAL_NS) {
            slotsAtOnce = Math.min(SLOTS_MAX, slotsAtOnce * 2);
        } else if (tookNs > 4 * GOAL_NS) {
            slotsAtOnce = Math.max(1, slotsAtOnce / 2);
        }
    }

    /// Waits until neither end of a failed migration has an unfinished one. Until then the migration may still complete.
    ///
    /// @return whether it had to wait
    static boolean awaitFinalOwners(StepContext context, Step.MigrateSlots step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        int[] polls = {0};
        context.await(
                step.text(),
                () -> {
                    polls[0]++;
                    ClusterSnapshot snapshot = context.snapshot();
                    for (ShardRef end : List.of(step.source(), step.target())) {
                        ShardDurability shard = end.durability(snapshot);
                        if (shard == null
                                || (shard.isLossless() && !shard.atPrimary().holdsTerm())) {
                            return "one of the two shards is stopped, so the owner of the slots is not final";
                        }
                        if (shard.atPrimary().migrations() > 0) {
                            return shard.primary().name()
                                    + " has an unfinished migration, so the owner of the slots is not final";
                        }
                    }
                    return null;
                });
        return polls[0] > 1;
    }
}
