// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import java.util.List;
import java.util.Optional;

/// What retention knows of one backup.
///
/// @param timeMs the Unix time in its name
/// @param clockAheadMs how far the nodes' clocks were ahead of that time; releases up to 1.2.0 did not record it
/// @param clusterId empty if it does not say; it then counts as a backup of any cluster
/// @param ledger what the run that made it has recorded, if that run applied retention
public record ListedBackup(
        String name,
        long timeMs,
        long clockAheadMs,
        State state,
        String clusterId,
        Census census,
        Optional<HoldLedger> ledger) {
    public enum State {
        /// It has all slots and all its files.
        WHOLE,
        /// It has all slots, and is in a storage class that cannot be read at once. It is taken to have keys.
        ARCHIVED,
        /// It lacks slots.
        PARTIAL,
        /// It was written to its end, but a file is missing or its manifest cannot be read.
        UNREADABLE,
        INCOMPLETE
    }

    /// For a backup whose machine has the nodes' time.
    public ListedBackup(
            String name,
            long timeMs,
            State state,
            String clusterId,
            Census census,
            Optional<HoldLedger> ledger) {
        this(name, timeMs, 0, state, clusterId, census, ledger);
    }

    public ListedBackup withLedger(HoldLedger recorded) {
        return new ListedBackup(
                name, timeMs, clockAheadMs, state, clusterId, census, Optional.of(recorded));
    }

    /// See [Census#keysBySlot].
    public ListedBackup withKeysBySlot(List<Integer> counts) {
        return state == State.WHOLE
                ? new ListedBackup(
                        name,
                        timeMs,
                        clockAheadMs,
                        state,
                        clusterId,
                        census.withKeysBySlot(counts),
                        ledger)
                : this;
    }

    /// {@return its Unix time by the nodes' clocks, which also date the incidents}
    long nodeTimeMs() {
        return timeMs + clockAheadMs;
    }

    /// {@return whether it can take the place of an older backup}
    boolean counts() {
        return state == State.ARCHIVED || (state == State.WHOLE && census.keys() > 0);
    }

    boolean mayBeOf(String cluster) {
        return clusterId.isEmpty() || clusterId.equals(cluster);
    }
}
