// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Tells all nodes of a cluster that a rehearsal has just ended, for `clusterctl check` and the alerts.
///
/// Thread: the caller's.
public record RehearsalReport(Servers servers, Progress progress) {
    public void passed(Instant restored, Duration took, long keys) {
        send(List.of(), new ServiceReport.Result(restored.toEpochMilli(), took.toMillis(), keys));
    }

    public void failed(Duration took, IOException cause) {
        send(
                List.of(BackupException.of(cause).problem()),
                new ServiceReport.Result(0, took.toMillis(), 0));
    }

    /// It names no process, so each result replaces the one before it.
    private void send(List<Problem> problems, ServiceReport.Result result) {
        var report =
                new ServiceReport(
                        ServiceReport.Service.REHEARSAL,
                        "",
                        ServiceReport.State.EXITED,
                        problems,
                        result);
        ReportLinks.sendOnce(servers, report)
                .ifPresent(e ->
                        progress.note(
                                "warning: "
                                        + commandName("check")
                                        + " will not know of this rehearsal: "
                                        + e.getMessage()));
    }
}
