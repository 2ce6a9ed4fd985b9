// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.SlotSet;
import dev.dunlin.controlplane.nodeclient.NodeClient.Transfer;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.topology.HostPort;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves slots as a whole, which the nodes do by themselves where both ends know how (CLUSTER MIGRATESLOTS). Many slots go together, and
/// clients never find one half moved.
///
/// It gives up at the first failure. What is left is then moved key by key (see [SlotMigration]), unless the target cannot keep the keys.
///
/// Thread: that of the workflow.
final class WholeSlots {
    private static final Logger LOG = LoggerFactory.getLogger(WholeSlots.class);

    private static final int SLOTS_START = 16;
    private static final int SLOTS_MAX = 1024;

    /// Groups grow while they arrive faster than this, and shrink when they take four times as long, so that there is progress to see.
    private static final long GOAL_NS = 500_000_000L;

    private static final long POLL_MS_MIN = 2;
    private static final long POLL_MS_MAX = 200;

    /// How a Dunlin target says that its replicas do not have the keys.
    private static final Pattern REPLICAS = Pattern.compile("(?i)\\breplicas?\\b.* target");

    private final StepContext context;
    private final SlotPace pace;
    private final HostPort source;
    private final NodeId target;
    private final MigrationTarget shard;
    private final TargetGuard guard;
    private SlotSet arrived = SlotSet.EMPTY;
    private int slotsAtOnce = SLOTS_START;

    /// Whether the source may be moving slots now.
    private boolean ordered;

    WholeSlots(
            StepContext context,
            SlotPace pace,
            HostPort source,
            NodeId target,
            MigrationTarget shard,
            TargetGuard guard) {
        this.context = context;
        this.pace = pace;
        this.source = source;
        this.target = target;
        this.shard = shard;
        this.guard = guard;
    }

    /// {@return the slots that are known to have arrived}
    SlotSet arrived() {
        return arrived;
    }

    /// Moves as many of the slots as it can.
    ///
    /// @throws NodeException when the target lacks memory or a replica is not in sync, so that key by key is no better
    void move(SlotSet slots) throws NodeException, Failure.StepCancelled, InterruptedException {
        try {
            awaitEarlier(slots);
            SlotSet left = slots;
            while (!left.isEmpty()) {
                context.stopIfCancelled();
                SlotSet next = first(left, pace.together(slotsAtOnce));
                pace.await(next.count());
                guard.beforeSlots(shard, source, next);
                if (!moveTogether(next)) {
                    break;
                }
                arrived = arrived.union(next);
                left = left.minus(next);
            }
        } catch (NodeException e) {
            if (e.reason() == Reason.NO_ROOM || e.reason() == Reason.REPLICA_NOT_IN_SYNC) {
                throw e;
            }
            LOG.info("slots are moved key by key reason=\"{}\"", e.text());
            if (ordered) {
                endWhatIsRunning();
            }
        }
    }

    private void endWhatIsRunning() {
        try {
            context.client().cancelTransfers(source);
        } catch (NodeException e) {
            // Nothing is running, or it will end by itself.
            LOG.debug("no move of slots ended reason=\"{}\"", e.text());
        }
    }

    private static SlotSet first(SlotSet slots, int count) {
        var first = SlotSet.builder();
        int slot = slots.next(0);
        for (int i = 0; i < count && slot >= 0; i++) {
            first.add(slot);
            slot = slots.next(slot + 1);
        }
        return first.build();
    }

    /// Waits for moves that a control plane has begun before it died.
    private void awaitEarlier(SlotSet slots)
            throws NodeException, Failure.StepCancelled, InterruptedException {
        while (context.client().transfers(source).stream()
                .anyMatch(earlier ->
                        earlier.state() == Transfer.State.RUNNING
                                && earlier.slots().intersects(slots))) {
            context.meter().stalled("an earlier move of these slots is still running");
            context.pause(Duration.ofMillis(POLL_MS_MAX));
            if (context.isCancelled()) {
                context.client().cancelTransfers(source);
            }
            context.stopIfCancelled();
        }
    }

    /// {@return whether all have arrived}
    private boolean moveTogether(SlotSet slots)
            throws NodeException, Failure.StepCancelled, InterruptedException {
        long keys = context.client().countKeys(source, slots);
        long startNs = context.pacer().nowNs();
        ordered = true;
        context.client().migrateSlots(source, slots, target);
        for (long pollMs = POLL_MS_MIN; ; pollMs = Math.min(POLL_MS_MAX, pollMs * 2)) {
            context.pause(Duration.ofMillis(pollMs));
            Optional<Transfer> transfer = latest(source, slots);
            if (transfer.isEmpty()) {
                // Another node has this address, or it has started anew.
                return false;
            }
            switch (transfer.get().state()) {
                case ARRIVED -> {
                    count(slots.count(), keys, context.pacer().nowNs() - startNs);
                    return true;
                }
                case FAILED -> {
                    context.stopIfCancelled();
                    LOG.warn(
                            "slots did not move as a whole slots=\"{}\" reason=\"{}\"",
                            slots,
                            transfer.get().text());
                    throwIfRefused(transfer.get().text());
                    // If the target has closed the connection, only it knows why.
                    throwIfRefused(latest(shard.primary(), slots).map(Transfer::text).orElse(""));
                    return false;
                }
                case RUNNING -> {
                    if (context.isCancelled()) {
                        context.client().cancelTransfers(source);
                    }
                }
            }
        }
    }

    private Optional<Transfer> latest(HostPort node, SlotSet slots) throws NodeException {
        return context.client().transfers(node).stream()
                .filter(each -> each.slots().equals(slots))
                .filter(each -> each.target().equals(target))
                .findFirst();
    }

    private void throwIfRefused(String reason) throws NodeException {
        if (reason.contains("OOM")) {
            throw new NodeException(shard.primary(), Reason.NO_ROOM, reason);
        }
        if (REPLICAS.matcher(reason).find()) {
            throw new NodeException(shard.primary(), Reason.REPLICA_NOT_IN_SYNC, reason);
        }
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
}
