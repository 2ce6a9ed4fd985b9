// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.ReportedLosses;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// Where the keys of a load come from.
///
/// @param time up to when it has the writes; empty if that is not known before it is read
public record LoadSource(Kind kind, String name, ClusterTag cluster, Optional<Instant> time) {
    public enum Kind {
        BACKUP,
        ARCHIVE,
        FILE,
        SERVER,
        /// A server whose later writes are copied too.
        FOLLOWED_SERVER,
        SET_ASIDE
    }

    /// @param logEnd up to when an archive's log is replayed; empty for the backup alone
    public static LoadSource of(StoredBackup backup, Optional<Instant> logEnd) throws IOException {
        return logEnd.isPresent()
                ? new LoadSource(
                        Kind.ARCHIVE, backup.address() + " and its log", backup.cluster(), logEnd)
                : new LoadSource(Kind.BACKUP, backup.address(), backup.cluster(), backup.time());
    }

    /// Call it when all keys of these slots are loaded. That may end a finding `DATA_LOST` (ADR 72).
    public void reportLoaded(
            Servers target, ChosenSlots slots, LoadCounts counts, Progress progress) {
        time.ifPresent(until ->
                new ReportedLosses(target)
                        .restored(cluster, slots, until, counts.kept().sum(), progress));
    }

    public static LoadSource ofFetchedCopy(String path) {
        return new LoadSource(Kind.SET_ASIDE, path, ClusterTag.NONE, Optional.empty());
    }

    public static LoadSource ofFiles(String names) {
        return new LoadSource(Kind.FILE, names, ClusterTag.NONE, Optional.empty());
    }
}
