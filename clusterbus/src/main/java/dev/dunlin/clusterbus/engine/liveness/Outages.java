// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.BusHistory.Outage;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.engine.liveness.Absences.Owner;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Remembers when slots were not served. It only watches: no rule of the cluster depends on it.
///
/// A node keeps an outage only if it owns slots at the end. Otherwise it may have been cut off or restarted, while the others served.
final class Outages {
    static final int KEPT_MAX = 16;

    private final Core core;
    private final ClusterState state;
    private final LongSupplier numbers;
    private final ArrayDeque<Outage> ended = new ArrayDeque<>();
    private @Nullable Outage ongoing;

    /// A cluster that is being created has no outage.
    private boolean hasServed;

    Outages(Core core, ClusterState state, LongSupplier numbers) {
        this.core = core;
        this.state = state;
        this.numbers = numbers;
        if (core.myself().leadsSlots()) {
            ongoing = ofMyself(true, core.myself().slotCount());
        }
    }

    void tick(List<Owner> absent) {
        Outage outage = ongoing;
        if (!state.ok() || absent.stream().anyMatch(Owner::certain) || anOwnerRecovers()) {
            if (outage == null && hasServed) {
                ongoing = begin(absent);
            }
            return;
        }
        hasServed = state.health().slotsAssigned() > 0;
        ongoing = null;
        if (outage != null && core.myself().leadsSlots()) {
            if (ended.size() == KEPT_MAX) {
                ended.removeFirst();
            }
            ended.addLast(
                    new Outage(
                            outage.number(),
                            outage.cause(),
                            outage.slots(),
                            outage.restart(),
                            outage.sinceMs(),
                            core.nowMs));
        }
    }

    private boolean anOwnerRecovers() {
        if (core.othersRecover) {
            for (Node node : core.table.nodes()) {
                if (node.leadsSlots() && node.header.recoveringSinceMs != 0) {
                    return true;
                }
            }
        }
        return false;
    }

    private Outage begin(List<Owner> absent) {
        return absent.stream()
                .min(Comparator.comparingLong(Owner::sinceMs))
                .map(first ->
                        new Outage(
                                numbers.getAsLong(),
                                first.id(),
                                absent.stream().mapToInt(Owner::slots).sum(),
                                false,
                                first.sinceMs(),
                                BusHistory.NEVER))
                .orElseGet(() -> ofMyself(false, slotsOutOfService()));
    }

    /// An owner that has not answered since this node started has no absence, but it can fail. If none has, this node is the one that stops.
    private int slotsOutOfService() {
        int missing = Slot.COUNT - state.health().slotsOk();
        Node primary = core.myself().primary;
        return missing > 0 ? missing : (primary == null ? core.myself() : primary).slotCount();
    }

    private Outage ofMyself(boolean restart, int slots) {
        return new Outage(
                numbers.getAsLong(),
                core.myself().id(),
                slots,
                restart,
                core.nowMs,
                BusHistory.NEVER);
    }

    List<Outage> latest() {
        return List.copyOf(ended);
    }

    void forget() {
        ended.clear();
        ongoing = null;
        hasServed = false;
    }
}
