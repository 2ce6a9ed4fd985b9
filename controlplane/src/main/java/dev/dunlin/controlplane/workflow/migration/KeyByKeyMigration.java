// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeClient.SlotState;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Migrates slots key by key, one slot at a time, in the order that redis-cli uses:
///
/// ```
/// target   SETSLOT s IMPORTING source      (first the target: from here on it takes ASKING)
/// source   SETSLOT s MIGRATING target      (keys it no longer has are answered with ASK)
/// source   GETKEYSINSLOT, MIGRATE ...      until none is left, in each numbered database
/// target   SETSLOT s NODE target           (first the target, so that the slot always has an owner)
/// source   SETSLOT s NODE target
/// others   SETSLOT s NODE target           (they would learn it from gossip as well)
/// ```
///
/// After every error it checks again which nodes are the primaries of the two shards and which node
/// owns the slot, so it survives a failover at either end. Between slots nothing is open; a slot
/// that is being migrated serves clients all the time through ASK.
///
/// Thread: that of the workflow.
final class KeyByKeyMigration {
    private static final Logger LOG = LoggerFactory.getLogger(KeyByKeyMigration.class);

    /// This long because of single huge values: waiting for one is better than sending it again.
    private static final Duration MIGRATE_TIMEOUT = Duration.ofSeconds(60);

    /// A smaller key fits into a request of any usual target.
    private static final long LARGE_KEY_BYTES = 4 << 20;

    private final StepContext context;
    private final MigrationEnds ends;
    private final MigrationRateLimit rateLimit;
    private final TargetGuard guard;
    private final BatchSize batch = new BatchSize();

    /// Whether the source had enough data for a large key when [MigrationEnds#sourceRun] was read.
    private boolean mayHaveLargeKeys;

    KeyByKeyMigration(
            StepContext context,
            MigrationEnds ends,
            MigrationRateLimit rateLimit,
            TargetGuard guard) {
        this.context = context;
        this.ends = ends;
        this.rateLimit = rateLimit;
        this.guard = guard;
    }

    /// @param unsettled whether the target owns the slot already, but some node still has it open
    void migrateSlot(int slot, boolean unsettled)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new MigrationRetries(context, ends);
        long startNs = context.pacer().nowNs();
        var moved = new Moved();
        boolean refreshFirst = unsettled;
        boolean opened = false;
        rateLimit.await(1);
        while (true) {
            try {
                if (refreshFirst) {
                    Topology topology = ends.refresh(SlotSet.of(slot));
                    switch (ends.need(topology, slot)) {
                        case NOTHING -> {
                            finished(moved, startNs);
                            return;
                        }
                        case SETTLE -> {
                            settle(slot, moved, failures);
                            closeWhereverOpen(slot, topology);
                            finished(moved, startNs);
                            return;
                        }
                        case MOVE -> {}
                    }
                }
                guard.beforeSlots(ends.targetShard(), ends.sourceAddress(), SlotSet.of(slot));
                if (!opened) {
                    if (ends.sourceRun().isEmpty()) {
                        Map<String, String> info = context.client().info(ends.sourceAddress());
                        ends.sourceRun(info.getOrDefault("run_id", ""));
                        mayHaveLargeKeys = NodeMemory.of(info).dataBytes() >= LARGE_KEY_BYTES;
                    }
                    ends.sourceIsNewer(!isOpen(slot));
                    opened = true;
                }
                openWithLargestKey(slot, moved, failures);
                migrateKeys(slot, moved, failures);
                settle(slot, moved, failures);
                finished(moved, startNs);
                return;
            } catch (NodeException e) {
                failures.failed(e, slot);
                refreshFirst = true;
            }
        }
    }

    /// Keys of one slot that arrived, and how long they took.
    private static final class Moved {
        private int keys;
        private long tookNs;
    }

    private void finished(Moved moved, long startNs) {
        context.meter().slotMoved(moved.keys, context.pacer().nowNs() - startNs, moved.tookNs);
    }

    private boolean isOpen(int slot) {
        return MigrationEnds.hasMark(ends.source(), slot)
                || MigrationEnds.hasMark(ends.target(), slot);
    }

    /// Opens the slot, and migrates its largest key first. If the target refuses that key, the slot can still be closed again.
    private void openWithLargestKey(int slot, Moved moved, MigrationRetries failures)
            throws NodeException, Failure.StepFailed {
        Optional<NodeClient.SizedKey> largest =
                mayHaveLargeKeys ? largeKey(slot) : Optional.empty();
        open(slot);
        if (largest.isPresent()) {
            try {
                migrateBatch(
                        slot,
                        largest.get().database(),
                        List.of(largest.get().name()),
                        moved,
                        failures);
            } catch (NodeException e) {
                throw e.naming(largest.get().name());
            }
        }
    }

    private Optional<NodeClient.SizedKey> largeKey(int slot) throws NodeException {
        try {
            return context.client()
                    .largestKey(ends.sourceAddress(), slot)
                    .filter(key -> key.bytes() >= LARGE_KEY_BYTES);
        } catch (NodeException e) {
            if (e.reason() == Reason.UNREACHABLE) {
                throw e;
            }
            // MEMORY USAGE is not allowed, or was redirected.
            LOG.debug("cannot find the largest key slot={} reason={}", slot, e.text());
            return Optional.empty();
        }
    }

    private void open(int slot) throws NodeException {
        context.client()
                .setSlot(ends.targetAddress(), slot, new SlotState.Importing(ends.source().id()));
        context.client()
                .setSlot(ends.sourceAddress(), slot, new SlotState.Migrating(ends.target().id()));
    }

    private void migrateKeys(int slot, Moved moved, MigrationRetries failures)
            throws NodeException, Failure.StepFailed {
        // The slot is open, so no client can create a key in yet another database.
        for (int database : context.client().databases(ends.sourceAddress())) {
            migrateKeys(slot, database, moved, failures);
        }
    }

    private void migrateKeys(int slot, int database, Moved moved, MigrationRetries failures)
            throws NodeException, Failure.StepFailed {
        while (true) {
            int keysMax = batch.keys();
            long askedNs = context.pacer().nowNs();
            var keys = context.client().keysInSlot(ends.sourceAddress(), database, slot, keysMax);
            if (keys.isEmpty()) {
                return;
            }
            long questionNs = context.pacer().nowNs() - askedNs;
            if (moved.keys > 0) {
                guard.betweenBatches(ends.targetShard());
            }
            long tookNs = migrateBatch(slot, database, keys, moved, failures);
            batch.moved(keys.size(), tookNs, questionNs);
            if (keys.size() < keysMax) {
                // If a key has been added since, the source will refuse to give the slot away.
                return;
            }
        }
    }

    /// {@return how long it took, in nanoseconds}
    private long migrateBatch(
            int slot, int database, List<byte[]> keys, Moved moved, MigrationRetries failures)
            throws NodeException, Failure.StepFailed {
        long startNs = context.pacer().nowNs();
        migrate(slot, database, keys);
        guard.keysMoved();
        long tookNs = context.pacer().nowNs() - startNs;
        moved.keys += keys.size();
        moved.tookNs += tookNs;
        failures.progressed();
        context.meter().keysMoved(keys.size(), tookNs);
        return tookNs;
    }

    private void migrate(int slot, int database, List<byte[]> keys)
            throws NodeException, Failure.StepFailed {
        try {
            context.client()
                    .migrate(
                            ends.sourceAddress(),
                            ends.targetAddress(),
                            database,
                            keys,
                            false,
                            MIGRATE_TIMEOUT);
        } catch (NodeException e) {
            if (e.reason() != Reason.BUSY_KEY) {
                throw e;
            }
            replaceCopies(slot, database, keys);
        }
    }

    /// Some of the keys exist at both ends. Overwrites the target's copies, but only if nothing can
    /// be lost by that.
    private void replaceCopies(int slot, int database, List<byte[]> keys)
            throws NodeException, Failure.StepFailed {
        if (ends.sourceIsNewer() && !runOf(ends.source()).equals(ends.sourceRun())) {
            ends.sourceChanged();
        }
        if (!ends.sourceIsNewer()) {
            requireSameCopies(slot, database, keys);
        }
        context.client()
                .migrate(
                        ends.sourceAddress(),
                        ends.targetAddress(),
                        database,
                        keys,
                        true,
                        MIGRATE_TIMEOUT);
    }

    private String runOf(ClusterNode node) throws NodeException {
        return context.client().info(ends.address(node)).getOrDefault("run_id", "");
    }

    private void requireSameCopies(int slot, int database, List<byte[]> keys)
            throws NodeException, Failure.StepFailed {
        var atSource = context.client().dump(ends.sourceAddress(), database, keys);
        var atTarget = context.client().dump(ends.targetAddress(), database, keys);
        for (int i = 0; i < keys.size(); i++) {
            boolean missing = atSource.get(i).length == 0 || atTarget.get(i).length == 0;
            if (!missing && !Arrays.equals(atSource.get(i), atTarget.get(i))) {
                throw new Failure.StepFailed(
                        Reason.BUSY_KEY.name(),
                        "slot "
                                + slot
                                + ": key "
                                + new String(keys.get(i), StandardCharsets.UTF_8)
                                + " exists at "
                                + ends.source().name()
                                + " and at "
                                + ends.target().name()
                                + " with different values, and it cannot be known which is newer",
                        ends.leave(slot).text(),
                        Advice.of(
                                "delete the copy that is wrong, then ",
                                clusterctl("workflow retry WORKFLOW")));
            }
        }
    }

    /// Tells all primaries that the target owns the slot. The target itself comes first.
    private void settle(int slot, Moved moved, MigrationRetries failures)
            throws NodeException, Failure.StepFailed {
        var owned = new SlotState.Owned(ends.target().id());
        context.client().setSlot(ends.targetAddress(), slot, owned);
        while (true) {
            try {
                context.client().setSlot(ends.sourceAddress(), slot, owned);
                break;
            } catch (NodeException e) {
                if (e.reason() == Reason.NOT_PRIMARY) {
                    // It lost its last slot and has become a replica of the target,
                    // so it knows the new owner.
                    break;
                }
                if (e.reason() != Reason.HOLDS_KEYS) {
                    throw e;
                }
                // A script wrote to the slot after its last key had left.
                migrateKeys(slot, moved, failures);
            }
        }
        for (NodeException e : context.client().setSlotEverywhere(ends.others(), slot, owned)) {
            // That node will learn it from gossip.
            LOG.debug(
                    "cannot notify a node of the new slot owner slot={} reason={}", slot, e.text());
        }
    }

    /// Closes the slot at every node that has it open: naming its owner does not close it at a
    /// third node that was importing it.
    private void closeWhereverOpen(int slot, Topology topology) throws NodeException {
        for (ClusterNode node : topology.primaries()) {
            if (MigrationEnds.hasMark(node, slot)) {
                context.client().setSlot(ends.address(node), slot, new SlotState.Stable());
            }
        }
    }
}
