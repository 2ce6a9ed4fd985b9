// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;

/// Keeps this node's [BusHistory] of [Absences] and [Outages].
public final class HistoryRecorder {
    private final Core core;
    private final Absences absences;
    private final Outages outages;
    private long lastNumber;
    private BusHistory history;

    public HistoryRecorder(Core core, ClusterState state) {
        this.core = core;
        absences = new Absences(core, this::nextNumber);
        outages = new Outages(core, state, this::nextNumber);
        history = new BusHistory(!isBlank(core), absences.latest(), outages.latest());
    }

    private long nextNumber() {
        return ++lastNumber;
    }

    private static boolean isBlank(Core core) {
        return core.table.size() == 1 && core.myself().slotCount() == 0;
    }

    public void tick() {
        outages.tick(absences.tick());
        // A node that was reset must not bring its history into another cluster.
        boolean blank = isBlank(core);
        if (blank) {
            absences.forget();
            outages.forget();
        }
        history =
                new BusHistory(history.restarted() && !blank, absences.latest(), outages.latest());
    }

    /// {@return the history as of the last tick}
    public BusHistory history() {
        return history;
    }
}
