// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out one slot migration step. It migrates atomically if source and target support it ([AtomicMigration]), and otherwise key by key
/// ([KeyByKeyMigration]).
///
/// After every error it checks again which nodes are the primaries of the two shards ([MigrationEnds]), and which slots are left.
///
/// Thread: that of the workflow.
public final class SlotMigration {
    private static final Logger LOG = LoggerFactory.getLogger(SlotMigration.class);

    private final StepContext context;
    private final Step.MigrateSlots step;
    private final MigrationRateLimit rateLimit;
    private final TargetGuard guard;
    private final MigrationEnds ends;

    public SlotMigration(StepContext context, Step.MigrateSlots step) {
        this.context = context;
        this.step = step;
        this.rateLimit = new MigrationRateLimit(context);
        this.guard = new TargetGuard(context.client());
        this.ends = new MigrationEnds(context, step, rateLimit);
    }

    /// Counts the slots and keys of this step that have arrived uncounted, as after a crash, an error or a cancel. It changes nothing on the nodes.
    public static void recount(StepContext context, Step.MigrateSlots step)
            throws InterruptedException {
        try {
            if (context.isCancelled()) {
                AtomicMigration.awaitHandover(context, step);
            }
            ClusterNode target = step.target().leader(context.snapshot().topology()).orElse(null);
            if (target == null || target.address() == null) {
                return;
            }
            SlotSet arrived = target.slots().intersect(step.slots());
            // Slots move in ascending order.
            SlotSet uncounted =
                    arrived.minus(AtomicMigration.first(arrived, context.meter().slotsOfStep()));
            long keys =
                    uncounted.isEmpty()
                            ? 0
                            : context.client().countKeys(target.address(), uncounted);
            context.meter().slotsFound(arrived.count());
            context.meter().keysFound(keys);
        } catch (NodeException e) {
            LOG.info("migrated slots not counted again reason=\"{}\"", e.text());
        }
    }

    public void run() throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        try {
            migrate();
        } catch (Failure.StepCancelled e) {
            recount(context, step);
            throw e;
        }
    }

    private void migrate() throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        Sorted slots = sort();
        context.meter().slotsFound(slots.done.count());
        SlotSet pending = slots.pending();
        retrying(
                step.slots().next(0),
                () ->
                        context.meter()
                                .keysExpected(
                                        context.client().countKeys(ends.sourceAddress(), pending)));
        if (ends.isLossless()) {
            migrateLossless(slots);
            requireNoEvictions();
            return;
        }
        slots = migrateAtomically(slots);
        SlotSet left = slots.pending();
        var keyByKey = new KeyByKeyMigration(context, ends, rateLimit, guard);
        for (int slot = left.next(0); slot >= 0; slot = left.next(slot + 1)) {
            context.stopIfCancelled();
            keyByKey.migrateSlot(slot, slots.unsettled.contains(slot));
        }
        requireNoEvictions();
    }

    /// Retries after failures that may pass. Key by key is the last resort, because a slot stays
    /// open if that is interrupted.
    ///
    /// @return what is left to be migrated key by key
    private Sorted migrateAtomically(Sorted first)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new MigrationRetries(context, ends);
        Sorted slots = first;
        boolean again = true;
        int interruptions = 0;
        while (again && !slots.closed.isEmpty() && ends.source().address() != null) {
            var atomic =
                    new AtomicMigration(
                            context,
                            rateLimit,
                            ends.source().address(),
                            ends.target().id(),
                            ends.targetShard(),
                            guard);
            try {
                atomic.migrate(slots.closed);
                again = false;
            } catch (NodeException e) {
                if (!atomic.arrived().isEmpty()) {
                    failures.progressed();
                    interruptions = 0;
                }
                if (e.reason() == Reason.MIGRATION_INTERRUPTED) {
                    interruptions++;
                }
                again =
                        e.reason().isRefusalOfTarget()
                                || e.suspectsKey()
                                || (e.isTransient()
                                        && interruptions < context.retry().interruptionsMax());
                if (again) {
                    failures.failed(e, slots.closed.minus(atomic.arrived()).next(0));
                } else {
                    LOG.info(
                            "atomic slot migration not possible, migrating key by key reason=\"{}\"",
                            e.text());
                }
            }
            SlotSet counted = slots.done.union(atomic.arrived());
            if (atomic.arrived().equals(slots.pending())) {
                return new Sorted(counted, SlotSet.EMPTY, SlotSet.EMPTY, SlotSet.EMPTY);
            }
            // More may have arrived than is known, and either end may have changed.
            slots = sort();
            recount(context, step);
            context.meter().slotsFound(slots.done.count());
        }
        return slots;
    }

    /// Between lossless shards, slots never migrate key by key. A failure counts only once the owners are final.
    private void migrateLossless(Sorted first)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new MigrationRetries(context, ends);
        Sorted slots = first;
        while (!slots.unmoved().isEmpty() && ends.source().address() != null) {
            var atomic =
                    new AtomicMigration(
                            context,
                            rateLimit,
                            ends.source().address(),
                            ends.target().id(),
                            ends.targetShard(),
                            guard);
            try {
                atomic.migrate(slots.unmoved());
                return;
            } catch (NodeException e) {
                boolean waited = AtomicMigration.awaitFinalOwners(context, step);
                SlotSet before = slots.done;
                slots = sort();
                recount(context, step);
                context.meter().slotsFound(slots.done.count());
                if (!slots.done.minus(before).isEmpty()) {
                    failures.progressed();
                } else if (!slots.unmoved().isEmpty()) {
                    // An earlier migration that was unfinished may have caused the refusal.
                    failures.failed(
                            waited && e.reason() == Reason.OTHER ? e.as(Reason.TRY_AGAIN) : e,
                            slots.unmoved().next(0));
                }
            }
        }
    }

    private void requireNoEvictions() throws Failure.StepFailed {
        try {
            guard.atEnd(ends.targetShard());
        } catch (NodeException e) {
            if (e.reason() == Reason.NO_ROOM) {
                throw new Failure.StepFailed(
                        e.reason().name(),
                        e.text(),
                        "the slots of this step belong to " + ends.target().name(),
                        MigrationRetries.remedy(e.reason(), ends.target()));
            }
            LOG.warn("cannot check the target for evictions reason=\"{}\"", e.text());
        }
    }

    /// What the slots of this step need, according to the latest [MigrationEnds#refresh].
    ///
    /// @param closed to be migrated, and open at no node
    /// @param open to be migrated, and open somewhere
    /// @param unsettled see [MigrationEnds.Need#SETTLE]
    private record Sorted(SlotSet done, SlotSet closed, SlotSet open, SlotSet unsettled) {
        SlotSet unmoved() {
            return closed.union(open);
        }

        SlotSet pending() {
            return closed.union(open).union(unsettled);
        }
    }

    private Sorted sort() throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var sorted = new ArrayList<Sorted>();
        retrying(step.slots().next(0), () -> sorted.add(sorted(ends.refresh(step.slots()))));
        return sorted.getFirst();
    }

    private Sorted sorted(Topology topology) throws Failure.StepFailed {
        var done = SlotSet.builder();
        var closed = SlotSet.builder();
        var open = SlotSet.builder();
        var unsettled = SlotSet.builder();
        for (int slot = step.slots().next(0); slot >= 0; slot = step.slots().next(slot + 1)) {
            switch (ends.need(topology, slot)) {
                case NOTHING -> done.add(slot);
                case SETTLE -> unsettled.add(slot);
                case MOVE -> (MigrationEnds.isOpen(topology, slot) ? open : closed).add(slot);
            }
        }
        return new Sorted(done.build(), closed.build(), open.build(), unsettled.build());
    }

    @FunctionalInterface
    private interface Attempt {
        void run() throws NodeException, Failure.StepFailed;
    }

    private void retrying(int slot, Attempt attempt)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new MigrationRetries(context, ends);
        while (true) {
            try {
                attempt.run();
                return;
            } catch (NodeException e) {
                failures.failed(e, slot);
            }
        }
    }
}
