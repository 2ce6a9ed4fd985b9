// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Notes backups and rehearsals that are missing. A cache needs neither, so these findings change no exit status. The
/// production checklist fails on them.
public final class ProtectionChecks {
    /// A monthly rehearsal is enough.
    public static final int REHEARSAL_DAYS_MAX = 35;

    private static final String UNKNOWN_PLACE = "PLACE";

    private ProtectionChecks() {}

    public static List<Finding> notes(ClusterSnapshot snapshot) {
        List<Map<String, String>> infos = infos(snapshot);
        // A node that is down may be the one that knows of a backup or a rehearsal.
        if (infos.stream().anyMatch(Map::isEmpty) || snapshot.topology().assigned().isEmpty()) {
            return List.of();
        }
        if (hasArchive(snapshot)) {
            return missingRehearsal(snapshot).stream().toList();
        }
        boolean turnedOff =
                infos.stream()
                        .anyMatch(info -> Info.number(info, BackupStatus.AGE_MAX_FIELD, -1) == 0);
        // That is the finding BACKUP_FAILED.
        boolean failed = BackupChecks.status(snapshot).failedSeconds() > 0;
        return turnedOff || failed ? List.of() : missingBackup(snapshot).stream().toList();
    }

    /// {@return a finding if the nodes keep a record of backups, and none has succeeded} It is for a cluster without an archive.
    public static Optional<Finding> missingBackup(ClusterSnapshot snapshot) {
        BackupStatus status = BackupChecks.status(snapshot);
        if (status.madeSeconds() > 0
                || infos(snapshot).stream()
                        .noneMatch(info -> info.containsKey(BackupStatus.MADE_FIELD))) {
            return Optional.empty();
        }
        String detail =
                status.failedSeconds() > 0
                        ? "a backup failed at " + BackupChecks.time(status.failedSeconds())
                        : "replicas do not protect against a deletion";
        return Optional.of(
                new Finding(
                        Check.NO_BACKUP,
                        Severity.INFO,
                        "cluster",
                        "no node knows of a backup or an archive; " + detail,
                        Remedy.clusterctl("backup PLACE")
                                .noting(
                                        "PLACE is a directory or s3://BUCKET/PREFIX; run it every day")));
    }

    /// {@return a finding if the last rehearsal is too old, or if an archive has had none}
    public static Optional<Finding> missingRehearsal(ClusterSnapshot snapshot) {
        ServiceStatus status = ServiceStatus.of(infos(snapshot));
        Optional<ReceivedReport> last = status.newest(ServiceReport.Service.REHEARSAL);
        if (last.isEmpty()) {
            return hasArchive(snapshot) && recordsRehearsals(snapshot)
                    ? Optional.of(
                            rehearse(
                                    snapshot, Check.NO_REHEARSAL, "no restore of it was rehearsed"))
                    : Optional.empty();
        }
        long ageMs = status.nowMs() - last.get().receivedMs();
        String age = "the last rehearsal was " + TimeUnit.MILLISECONDS.toDays(ageMs) + " days ago";
        return ageMs > TimeUnit.DAYS.toMillis(REHEARSAL_DAYS_MAX)
                ? Optional.of(rehearse(snapshot, Check.REHEARSAL_OLD, age))
                : Optional.empty();
    }

    /// {@return false for Redis and Valkey}
    public static boolean recordsRehearsals(ClusterSnapshot snapshot) {
        return infos(snapshot).stream().anyMatch(info -> info.containsKey(CopyAge.TIME_FIELD));
    }

    public static boolean hasArchive(ClusterSnapshot snapshot) {
        return FeedSummary.of(snapshot).archiveLagMs() >= 0;
    }

    /// {@return the location of the newest base backup that a node knows of, or else a placeholder}
    public static String archivePlace(ClusterSnapshot snapshot) {
        return newestArchive(snapshot).map(KnownCopy::place).orElse(UNKNOWN_PLACE);
    }

    /// {@return the archive with the latest base backup that a node knows of}
    static Optional<KnownCopy> newestArchive(ClusterSnapshot snapshot) {
        return infos(snapshot).stream()
                .flatMap(info -> KnownCopy.of(info).stream())
                .filter(copy -> copy.kind() == KnownCopy.Kind.ARCHIVE)
                .max(Comparator.comparingLong(KnownCopy::timeMs));
    }

    private static Finding rehearse(ClusterSnapshot snapshot, Check check, String evidence) {
        String place = archivePlace(snapshot);
        return new Finding(
                check,
                Severity.INFO,
                "archive",
                evidence,
                Remedy.clusterctl("rehearse", place)
                        .noting(
                                (place.equals(UNKNOWN_PLACE) ? "PLACE is the archive; " : "")
                                        + "run it on a schedule"));
    }

    private static List<Map<String, String>> infos(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream().map(snapshot::infoOf).toList();
    }
}
