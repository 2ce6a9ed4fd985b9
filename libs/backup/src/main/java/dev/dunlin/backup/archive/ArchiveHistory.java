// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.feed.FeedMarks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Reads the log of an archive for a [WriteSearch].
///
/// Thread: one.
public final class ArchiveHistory {
    private static final Duration PERIOD_DEFAULT = Duration.ofHours(1);

    private final ArchiveLog log;
    private final ArchiveIndex index;
    private final Progress progress;

    /// Throws if the store has no archive with a base backup.
    public ArchiveHistory(Store store, Progress progress) throws IOException {
        this.progress = progress;
        log = new ArchiveLog(store);
        index = log.requireIndex(progress);
        if (index.bases().isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the archive has no complete base backup yet",
                    "see the output of " + commandName("archive"));
        }
    }

    public boolean canRestore(Instant time) {
        return RestorePoint.at(index, time.toEpochMilli()).isPresent();
    }

    /// @param since null for an hour before the end
    /// @param until null for the end of the log
    /// @return the time from which on the log was searched
    public Instant search(@Nullable Instant since, @Nullable Instant until, WriteSearch search)
            throws IOException {
        long lastMs = until == null ? Long.MAX_VALUE : until.toEpochMilli();
        long endMs = Math.min(lastMs, index.untilMs());
        // A write may be almost a step later than its time.
        long wantedMs =
                since == null
                        ? endMs - PERIOD_DEFAULT.toMillis()
                        : since.toEpochMilli() - FeedMarks.TIME_STEP_MS + 1;
        long firstMs = Math.max(wantedMs, index.bases().getFirst().fromMs());
        warnOfGaps(firstMs, lastMs);
        ArchiveIndex.Base base = index.baseFor(firstMs);
        Progress.Phase phase =
                progress.begin("searching the log", Math.max(1, endMs - base.fromMs()));
        boolean _ =
                log.forEach(
                        base.firstSegment(),
                        index.sequence(),
                        segment -> {
                            long untilMs =
                                    Segment.read(
                                                    segment.object(),
                                                    change -> {
                                                        if (change.timeMs() >= firstMs
                                                                && change.timeMs() <= lastMs) {
                                                            search.accept(change);
                                                        }
                                                    })
                                            .untilMs();
                            phase.bytes().add(segment.object().length);
                            phase.done()
                                    .add(Math.max(0, untilMs - base.fromMs() - phase.done().sum()));
                            return untilMs <= lastMs;
                        });
        return Instant.ofEpochMilli(firstMs);
    }

    private void warnOfGaps(long firstMs, long lastMs) {
        for (ArchiveIndex.Interval gap : index.gaps()) {
            if (gap.untilMs() >= firstMs && gap.fromMs() <= lastMs) {
                progress.note(
                        "warning: the log lacks writes from "
                                + Instant.ofEpochMilli(gap.fromMs())
                                + " to "
                                + Instant.ofEpochMilli(gap.untilMs())
                                + ". It has a FLUSHALL and a new copy of some slots instead, which no client has sent");
            }
        }
    }
}
