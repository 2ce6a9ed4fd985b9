// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceReport.Service;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Turns what followers and rehearsals have reported into findings (ADR 74).
///
/// A reported next step is only a note. It never becomes the command of a remedy, because a user with few rights can
/// send a report.
final class ServiceChecks {
    private static final Remedy STATUS =
            Remedy.clusterctl("standby status").noting("that prints the next steps");

    private ServiceChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        ServiceStatus status = ServiceStatus.of(infos(snapshot));
        List<Finding> findings = new ArrayList<>();
        Optional<Finding> kept =
                hazard(status, Problem.Code.SOURCE_LACKS_WRITES, Check.SOURCE_LACKS_WRITES);
        for (Service service : List.of(Service.ARCHIVE, Service.STANDBY)) {
            for (ServiceReport report : status.current(service)) {
                report.problems().stream()
                        .filter(problem -> problem.code() == Problem.Code.NONE)
                        .forEach(problem ->
                                findings.add(finding(report, problem, kept.isPresent())));
            }
        }
        hazard(status, Problem.Code.BOTH_ACTIVE, Check.BOTH_ACTIVE).ifPresent(findings::add);
        kept.ifPresent(findings::add);
        FeedSummary feed = FeedSummary.of(snapshot);
        // Without a primary that answers, the archive's lag is unknown.
        if (!feed.roles().isEmpty() && status.hasEmptyArchive(feed.archiveLagMs())) {
            findings.add(withoutPosition(snapshot, status));
        }
        // Its advice to rejoin the standby would replace the only copy.
        if (kept.isEmpty()
                && infos(snapshot).stream()
                        .anyMatch(info -> info.containsKey(ServiceStatus.STANDBY_MISSING_FIELD))) {
            findings.add(
                    new Finding(
                            Check.STANDBY_MISSING,
                            Severity.WARN,
                            "cluster",
                            "no standby gets the writes of this active cluster"
                                    + lastSign(snapshot, Service.STANDBY),
                            Remedy.clusterctl("standby status")
                                    .noting(
                                            "start a follower, or rejoin the other cluster;"
                                                    + " standby end turns this check off")));
        }
        status.newest(Service.REHEARSAL)
                .map(last -> rehearsal(snapshot, last))
                .ifPresent(findings::add);
        return findings;
    }

    /// The nodes keep the archive's position with their data. If they have lost that, they may still know of its base backups.
    private static Finding withoutPosition(ClusterSnapshot snapshot, ServiceStatus status) {
        long sinceMs = status.newest(Service.ARCHIVE).map(ReceivedReport::sinceMs).orElse(0L);
        String cause = lastSign(snapshot, Service.ARCHIVE);
        return ProtectionChecks.newestArchive(snapshot)
                .filter(base -> base.timeMs() >= sinceMs)
                .map(base ->
                        new Finding(
                                Check.ARCHIVE_LAGGING,
                                Severity.WARN,
                                "cluster",
                                "the archive has restore points, but does not follow the nodes' present data"
                                        + cause,
                                Remedy.clusterctl("backup", base.place(), "--list")
                                        .noting(
                                                "this shows the times that can be restored; restore what is missing before you start the archiver again")))
                .orElseGet(() ->
                        new Finding(
                                Check.ARCHIVE_EMPTY,
                                Severity.WARN,
                                "cluster",
                                "the nodes know of no restore point of this cluster" + cause,
                                // The nodes learn the location only with the first base backup.
                                Remedy.clusterctl("archive", "PLACE")
                                        .noting(
                                                Advice.of(
                                                        "unless its first base backup is still running; archive --end turns this check off."
                                                                + " If the nodes have lost all their files, earlier restore points are listed by ",
                                                        Advice.clusterctl(
                                                                "backup PLACE --list")))));
    }

    /// {@return the cause to append to a finding about a lag; may be empty} It outlasts the follower that reported it.
    static String lastSign(ClusterSnapshot snapshot, Service service) {
        ServiceStatus status = ServiceStatus.of(infos(snapshot));
        ReceivedReport last = status.newest(service).orElse(null);
        if (last == null
                || status.current(service).stream().anyMatch(each -> each.state().isRunning())) {
            return "";
        }
        return (last.report().state().isRunning()
                        ? "; its follower has not reported since "
                        : "; its follower exited at ")
                + time(last.receivedMs())
                + last.report().problems().stream()
                        .filter(problem -> problem.kind() == Problem.Kind.ERROR)
                        .findFirst()
                        .map(problem -> ": " + problem.whatWithoutAdvice())
                        .orElse("");
    }

    /// {@return one finding, however many followers report it} Its remedy is right for either cluster of the pair.
    private static Optional<Finding> hazard(ServiceStatus status, Problem.Code code, Check check) {
        return status.current(Service.STANDBY).stream()
                .flatMap(report -> report.problems().stream())
                .filter(problem -> problem.code() == code)
                .findFirst()
                .map(problem ->
                        new Finding(
                                check,
                                Severity.ERROR,
                                "pair",
                                "a follower reports: " + problem.whatWithoutAdvice(),
                                STATUS));
    }

    /// @param keepsSlots whether the standby does. Then `standby status` has the follower's commands, with the right clusters
    private static Finding finding(ServiceReport report, Problem problem, boolean keepsSlots) {
        boolean refers = keepsSlots && report.service() == Service.STANDBY && problem.hasCommands();
        Check check =
                switch (problem.kind()) {
                    case ERROR -> Check.FOLLOWER_FAILING;
                    case DAMAGE -> Check.ARCHIVE_DAMAGED;
                    case LIMIT -> Check.ARCHIVE_STORE_LIMITED;
                    case GAP -> Check.ARCHIVE_GAP;
                    case SPACE -> Check.ARCHIVE_SHORT_OF_SPACE;
                    case SHARED_DISK -> Check.ARCHIVE_ON_NODE_DISK;
                };
        return new Finding(
                check,
                problem.kind() == Problem.Kind.LIMIT || problem.kind() == Problem.Kind.SHARED_DISK
                        ? Severity.INFO
                        : Severity.WARN,
                report.service().word()
                        + " follower "
                        + report.process()
                        + " ("
                        + report.state().word()
                        + ")",
                refers ? Advice.of(problem.whatWithoutAdvice()) : problem.statement(),
                refers ? STATUS : Remedy.NONE.noting(problem.advice()));
    }

    private static Finding rehearsal(ClusterSnapshot snapshot, ReceivedReport last) {
        String subject = "the rehearsal of " + time(last.receivedMs());
        if (!last.report().problems().isEmpty()) {
            Problem cause = last.report().problems().getFirst();
            return new Finding(
                    Check.REHEARSAL_FAILED,
                    Severity.WARN,
                    "archive",
                    Advice.of(subject + " failed: ", cause.statement()),
                    Remedy.clusterctl(
                                    "rehearse",
                                    ProtectionChecks.archivePlace(snapshot),
                                    "--seed",
                                    "HOST:PORT")
                            .noting(cause.advice()));
        }
        ServiceReport.Result result = last.report().result();
        return new Finding(
                Check.REHEARSAL_PASSED,
                Severity.INFO,
                "archive",
                String.format(
                        Locale.ROOT,
                        "%s restored %d keys as of %s in %.1f s",
                        subject,
                        result.keys(),
                        time(result.restoredMs()),
                        result.durationMs() / 1e3),
                Remedy.NONE);
    }

    private static List<Map<String, String>> infos(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream().map(snapshot::infoOf).toList();
    }

    private static Instant time(long unixMs) {
        return Instant.ofEpochSecond(unixMs / 1000);
    }
}
