// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What one run hands to the next. It is stored with the backup of that run, so it outlives the nodes.
///
/// @param serial one more than that of the ledger before it, which orders them whatever the clock has done
/// @param baseline the name of the whole backup that the next one is compared with; empty if there is none
/// @param seen the ids of incidents, and the names of backups without a ledger, that have been dealt with
/// @param holds the oldest first
/// @param holdMs the hold time of that run
public record HoldLedger(
        long serial, String baseline, List<String> seen, List<Hold> holds, long holdMs) {
    static final HoldLedger NONE = new HoldLedger(0, "", List.of(), List.of(), 0);

    public HoldLedger {
        seen = List.copyOf(seen);
        holds = List.copyOf(holds);
    }

    /// {@return the backup that has a cluster's current ledger} A cluster that has just got an id continues the ledger without one.
    static Optional<ListedBackup> carrier(List<ListedBackup> backups, String clusterId) {
        return backups.stream()
                .filter(backup -> backup.mayBeOf(clusterId) && backup.ledger().isPresent())
                .max(
                        Comparator.comparing((ListedBackup backup) ->
                                        backup.clusterId().equals(clusterId))
                                .thenComparingLong(HoldLedger::serialOf)
                                .thenComparingLong(ListedBackup::timeMs));
    }

    /// {@return the backups that have the current ledgers of all clusters} One without an id is left out once a later one has continued it.
    public static List<ListedBackup> carriers(List<ListedBackup> backups) {
        List<ListedBackup> all =
                backups.stream()
                        .map(ListedBackup::clusterId)
                        .distinct()
                        .flatMap(id -> carrier(backups, id).stream())
                        .distinct()
                        .toList();
        return all.stream()
                .filter(each ->
                        !each.clusterId().isEmpty()
                                || all.stream()
                                        .noneMatch(other -> serialOf(other) > serialOf(each)))
                .toList();
    }

    private static long serialOf(ListedBackup carrier) {
        return carrier.ledger().orElseThrow().serial();
    }

    /// {@return the Unix time from which a hold may end}
    public long untilMs(Hold hold) {
        return hold.sinceMs() + holdMs;
    }

    public List<Hold> holdsOf(String backup) {
        return holds.stream().filter(hold -> hold.backup().equals(backup)).toList();
    }

    /// {@return this without the holds of a backup} Their incidents have been seen, so they do not come back.
    public HoldLedger released(String backup) {
        return new HoldLedger(
                serial,
                baseline,
                seen,
                holds.stream().filter(hold -> !hold.backup().equals(backup)).toList(),
                holdMs);
    }
}
