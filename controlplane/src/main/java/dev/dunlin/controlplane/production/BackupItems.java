// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.ProtectionChecks;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.production.Inspection.Member;
import java.util.List;
import java.util.Optional;

/// The items about backups. Plain `check` judges those that exist; these rules also require that they exist.
final class BackupItems {

    private BackupItems() {}

    static void backups(Inspection check) {
        List<Member> members = check.members();
        // A node that is down may be the one that knows of a backup. The item is unknown then.
        if (ProtectionChecks.hasArchive(check.snapshot())
                || members.size() < check.snapshot().topology().nodes().size()) {
            return;
        }
        Optional<Finding> missing = ProtectionChecks.missingBackup(check.snapshot());
        if (members.stream().noneMatch(node -> node.info().containsKey(BackupStatus.MADE_FIELD))) {
            check.unknown(
                    "cluster",
                    "these servers keep no record of backups",
                    Remedy.NONE.noting("check your backups yourself, and add --skip backups"));
        } else if (missing.isPresent()) {
            fail(
                    check,
                    missing.get(),
                    "backup.schedule=0 2 * * *,backup.s3.url=s3://BUCKET/PREFIX",
                    "the item passes after the first backup");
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
        Optional<Finding> missing = ProtectionChecks.missingRehearsal(check.snapshot());
        String byHand = "restore a backup into another cluster yourself, and add --skip rehearsal";
        missing.ifPresent(finding ->
                fail(check, finding, schedule, "the item passes after the first rehearsal"));
        if (last.filter(
                        received ->
                                received.report().result().restoredMs() > 0
                                        && received.report().result().keys() == 0)
                .isPresent()) {
            check.note(
                    "REHEARSAL_EMPTY",
                    "archive",
                    "the last rehearsal restored 0 keys, so it says nothing about your data or the time of a restore",
                    Remedy.clusterctl("rehearse", ProtectionChecks.archivePlace(check.snapshot()))
                            .noting("when the cluster has its data"));
        }
        if (last.isPresent() || missing.isPresent()) {
            return;
        }
        if (!ProtectionChecks.recordsRehearsals(check.snapshot())) {
            check.unknown(
                    "cluster",
                    "only Dunlin nodes keep a record of rehearsals",
                    Remedy.NONE.noting(byHand));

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

    private static void fail(
            Inspection check, Finding finding, String chartValues, String chartNote) {
        check.add(
                new Remark(
                        finding.check().name(),
                        Finding.Severity.WARN,
                        finding.object(),
                        finding.seen(),
                        check.orInChart(finding.remedy(), chartValues, chartNote)));
    }
}
