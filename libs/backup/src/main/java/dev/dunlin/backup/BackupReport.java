// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.time.Instant;

/// Tells all nodes of a cluster how a backup has ended, for `clusterctl check` and the alerts (ADR 58).
///
/// Other servers and earlier releases refuse the report, which changes nothing.
///
/// Thread: the caller's.
public record BackupReport(Servers servers, Progress progress) {
    /// @param place the address of the store
    public void made(String place) {
        try {
            tell(
                    "REPLCONF",
                    BackupStatus.MADE_OPTION,
                    Instant.now().getEpochSecond(),
                    "place",
                    place);
        } catch (IOException e) {
            progress.note(
                    "warning: clusterctl check will not know of this backup: " + e.getMessage());
        }
    }

    /// @throws IOException when no seed answers
    public void failed() throws IOException {
        tell("REPLCONF", BackupStatus.FAILED_OPTION, Instant.now().getEpochSecond());
    }

    private void tell(Object... command) throws IOException {
        for (HostPort node : servers.members()) {
            try {
                servers.ask(node, link -> link.attempt(command));
            } catch (IOException e) {
                progress.note(
                        "warning: " + node + " was not told of this backup: " + e.getMessage());
            }
        }
    }
}
