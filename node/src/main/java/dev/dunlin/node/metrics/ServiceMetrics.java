// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceReport.Service;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.node.records.ServiceReports;
import java.util.List;
import java.util.Optional;

/// The metrics about what followers and rehearsals have reported to a node (ADR 74).
final class ServiceMetrics {
    private ServiceMetrics() {}

    static void write(Metrics page, ServiceReports.Facts facts) {
        ServiceStatus status = facts.status();
        page.gauges(
                "dunlin_reported_errors",
                Metrics.by(
                        "follower",
                        List.of(Service.ARCHIVE, Service.STANDBY),
                        Service::word,
                        service -> status.count(service, Problem.Kind.ERROR)),
                "Lasting errors that followers report.");
        page.gauge(
                "dunlin_archive_damaged",
                status.count(Service.ARCHIVE, Problem.Kind.DAMAGE) > 0,
                "Whether the archiver reports missing or damaged objects.");
        page.gauge(
                "dunlin_archive_store_limits",
                status.count(Service.ARCHIVE, Problem.Kind.LIMIT),
                "Features that the archive's store lacks.");
        page.gauge(
                "dunlin_archive_empty",
                facts.archiveEmpty(),
                "Whether an archive has no restorable time a minute after its first start; 0 on a replica.");
        page.gauge(
                "dunlin_standby_missing",
                facts.standbyMissing(),
                "Whether no standby gets the writes of this active primary.");
        rehearsal(page, status.newest(Service.REHEARSAL));
    }

    private static void rehearsal(Metrics page, Optional<ReceivedReport> last) {
        double endedSeconds = last.map(ReceivedReport::receivedMs).orElse(0L) / 1e3;
        boolean failed = last.filter(each -> !each.report().problems().isEmpty()).isPresent();
        ServiceReport.Result result =
                last.map(each -> each.report().result()).orElse(ServiceReport.Result.NONE);
        page.gauge(
                "dunlin_rehearsal_passed_timestamp_seconds",
                failed ? 0 : endedSeconds,
                "When the last rehearsal ended, if it passed; else 0.");
        page.gauge(
                "dunlin_rehearsal_failed_timestamp_seconds",
                failed ? endedSeconds : 0,
                "When the last rehearsal ended, if it failed; else 0.");
        page.gauge(
                "dunlin_rehearsal_restored_timestamp_seconds",
                result.restoredMs() / 1e3,
                "The time that the last rehearsal restored.");
        page.gauge(
                "dunlin_rehearsal_duration_seconds",
                result.durationMs() / 1e3,
                "How long the last rehearsal took.");
        page.gauge(
                "dunlin_rehearsal_keys", result.keys(), "Keys that the last rehearsal restored.");
    }
}
