// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.retention.Retention;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Deletes what a stored index no longer needs. No later index needs it, so a displaced archiver may finish this.
///
/// Thread: any.
///
/// @param stored the index of a segment that is in the store
/// @param expired those of its retired bases that no restore reads any more
/// @param keepFromMs the Unix time from which retention keeps everything
record Pruning(
        Store store, ArchiveIndex stored, List<ArchiveIndex.Retired> expired, long keepFromMs) {
    /// @param notes gets a line for each backup
    void run(Consumer<String> notes) throws IOException {
        if (stored.bases().isEmpty()) {
            return;
        }
        List<ArchiveIndex.Base> needed =
                Stream.concat(
                                stored.withoutRetired(expired).retired().stream()
                                        .map(ArchiveIndex.Retired::base),
                                stored.bases().stream())
                        .toList();
        var catalog = new Catalog(store);
        new ArchiveLog(store).deleteBefore(needed.getFirst().firstSegment());
        for (ArchiveIndex.Retired retired : expired) {
            notes.accept("deleting the base backup " + retired.base().name() + " and its log");
            catalog.named(retired.base().name()).delete();
        }
        Instant newest = Instant.ofEpochMilli(needed.getLast().fromMs());
        for (String name : catalog.namesBefore(newest)) {
            if (needed.stream().noneMatch(base -> base.name().equals(name))) {
                StoredBackup backup = catalog.named(name);
                if (isAbandoned(backup, newest)) {
                    notes.accept(
                            "deleting the backup " + name + ", which the archive does not use");
                    backup.delete();
                }
            }
        }
    }

    /// An archiver that began a base before the oldest one in the index can no longer add it. A user's complete backup
    /// always stays.
    private boolean isAbandoned(StoredBackup backup, Instant newestBase) throws IOException {
        Instant time = backup.time().orElseThrow();
        if (!backup.isComplete()
                && backup.exists()
                && time.plus(Retention.RUNNING_MAX).isBefore(newestBase)) {
            return true;
        }
        return time.toEpochMilli() < keepFromMs
                && backup.archiveSegment().orElse(Long.MAX_VALUE) <= stored.firstSegment();
    }
}
