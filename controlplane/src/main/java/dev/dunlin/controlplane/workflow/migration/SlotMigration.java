// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeClient.SlotState;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.ShardRef;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out one slot migration step. It migrates atomically if source and target support it
/// ([AtomicMigration]). Otherwise it migrates key by key, one slot at a time, in the order that
/// redis-cli uses:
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
public final class SlotMigration {
    private static final Logger LOG = LoggerFactory.getLogger(SlotMigration.class);

    /// This long because of single huge values: waiting for one is better than sending it again.
    private static final Duration MIGRATE_TIMEOUT = Duration.ofSeconds(60);

    /// How often the transfer of one key may break off before that key counts as the cause.
    private static final int KEY_FAILURES_MAX = 3;

    /// A smaller key fits into a request of any usual target.
    private static final long LARGE_KEY_BYTES = 4 << 20;

    private final StepContext context;
    private final Step.MigrateSlots step;

    private ClusterNode source;
    private ClusterNode target;
    private List<HostPort> others = List.of();
    private final BatchSize batch = new BatchSize();
    private final MigrationRateLimit rateLimit;
    private final TargetGuard guard;

    /// Null before the first [#refresh].
    private @Nullable MigrationTarget targetShard;

    /// Whether the copy at the source is the newer one whenever both ends hold a key.
    ///
    /// True if this run opened the slot itself and the source has stayed up: then a key is at both
    /// ends only because an acknowledgement was lost. After a restart or a failover the source may
    /// have old copies of keys that were moved already.
    private boolean sourceIsNewer;

    /// Which run of the source opened the slots, empty while not known. If it restarts between two
    /// commands, none of them fails.
    private String sourceRun = "";

    /// Whether the source had enough data for a large key when `sourceRun` was read.
    private boolean mayHaveLargeKeys;

    /// Whether one of the two shards is lossless, according to the latest [#refresh].
    private boolean lossless;

    public SlotMigration(StepContext context, Step.MigrateSlots step) {
        this.context = context;
        this.step = step;
        this.source = placeholder(step.source().primary());
        this.target = placeholder(step.target().primary());
        this.rateLimit = new MigrationRateLimit(context);
        this.guard = new TargetGuard(context.client());
    }

    private static ClusterNode placeholder(NodeId id) {
        return new ClusterNode(
                id, null, null, 0, NodeFlags.NONE, null, 0, false, SlotSet.EMPTY, List.of());
    }

    /// What one slot needs, according to the latest [#refresh].
    private enum Need {
        /// The source owns it: migrate it.
        MOVE,
        /// The target owns it, but some node still has it open.
        SETTLE,
        NOTHING
    }

    public void run() throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        Sorted slots = sort();
        context.meter().slotsSkipped(slots.done.count());
        SlotSet pending = slots.pending();
        retrying(
                step.slots().next(0),
                () ->
                        context.meter()
                                .keysExpected(
                                        context.client().countKeys(address(source), pending)));
        if (lossless) {
            migrateLossless(slots);
            requireNoEvictions();
            return;
        }
        slots = migrateAtomically(slots);
        SlotSet left = slots.pending();
        for (int slot = left.next(0); slot >= 0; slot = left.next(slot + 1)) {
            context.stopIfCancelled();
            migrateKeyByKey(slot, slots.unsettled.contains(slot));
        }
        requireNoEvictions();
    }

    /// Retries after failures that may pass. Key by key is the last resort, because a slot stays
    /// open if that is interrupted.
    ///
    /// @return what is left to be migrated key by key
    private Sorted migrateAtomically(Sorted first)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new Failures();
        Sorted slots = first;
        boolean again = true;
        int interruptions = 0;
        while (again && !slots.closed.isEmpty() && source.address() != null) {
            var atomic =
                    new AtomicMigration(
                            context,
                            rateLimit,
                            source.address(),
                            target.id(),
                            targetShard(),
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
            context.meter().slotsSkipped(slots.done.minus(counted).count());
        }
        return slots;
    }

    /// Between lossless shards, slots never migrate key by key. A failure counts only once the owners are final.
    private void migrateLossless(Sorted first)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new Failures();
        Sorted slots = first;
        while (!slots.unmoved().isEmpty() && source.address() != null) {
            var atomic =
                    new AtomicMigration(
                            context,
                            rateLimit,
                            source.address(),
                            target.id(),
                            targetShard(),
                            guard);
            try {
                atomic.migrate(slots.unmoved());
                return;
            } catch (NodeException e) {
                boolean waited = AtomicMigration.awaitFinalOwners(context, step);
                SlotSet before = slots.done;
                slots = sort();
                context.meter()
                        .slotsSkipped(slots.done.minus(before).minus(atomic.arrived()).count());
                if (!slots.done.minus(before).isEmpty()) {
                    failures.progressed();
                } else if (!slots.unmoved().isEmpty()) {
                    // An earlier migration that was unfinished may have caused the refusal.
                    failures.failed(
                            waited && e.reason() == Reason.OTHER
                                    ? new NodeException(e.node(), Reason.TRY_AGAIN, e.text())
                                    : e,
                            slots.unmoved().next(0));
                }
            }
        }
    }

    private MigrationTarget targetShard() {
        return Objects.requireNonNull(targetShard);
    }

    private void requireNoEvictions() throws Failure.StepFailed {
        try {
            guard.atEnd(targetShard());
        } catch (NodeException e) {
            if (e.reason() == Reason.NO_ROOM) {
                throw new Failure.StepFailed(
                        e.reason().name(),
                        e.text(),
                        "the slots of this step belong to " + target.name(),
                        remedy(e.reason()));
            }
            LOG.warn("cannot check the target for evictions reason=\"{}\"", e.text());
        }
    }

    private String remedy(Reason reason) {
        return switch (reason) {
            case KEY_REFUSED ->
                    "split or delete the key, or raise the limit of a request at "
                            + target.name()
                            + " (docs/reference/limits.md), then clusterctl workflow retry WORKFLOW";
            case NO_ROOM ->
                    "raise maxmemory in the shard of "
                            + target.name()
                            + " or delete keys there, then clusterctl workflow retry WORKFLOW";
            case REPLICA_NOT_IN_SYNC ->
                    "clusterctl workflow retry WORKFLOW (when clusterctl status shows the replica in sync, or after removing it)";
            default -> "clusterctl workflow retry WORKFLOW (after clusterctl check)";
        };
    }

    /// What the slots of this step need, according to the latest [#refresh].
    ///
    /// @param closed to be migrated, and open at no node
    /// @param open to be migrated, and open somewhere
    /// @param unsettled see [Need#SETTLE]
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
        retrying(step.slots().next(0), () -> sorted.add(sorted(refresh(step.slots()))));
        return sorted.getFirst();
    }

    private Sorted sorted(Topology topology) throws Failure.StepFailed {
        var done = SlotSet.builder();
        var closed = SlotSet.builder();
        var open = SlotSet.builder();
        var unsettled = SlotSet.builder();
        for (int slot = step.slots().next(0); slot >= 0; slot = step.slots().next(slot + 1)) {
            switch (need(topology, slot)) {
                case NOTHING -> done.add(slot);
                case SETTLE -> unsettled.add(slot);
                case MOVE -> (isOpen(topology, slot) ? open : closed).add(slot);
            }
        }
        return new Sorted(done.build(), closed.build(), open.build(), unsettled.build());
    }

    private static boolean isOpen(Topology topology, int slot) {
        return topology.nodes().stream().anyMatch(node -> node.isPrimary() && hasMark(node, slot));
    }

    @FunctionalInterface
    private interface Attempt {
        void run() throws NodeException, Failure.StepFailed;
    }

    /// Counts failures in a row. The count starts again when keys have arrived.
    private final class Failures {
        private int inARow;
        private int atAKey;

        void progressed() {
            atAKey = 0;
            inARow = 0;
        }

        /// Waits before the next attempt, or throws when there were too many or another one cannot
        /// help.
        void failed(NodeException e, int slot)
                throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
            inARow++;
            boolean keyRefused = e.suspectsKey() && ++atAKey >= KEY_FAILURES_MAX;
            if (keyRefused || !e.isTransient() || inARow >= context.retry().attemptsMax()) {
                Reason reason = keyRefused ? Reason.KEY_REFUSED : e.reason();
                throw new Failure.StepFailed(
                        reason.name(),
                        "slot " + slot + ": " + e.text(),
                        leave(slot).text(),
                        remedy(reason));
            }
            if (e.reason() == Reason.UNREACHABLE) {
                sourceIsNewer = false;
            }
            context.meter()
                    .stalled(
                            e.text()
                                    + " (try "
                                    + inARow
                                    + " of "
                                    + context.retry().attemptsMax()
                                    + ")");
            LOG.debug(
                    "retrying slot migration slot={} failures={} reason={}",
                    slot,
                    inARow,
                    e.text());
            context.pause(context.retry().pauseAfter(inARow));
            if (context.isCancelled()) {
                Left left = leave(slot);
                if (left.clean()) {
                    throw new Failure.StepCancelled();
                }
                throw new Failure.StepFailed(
                        "CANCELLED_HALF_MOVED",
                        "cancelled while slot " + slot + " could not be moved: " + e.text(),
                        left.text(),
                        "clusterctl workflow retry WORKFLOW (after clusterctl check)");
            }
        }
    }

    private void retrying(int slot, Attempt attempt)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new Failures();
        while (true) {
            try {
                attempt.run();
                return;
            } catch (NodeException e) {
                failures.failed(e, slot);
            }
        }
    }

    private void migrateKeyByKey(int slot, boolean unsettled)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var failures = new Failures();
        long startNs = context.pacer().nowNs();
        var moved = new Moved();
        boolean refreshFirst = unsettled;
        boolean opened = false;
        rateLimit.await(1);
        while (true) {
            try {
                if (refreshFirst) {
                    Topology topology = refresh(SlotSet.of(slot));
                    switch (need(topology, slot)) {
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
                guard.beforeSlots(targetShard(), address(source), SlotSet.of(slot));
                if (!opened) {
                    if (sourceRun.isEmpty()) {
                        Map<String, String> info = context.client().info(address(source));
                        sourceRun = info.getOrDefault("run_id", "");
                        mayHaveLargeKeys = NodeMemory.of(info).dataBytes() >= LARGE_KEY_BYTES;
                    }
                    sourceIsNewer = !isOpen(slot);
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
        return hasMark(source, slot) || hasMark(target, slot);
    }

    /// Opens the slot, and migrates its largest key first. If the target refuses that key, the slot can still be closed again.
    private void openWithLargestKey(int slot, Moved moved, Failures failures)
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
                    .largestKey(address(source), slot)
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
        context.client().setSlot(address(target), slot, new SlotState.Importing(source.id()));
        context.client().setSlot(address(source), slot, new SlotState.Migrating(target.id()));
    }

    private void migrateKeys(int slot, Moved moved, Failures failures)
            throws NodeException, Failure.StepFailed {
        // The slot is open, so no client can create a key in yet another database.
        for (int database : context.client().databases(address(source))) {
            migrateKeys(slot, database, moved, failures);
        }
    }

    private void migrateKeys(int slot, int database, Moved moved, Failures failures)
            throws NodeException, Failure.StepFailed {
        while (true) {
            int keysMax = batch.keys();
            long askedNs = context.pacer().nowNs();
            var keys = context.client().keysInSlot(address(source), database, slot, keysMax);
            if (keys.isEmpty()) {
                return;
            }
            long questionNs = context.pacer().nowNs() - askedNs;
            if (moved.keys > 0) {
                guard.betweenBatches(targetShard());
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
            int slot, int database, List<byte[]> keys, Moved moved, Failures failures)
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
                            address(source),
                            address(target),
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
        if (sourceIsNewer && !runOf(source).equals(sourceRun)) {
            sourceIsNewer = false;
            sourceRun = "";
        }
        if (!sourceIsNewer) {
            requireSameCopies(slot, database, keys);
        }
        context.client()
                .migrate(address(source), address(target), database, keys, true, MIGRATE_TIMEOUT);
    }

    private String runOf(ClusterNode node) throws NodeException {
        return context.client().info(address(node)).getOrDefault("run_id", "");
    }

    private void requireSameCopies(int slot, int database, List<byte[]> keys)
            throws NodeException, Failure.StepFailed {
        var atSource = context.client().dump(address(source), database, keys);
        var atTarget = context.client().dump(address(target), database, keys);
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
                                + source.name()
                                + " and at "
                                + target.name()
                                + " with different values, and it cannot be known which is newer",
                        leave(slot).text(),
                        "delete the copy that is wrong, then clusterctl workflow retry WORKFLOW");
            }
        }
    }

    /// Tells all primaries that the target owns the slot. The target itself comes first.
    private void settle(int slot, Moved moved, Failures failures)
            throws NodeException, Failure.StepFailed {
        var owned = new SlotState.Owned(target.id());
        context.client().setSlot(address(target), slot, owned);
        while (true) {
            try {
                context.client().setSlot(address(source), slot, owned);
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
        for (NodeException e : context.client().setSlotEverywhere(others, slot, owned)) {
            // That node will learn it from gossip.
            LOG.debug(
                    "cannot notify a node of the new slot owner slot={} reason={}", slot, e.text());
        }
    }

    /// Closes the slot at every node that has it open: naming its owner does not close it at a
    /// third node that was importing it.
    private void closeWhereverOpen(int slot, Topology topology) throws NodeException {
        for (ClusterNode node : topology.primaries()) {
            if (hasMark(node, slot)) {
                context.client().setSlot(address(node), slot, new SlotState.Stable());
            }
        }
    }

    /// Reads the state of all nodes again, to find the primaries of both shards and all other
    /// primaries.
    ///
    /// Both ends have to answer, because only they know which slots they have open.
    private Topology refresh(SlotSet slots) throws NodeException, Failure.StepFailed {
        ClusterSnapshot snapshot = context.snapshot();
        Topology topology = snapshot.topology();
        ClusterNode newTarget = leader(topology, step.target(), step.targetName());
        ClusterNode newSource = sourceOf(topology, slots, newTarget);
        requireAnswer(snapshot, newTarget);
        requireAnswer(snapshot, newSource);
        // Clients of the migrated slots would get CLUSTERDOWN. An open slot is finished anyway.
        if (snapshot.serves(newSource)
                && !snapshot.serves(newTarget)
                && newTarget.openSlots().isEmpty()
                && newSource.openSlots().isEmpty()) {
            throw new NodeException(
                    address(newTarget), Reason.CLUSTER_DOWN, "it does not serve yet");
        }
        if (!newSource.id().equals(source.id())) {
            sourceIsNewer = false;
            sourceRun = "";
        }
        lossless =
                DurabilityStatus.of(snapshot, newSource).hasRecord()
                        || DurabilityStatus.of(snapshot, newTarget).hasRecord();
        source = newSource;
        target = newTarget;
        targetShard = MigrationTarget.of(snapshot, target.id(), address(target));
        rateLimit.probe().watch(snapshot, List.of(source, target));
        var rest = new ArrayList<HostPort>();
        for (ClusterNode node : topology.primaries()) {
            if (node.isUsable()
                    && node.address() != null
                    && !node.id().equals(source.id())
                    && !node.id().equals(target.id())) {
                rest.add(node.address());
            }
        }
        others = rest;
        return topology;
    }

    private void requireAnswer(ClusterSnapshot snapshot, ClusterNode node) throws NodeException {
        var silence = snapshot.silence(address(node));
        if (silence.isPresent()) {
            throw silence.get();
        }
    }

    private ClusterNode leader(Topology topology, ShardRef shard, String name)
            throws NodeException {
        var leader = shard.leader(topology);
        if (leader.isEmpty()) {
            throw new NodeException(
                    placeOf(topology, shard),
                    Reason.CLUSTER_DOWN,
                    "the shard of " + name + " has no primary that is up");
        }
        return leader.get();
    }

    /// {@return the node to move `slots` from. A source that has given away its last slot may be a
    /// replica of the target now, and is returned all the same}
    private ClusterNode sourceOf(Topology topology, SlotSet slots, ClusterNode otherwise)
            throws NodeException {
        for (NodeId id : step.source().members()) {
            var node = topology.node(id);
            if (node.isPresent() && node.get().slots().intersects(slots)) {
                if (!node.get().isUsable()) {
                    throw new NodeException(
                            placeOf(topology, step.source()),
                            Reason.CLUSTER_DOWN,
                            node.get().name() + " is down and no replica has taken over its slots");
                }
                return node.get();
            }
        }
        var leader = step.source().leader(topology);
        if (leader.isPresent()) {
            return leader.get();
        }
        return topology.node(step.source().primary())
                .filter(ClusterNode::isUsable)
                .orElse(otherwise);
    }

    private Need need(Topology topology, int slot) throws Failure.StepFailed {
        var owner = topology.ownerOf(slot);
        if (owner.isPresent() && owner.get().id().equals(target.id())) {
            return isOpen(topology, slot) ? Need.SETTLE : Need.NOTHING;
        }
        if (owner.isPresent() && step.source().members().contains(owner.get().id())) {
            return Need.MOVE;
        }
        throw new Failure.StepFailed(
                "OWNER_CHANGED",
                "slot "
                        + slot
                        + " belongs to "
                        + owner.map(ClusterNode::name).orElse("nobody")
                        + ", neither to "
                        + step.sourceName()
                        + " nor to "
                        + step.targetName(),
                "slots moved so far stay with " + step.targetName(),
                "clusterctl check");
    }

    private static boolean hasMark(ClusterNode node, int slot) {
        for (OpenSlot open : node.openSlots()) {
            if (open.slot() == slot) {
                return true;
            }
        }
        return false;
    }

    /// The state of a slot after its migration was given up.
    ///
    /// @param clean whether it is closed
    private record Left(boolean clean, String text) {}

    /// Closes the slot if none of its keys has left the source. {@return the state it is in now}
    private Left leave(int slot) {
        try {
            ClusterSnapshot snapshot = context.snapshot();
            var owner = snapshot.topology().ownerOf(slot);
            boolean closed =
                    snapshot.answerOf(source).isPresent()
                            && snapshot.answerOf(target).isPresent()
                            && !isOpen(snapshot.topology(), slot);
            if (closed && owner.isPresent() && owner.get().id().equals(source.id())) {
                return new Left(
                        true,
                        "slot "
                                + slot
                                + " and those after it stay with "
                                + source.name()
                                + "; none is half moved");
            }
            if (owner.isPresent() && owner.get().id().equals(target.id())) {
                return new Left(
                        !hasMark(owner.get(), slot),
                        "slot " + slot + " belongs to " + target.name());
            }
            long atTarget = context.client().countKeys(address(target), SlotSet.of(slot));
            if (atTarget == 0 && owner.isPresent() && owner.get().id().equals(source.id())) {
                context.client().setSlot(address(source), slot, new SlotState.Stable());
                context.client().setSlot(address(target), slot, new SlotState.Stable());
                return new Left(
                        true, "slot " + slot + " is closed again and belongs to " + source.name());
            }
            long atSource = context.client().countKeys(address(source), SlotSet.of(slot));
            return new Left(
                    false,
                    "slot "
                            + slot
                            + " is half moved: "
                            + atSource
                            + " keys at "
                            + source.name()
                            + ", "
                            + atTarget
                            + " at "
                            + target.name()
                            + "; clients are served all the time (ASK)");
        } catch (NodeException e) {
            return new Left(
                    false,
                    "slot "
                            + slot
                            + " may be half moved from "
                            + source.name()
                            + " to "
                            + target.name()
                            + "; its state cannot be read: "
                            + e.text());
        }
    }

    private HostPort address(ClusterNode node) throws NodeException {
        HostPort address = node.address();
        if (address == null) {
            throw new NodeException(
                    someAddress(),
                    Reason.CLUSTER_DOWN,
                    "the address of " + node.id() + " is not known");
        }
        return address;
    }

    private HostPort placeOf(Topology topology, ShardRef shard) {
        return topology.node(shard.primary())
                .map(ClusterNode::address)
                .orElseGet(this::someAddress);
    }

    private HostPort someAddress() {
        return context.known().addresses().getFirst();
    }
}
