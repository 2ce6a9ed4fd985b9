// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/// Checks the last backup, and slots that wait for one (ADR 58).
final class BackupChecks {
    private BackupChecks() {}

    /// @param recover the advice that finishes a recovery
    static List<Finding> run(ClusterSnapshot snapshot, Remedy recover) {
        var findings = new ArrayList<>(holds(snapshot, recover));
        findings.addAll(lastBackup(snapshot));
        return findings;
    }

    /// {@return the newest that any node knows} A node that was down or has joined since knows less.
    static BackupStatus status(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream()
                .map(node -> BackupStatus.of(snapshot.infoOf(node)))
                .reduce(BackupStatus.NONE, BackupStatus::merge);
    }

    /// `recover --from` would load the newest data, and not the time that was chosen.
    private static Remedy restoreAgain(SlotSet slots) {
        return (slots.equals(SlotSet.ALL)
                        ? Remedy.clusterctl("restore PLACE --flush")
                        : Remedy.clusterctl(
                                "restore PLACE --flush --slots",
                                slots.toString().replace(' ', ',')))
                .noting(
                        Advice.of(
                                "unless a restore is still running; give the backup location"
                                        + " and any --to-time of the one that was interrupted."
                                        + " ",
                                clusterctl("recover --accept-data-loss"),
                                " instead serves the keys that were loaded"));
    }

    private static String place(BackupStatus status) {
        return status.place().isEmpty() ? "PLACE" : status.place();
    }

    private static List<Finding> holds(ClusterSnapshot snapshot, Remedy recover) {
        var holds = new Holds(snapshot);
        SlotSet waiting = holds.newest().slots();
        if (!waiting.isEmpty()) {
            return List.of(
                    new Finding(
                            Check.SLOTS_HELD,
                            Severity.ERROR,
                            "slots " + waiting,
                            "clients get LOADING there until a backup is loaded",
                            holds.areOfRestore() ? restoreAgain(waiting) : recover));
        }
        var findings = new ArrayList<Finding>();
        for (ClusterNode node : holds.unreleased()) {
            SlotSet slots = holds.at(node).slots();
            findings.add(
                    new Finding(
                            Check.SLOTS_HELD,
                            slots.intersects(node.slots()) ? Severity.ERROR : Severity.WARN,
                            "node " + node.name(),
                            "it has missed the end of a recovery, and refuses clients in the slots "
                                    + slots,
                            Remedy.clusterctl("recover")));
        }
        return findings;
    }

    private static List<Finding> lastBackup(ClusterSnapshot snapshot) {
        BackupStatus status = status(snapshot);
        long ageMaxSeconds = numbers(snapshot, BackupStatus.AGE_MAX_FIELD).min().orElse(0);
        if ((status.madeSeconds() == 0 && status.failedSeconds() == 0) || ageMaxSeconds == 0) {
            return List.of();
        }
        long nowSeconds =
                TimeUnit.MICROSECONDS.toSeconds(
                        numbers(snapshot, "server_time_usec").max().orElse(0));
        String last =
                status.madeSeconds() == 0
                        ? "no backup has ever succeeded"
                        : "the last whole backup is from " + time(status.madeSeconds());
        Remedy again = Remedy.clusterctl("backup", place(status));
        if (status.failedSeconds() >= status.madeSeconds()) {
            return List.of(
                    new Finding(
                            Check.BACKUP_FAILED,
                            Severity.WARN,
                            "cluster",
                            "a backup failed at " + time(status.failedSeconds()) + "; " + last,
                            again.noting(
                                    "the output of that backup names the cause"
                                            + (status.madeSeconds() == 0
                                                    ? "; if the cluster needs no backups, set cluster-backup-max-age to 0"
                                                    : ""))));
        }
        if (nowSeconds - status.madeSeconds() > ageMaxSeconds) {
            long lagMs = FeedSummary.of(snapshot).archiveLagMs();
            boolean archived = lagMs >= 0 && lagMs <= FeedChecks.ARCHIVE_LAG_MS_MAX;
            return List.of(
                    new Finding(
                            Check.BACKUP_OLD,
                            archived ? Severity.INFO : Severity.WARN,
                            "cluster",
                            last
                                    + ", more than "
                                    + ageMaxSeconds
                                    + " seconds ago"
                                    + (archived ? "; the archive is up to date" : ""),
                            again.noting(
                                    "if backups are meant to be rarer, raise cluster-backup-max-age; 0 turns this check off")));
        }
        return List.of();
    }

    static Instant time(long unixSeconds) {
        return Instant.ofEpochSecond(Math.min(unixSeconds, Instant.MAX.getEpochSecond()));
    }

    /// {@return a field of INFO, from the nodes that have it}
    private static LongStream numbers(ClusterSnapshot snapshot, String field) {
        return snapshot.topology().nodes().stream()
                .mapToLong(node -> Info.number(snapshot.infoOf(node), field, -1))
                .filter(number -> number >= 0);
    }
}
