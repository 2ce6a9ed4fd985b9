// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.controlplane.health.FeedSummary;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.production.Inspection.Member;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The items about backups. Plain `check` judges those that exist; these rules also require that they exist.
final class BackupItems {
    /// A monthly rehearsal is enough.
    static final int REHEARSAL_DAYS_MAX = 35;

    private BackupItems() {}

    static void backups(Inspection check) {
        List<Member> members = check.members();
        // A node that is down may be the one that knows of a backup. The item is unknown then.
        if (hasArchive(check) || members.size() < check.snapshot().topology().nodes().size()) {
            return;
        }
        if (members.stream().noneMatch(node -> node.info().containsKey(BackupStatus.MADE_FIELD))) {
            check.unknown(
                    "cluster",
                    "these servers keep no record of backups",
                    Remedy.NONE.noting("check your backups yourself, and add --skip backups"));
        } else if (members.stream()
                .allMatch(node -> BackupStatus.of(node.info()).madeSeconds() == 0)) {
            check.fail(
                    "NO_BACKUP",
                    "cluster",
                    "no node knows of a backup or an archive; replicas do not protect against a deletion",
                    check.orInChart(
                            Remedy.clusterctl("backup PLACE")
                                    .noting(
                                            "PLACE is a directory or s3://BUCKET/PREFIX; run it every day"),
                            "backup.schedule=0 2 * * *,backup.s3.url=s3://BUCKET/PREFIX",
                            "the item passes after the first backup"));
        } else if (members.stream()
                .anyMatch(node -> Info.number(node.info(), BackupStatus.AGE_MAX_FIELD, -1) == 0)) {
            check.unknown(
                    "cluster",
                    "cluster-backup-max-age is 0, so old and failed backups are not reported",
                    check.setting("cluster-backup-max-age=172800"));
        }
    }

    static void rehearsal(Inspection check) {
        List<Member> members = check.members();
        ServiceStatus status = ServiceStatus.of(members.stream().map(Member::info).toList());
        Optional<ReceivedReport> last = status.newest(ServiceReport.Service.REHEARSAL);
        String schedule = "archive.rehearsal.schedule=0 4 * * *";
        Remedy rehearse =
                check.orInChart(
                        Remedy.clusterctl("rehearse PLACE")
                                .noting("PLACE is the archive; run it on a schedule"),
                        schedule,
                        "the item passes after the first rehearsal");
        String byHand = "restore a backup into another cluster yourself, and add --skip rehearsal";
        if (last.isPresent()) {
            long ageMs = status.nowMs() - last.get().receivedMs();
            if (ageMs > TimeUnit.DAYS.toMillis(REHEARSAL_DAYS_MAX)) {
                check.fail(
                        "REHEARSAL_OLD",
                        "archive",
                        "the last rehearsal was "
                                + TimeUnit.MILLISECONDS.toDays(ageMs)
                                + " days ago",
                        rehearse);
            }
        } else if (members.stream().noneMatch(BackupItems::recordsRehearsals)) {
            check.unknown(
                    "cluster",
                    "only Dunlin 1.1.0 and later keep a record of rehearsals",
                    Remedy.NONE.noting("upgrade the nodes; or " + byHand));
        } else if (hasArchive(check)) {
            check.fail("NO_REHEARSAL", "archive", "no restore of it was rehearsed", rehearse);
        } else {
            check.unknown(
                    "cluster",
                    "it has no archive, and only the rehearsal of an archive is recorded",
                    check.orInChart(
                            Remedy.clusterctl("archive PLACE")
                                    .noting("keep this running, and then rehearse; or " + byHand),
                            "archive.enabled=true," + schedule,
                            "it needs backup.s3.url or backup.existingClaim; or " + byHand));
        }
    }

    /// The field came in the same release. The version does not tell, because 3d15536b is a 1.1.0-SNAPSHOT.
    private static boolean recordsRehearsals(Member node) {
        return node.info().containsKey(CopyAge.TIME_FIELD);
    }

    private static boolean hasArchive(Inspection check) {
        return FeedSummary.of(check.snapshot()).archiveLagMs() >= 0;
    }
}
