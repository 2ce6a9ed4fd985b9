// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Compares the newest index of an archive with its store, for `--list`, `--verify` and a restore.
///
/// Thread: one. An archiver may write and delete meanwhile.
public final class ArchiveSurvey {
    private final Store store;
    private final ArchiveLog log;
    private final Progress progress;
    private final Map<Long, Long> untilMsBySegment = new HashMap<>();

    /// An archive without damage.
    public record Intact(
            StoredBackup newestBase,
            int bases,
            long segments,
            List<ArchiveIndex.Interval> restorable) {}

    public ArchiveSurvey(Store store, Progress progress) {
        this.store = store;
        this.log = new ArchiveLog(store);
        this.progress = progress;
    }

    /// {@return the index from which a restore chooses its base; empty without an archive}
    ///
    /// A restore checks all that it reads. So it may try a damaged log, and a corrupt base that has no intact one
    /// before it. It then names the object, or succeeds because that was repaired.
    Optional<ArchiveIndex> forRestore() throws IOException {
        ArchiveIndex stored = log.storedIndex(progress).orElse(null);
        if (stored == null) {
            return Optional.empty();
        }
        CheckState.Result missing = search(stored).missingBases(stored.firstSegment());
        CheckState gone = CheckState.NONE.with(missing);
        CheckState all = stored.checks().with(missing);
        List<ArchiveIndex.Base> leading =
                stored.bases().stream().takeWhile(all::isDamaged).toList();
        return Optional.of(
                stored.onlyWith(base -> !(leading.contains(base) ? gone : all).isDamaged(base)));
    }

    /// See [ArchiveLog#index].
    Optional<ArchiveIndex> listed() throws IOException {
        ArchiveIndex stored = log.storedIndex(progress).orElse(null);
        if (stored == null) {
            return Optional.empty();
        }
        ArchiveIndex index = stillKept(withMissing(stored));
        if (!index.checks().damage().isEmpty()) {
            progress.note("warning: " + describe(index));
        }
        return Optional.of(withoutDamagedTimes(index));
    }

    /// Reads all bases and the whole log, and throws if anything is damaged.
    ///
    /// @return empty if the store has no archive, or that has no base yet
    public Optional<Intact> verify() throws IOException {
        long newest = log.newest();
        ArchiveIndex index =
                log.readableUpTo(newest, _ -> {})
                        .map(ArchiveLog.Stored::index)
                        .orElse(ArchiveIndex.EMPTY);
        if (index.bases().isEmpty()) {
            return Optional.empty();
        }
        if (index.sequence() < newest) {
            index = index.skippingTo(newest, System.currentTimeMillis());
        }
        var pace =
                new FullSpeed(
                        progress.begin("checking the archive", newest + 1 - index.firstSegment()),
                        new Progress(progress::note));
        for (long first = index.firstSegment();
                first <= newest;
                first += LogNames.SEGMENTS_IN_FOLDER) {
            long last = Math.min(newest, first + LogNames.SEGMENTS_IN_FOLDER - 1);
            index = index.checked(search(index).corruptIn(first, last, pace));
        }
        index = stillKept(withMissing(index));
        if (!index.checks().damage().isEmpty()) {
            throw damaged(index);
        }
        if (index.bases().isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "retention has replaced all base backups while they were verified",
                    "try again, or raise --keep-days of " + commandName("archive"));
        }
        return Optional.of(
                new Intact(
                        new Catalog(store).named(index.bases().getLast().name()),
                        index.bases().size(),
                        newest + 1 - index.firstSegment(),
                        index.restorable()));
    }

    private BackupException damaged(ArchiveIndex index) throws IOException {
        List<ArchiveIndex.Interval> left = withoutDamagedTimes(index).restorable();
        for (ArchiveIndex.Interval interval : left) {
            progress.note(
                    "still restorable: "
                            + Instant.ofEpochMilli(interval.fromMs())
                            + " to "
                            + Instant.ofEpochMilli(interval.untilMs() - 1));
        }
        return new BackupException(
                BackupException.Kind.DAMAGED,
                describe(index) + (left.isEmpty() ? "; no time can be restored" : ""),
                "put the objects back if you can; a running "
                        + commandName("archive")
                        + " makes a new base where that helps");
    }

    private record FullSpeed(Progress.Phase phase, Progress quiet) implements DamageSearch.Pace {
        @Override
        public int segmentsAtOnce() {
            return ArchiveLog.DOWNLOADS_AT_ONCE;
        }

        @Override
        public void afterSegment(int bytes) {
            phase.done().increment();
            phase.bytes().add(bytes);
        }

        @Override
        public void verify(StoredBackup base) throws IOException {
            base.verify(quiet);
            phase.bytes().add(base.bytes());
        }
    }

    static String describe(ArchiveIndex index) {
        return "the archive is damaged: " + Damage.describe(index.checks().damage().reversed());
    }

    private DamageSearch search(ArchiveIndex index) {
        return new DamageSearch(store, index, System.currentTimeMillis());
    }

    private ArchiveIndex withMissing(ArchiveIndex index) throws IOException {
        return index.checked(search(index).missingFrom(index.firstSegment()));
    }

    /// {@return the index without what retention has dropped during the search}
    private ArchiveIndex stillKept(ArchiveIndex index) throws IOException {
        ArchiveIndex now =
                log.readableUpTo(log.newest(), _ -> {}).map(ArchiveLog.Stored::index).orElse(index);
        return index.onlyWith(now.bases()::contains).withChecks(index.checks());
    }

    /// A damaged base costs no time if the log leads there from an earlier one. A damaged segment costs the times up
    /// to the next base.
    private ArchiveIndex withoutDamagedTimes(ArchiveIndex index) throws IOException {
        ArchiveIndex usable = index.onlyWith(base -> !index.checks().isDamaged(base));
        List<ArchiveIndex.Base> bases = usable.bases();
        for (int i = 0; i < bases.size(); i++) {
            ArchiveIndex.Base base = bases.get(i);
            OptionalLong damaged = index.checks().firstDamageAfter(base);
            if (damaged.isPresent()) {
                long fromMs =
                        damaged.getAsLong() == base.firstSegment()
                                ? base.fromMs()
                                : Math.max(base.fromMs(), untilMs(damaged.getAsLong() - 1));
                long untilMs = i + 1 < bases.size() ? bases.get(i + 1).fromMs() : index.untilMs();
                usable =
                        fromMs < untilMs
                                ? usable.withGap(new ArchiveIndex.Interval(fromMs, untilMs))
                                : usable;
            }
        }
        return usable;
    }

    /// {@return how far the log goes with this segment; less if that cannot be read either}
    private long untilMs(long sequence) throws IOException {
        Long known = untilMsBySegment.get(sequence);
        if (known != null) {
            return known;
        }
        long untilMs = 0;
        try {
            untilMs = log.readableUpTo(sequence, _ -> {}).orElseThrow().index().untilMs();
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.DAMAGED) {
                throw e;
            }
        }
        untilMsBySegment.put(sequence, untilMs);
        return untilMs;
    }
}
