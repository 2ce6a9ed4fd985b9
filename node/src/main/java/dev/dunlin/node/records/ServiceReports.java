// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What followers and rehearsals have reported (ADR 74). It is kept in `nodes.conf.services`, one report in a line.
///
/// No reply waits for the file. Every node has one, so the loss of one node's last change does no harm.
///
/// Thread: owned by the node's loop.
public final class ServiceReports {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceReports.class);

    /// What INFO and the metrics say.
    public record Facts(ServiceStatus status, boolean standbyMissing, boolean archiveEmpty) {
        public Map<String, String> fields() {
            Map<String, String> fields = new LinkedHashMap<>(status.fields());
            if (standbyMissing) {
                fields.put(ServiceStatus.STANDBY_MISSING_FIELD, "1");
            }
            return fields;
        }
    }

    private final StateFiles files;
    private final Path file;
    private final LongSupplier unixMs;
    private List<ReceivedReport> reports = List.of();

    ServiceReports(Settings settings, StateFiles files, LongSupplier unixMs) {
        this.files = files;
        this.unixMs = unixMs;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".services");
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(file)) {
            try {
                reports =
                        TextFiles.read(file)
                                .lines()
                                .flatMap(line -> ReceivedReport.parse(line).stream())
                                .toList();
            } catch (IOException e) {
                LOG.warn(
                        "the reports of followers are unknown file={} reason=\"{}\"",
                        file,
                        e.getMessage());
            }
        }
    }

    /// @param owner whether this node is a primary with slots
    /// @param readers how many followers read its log
    public Facts facts(FeedStatus feed, boolean owner, int readers) {
        ServiceStatus status = status();

        return new Facts(
                status,
                owner && status.lacksStandby(feed, readers),
                owner && status.hasEmptyArchive(feed.archiveLagMs()));
    }

    private ServiceStatus status() {
        return new ServiceStatus(reports, unixMs.getAsLong());
    }

    /// A running follower repeats its report every few seconds, so the file is written only when its state changes.
    public void add(ServiceReport report) {
        boolean repeated =
                report.state().isRunning()
                        && reports.stream()
                                .map(ReceivedReport::report)
                                .anyMatch(old ->
                                        old.process().equals(report.process())
                                                && old.state() == report.state());
        reports = status().adding(report);
        if (!repeated) {
            store();
        }
    }

    /// Forgets the reports about a cluster that this node has left.
    void forget() {
        if (!reports.isEmpty()) {
            reports = List.of();
            store();
        }
    }

    private void store() {
        files.replace(file, reports.stream().map(ReceivedReport::encode).toList());
    }
}
