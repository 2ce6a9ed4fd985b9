// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Tells all nodes of a cluster how a backup has ended, for `clusterctl check` and the alerts (ADR 58).
///
/// Other servers refuse the report, which changes nothing.
///
/// Thread: the caller's.
public record BackupReport(Servers servers, Progress progress) {
    /// @param place the address of the store
    public void made(String place, Backup.Made backup) {
        report(place, KnownCopy.Kind.BACKUP, backup);
    }

    /// Same, for a base backup of an archive.
    public void madeBase(String place, Backup.Made backup) {
        report(place, KnownCopy.Kind.ARCHIVE, backup);
    }

    private void report(String place, KnownCopy.Kind kind, Backup.Made backup) {
        List<List<Object>> commands = new ArrayList<>();
        commands.add(
                List.of(
                        "REPLCONF",
                        BackupStatus.MADE_OPTION,
                        Instant.now().getEpochSecond(),
                        "place",
                        place));
        if (KnownCopy.isPlace(place)) {
            long timeMs = backup.stored().time().orElseGet(Instant::now).toEpochMilli();
            commands.add(
                    List.of(
                            "REPLCONF",
                            KnownCopy.OPTION,
                            new KnownCopy(kind, place, timeMs, backup.parts())
                                    .shortened()
                                    .encode()));
        }
        try {
            tell(commands);
        } catch (IOException e) {
            progress.note(
                    "warning: "
                            + commandName("check")
                            + " will not know of this backup: "
                            + e.getMessage());
        }
    }

    /// @throws IOException when no seed answers
    public void failed() throws IOException {
        tell(
                List.of(
                        List.of(
                                "REPLCONF",
                                BackupStatus.FAILED_OPTION,
                                Instant.now().getEpochSecond())));
    }

    private void tell(List<List<Object>> commands) throws IOException {
        for (HostPort node : servers.members()) {
            try {
                for (List<Object> command : commands) {
                    servers.ask(node, link -> link.attempt(command.toArray()));
                }
            } catch (IOException e) {
                progress.note(
                        "warning: " + node + " was not told of this backup: " + e.getMessage());
            }
        }
    }
}
