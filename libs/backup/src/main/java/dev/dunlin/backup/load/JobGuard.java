// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.ReceivedLoad;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// Keeps a restore or import Job of the Helm chart from loading twice, which would replace newer data.
///
/// Helm and Argo CD recreate a deleted Job, and so does a rollback. Only the cluster knows that it has run: the Job is the caller in
/// the nodes' record of the load (ADR 119).
///
/// Thread: the command's.
public final class JobGuard {
    /// The chart sets it to the Job's identity. Unlike an option, it does not stop the image of 1.3.0.
    public static final String VARIABLE = "DUNLIN_JOB";

    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private JobGuard() {}

    /// Throws [BackupException] if a node has recorded a load of `job`, however that has ended.
    public static void requireFirstRun(String job, Servers target, Progress progress)
            throws IOException {
        List<HostPort> primaries =
                target.withRetries(progress, target::shards).stream().map(Shard::address).toList();
        try (Servers impatient = target.impatient(SILENCE_MAX)) {
            for (HostPort node :
                    Stream.concat(primaries.stream(), target.members().stream())
                            .distinct()
                            .toList()) {
                List<ReceivedLoad> loads = List.of();
                try (Link link = impatient.connect(node)) {
                    loads = ReceivedLoad.of(link.info("cluster").fields());
                } catch (IOException e) {
                    // The load does not need a replica, and several nodes have each record.
                    if (primaries.contains(node)) {
                        throw e;
                    }
                    progress.note(
                            "warning: cannot ask "
                                    + node
                                    + " for earlier loads: "
                                    + e.getMessage());
                }
                requireNoRecord(job, loads);
            }
        }
    }

    private static void requireNoRecord(String job, List<ReceivedLoad> loads) throws IOException {
        for (ReceivedLoad load : loads) {
            if (load.report().subject().caller().equals(job)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "this Job has already run at "
                                + Instant.ofEpochMilli(load.unixMs())
                                + ", and a second run could replace newer data",
                        "remove the Job's values from the release (or, to run it again, raise restore.attempt or import.attempt)");
            }
        }
    }
}
