// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Looks for damage in the objects that an index names. A failure of the store is thrown, and never counts as damage.
///
/// Thread: any.
final class DamageSearch {
    private static final int LISTINGS_AT_ONCE = 8;

    private final Store store;
    private final ArchiveLog log;
    private final ArchiveIndex index;
    private final long nowMs;

    /// @param index one whose segment is stored
    DamageSearch(Store store, ArchiveIndex index, long nowMs) {
        this.store = store;
        this.log = new ArchiveLog(store);
        this.index = index;
        this.nowMs = nowMs;
    }

    /// {@return what is missing from this segment on} It reads no data.
    CheckState.Result missingFrom(long first) throws IOException {
        List<Damage> found = new ArrayList<>(missingBases(first).damage());
        List<Long> starts =
                LongStream.iterate(
                                first, start -> start <= index.sequence(), DamageSearch::nextFolder)
                        .boxed()
                        .toList();
        Parallel.map(starts, LISTINGS_AT_ONCE, this::missingInFolder).forEach(found::addAll);
        return new CheckState.Result(Damage.Kind.MISSING, first, index.sequence(), found);
    }

    /// {@return the same, as if the log were whole}
    CheckState.Result missingBases(long first) throws IOException {
        List<Damage> found =
                Parallel.map(basesIn(first, index.sequence()), LISTINGS_AT_ONCE, this::missing)
                        .stream()
                        .flatMap(Optional::stream)
                        .toList();
        return new CheckState.Result(Damage.Kind.MISSING, first, index.sequence(), found);
    }

    private Optional<Damage> missing(ArchiveIndex.Base base) throws IOException {
        return new Catalog(store).named(base.name()).state() == StoredBackup.State.COMPLETE
                ? Optional.empty()
                : Optional.of(Damage.ofBase(Damage.Kind.MISSING, base, nowMs));
    }

    private static long nextFolder(long sequence) {
        return (sequence / LogNames.SEGMENTS_IN_FOLDER + 1) * LogNames.SEGMENTS_IN_FOLDER;
    }

    private List<Damage> missingInFolder(long first) throws IOException {
        long end = Math.min(nextFolder(first), index.sequence() + 1);
        List<Damage> found = new ArrayList<>();
        long expected = first;
        for (long present :
                Stream.concat(
                                log.listFrom(first).stream().filter(each -> each < end),
                                Stream.of(end))
                        .toList()) {
            if (present > expected) {
                found.add(Damage.ofSegments(Damage.Kind.MISSING, expected, present - 1, nowMs));
            }
            expected = present + 1;
        }
        return found;
    }

    private List<ArchiveIndex.Base> basesIn(long first, long last) {
        return index.bases().stream()
                .filter(base -> base.firstSegment() >= first && base.firstSegment() <= last)
                .toList();
    }

    /// How fast data is read.
    interface Pace {
        int segmentsAtOnce();

        /// Called for each segment. It may wait.
        void afterSegment(int bytes) throws IOException;

        void verify(StoredBackup base) throws IOException;
    }

    /// What is kept of a segment that was read.
    private sealed interface Read {
        record Whole(long previousSum, long sum) implements Read {}

        enum Failed implements Read {
            MISSING,
            CORRUPT
        }
    }

    /// {@return what is corrupt in these segments, and in the bases that begin there} It skips what is missing.
    CheckState.Result corruptIn(long first, long last, Pace pace) throws IOException {
        List<Damage> found = new ArrayList<>();
        Read before = first > index.firstSegment() ? read(first - 1, pace) : Read.Failed.MISSING;
        long sequence = first;
        for (Read read :
                Parallel.map(
                        LongStream.rangeClosed(first, last).boxed().toList(),
                        pace.segmentsAtOnce(),
                        each -> read(each, pace))) {
            if (read == Read.Failed.CORRUPT
                    || (before instanceof Read.Whole earlier
                            && read instanceof Read.Whole later
                            && earlier.sum() != later.previousSum())) {
                found.add(Damage.ofSegments(Damage.Kind.CORRUPT, sequence, sequence, nowMs));
            }
            before = read;
            sequence++;
        }
        for (ArchiveIndex.Base base : basesIn(first, last)) {
            if (isCorrupt(base, pace)) {
                found.add(Damage.ofBase(Damage.Kind.CORRUPT, base, nowMs));
            }
        }
        return new CheckState.Result(Damage.Kind.CORRUPT, first, last, found);
    }

    private Read read(long sequence, Pace pace) throws IOException {
        byte[] object = store.readAll(LogNames.pathOf(sequence)).orElse(null);
        pace.afterSegment(object == null ? 0 : object.length);
        if (object == null) {
            return Read.Failed.MISSING;
        }
        try {
            return new Read.Whole(
                    log.parse(sequence, object).index().previousSum(), Segment.sum(object));
        } catch (BackupException _) {
            return Read.Failed.CORRUPT;
        }
    }

    private boolean isCorrupt(ArchiveIndex.Base base, Pace pace) throws IOException {
        try {
            pace.verify(new Catalog(store).named(base.name()));
            return false;
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.DAMAGED) {
                throw e;
            }
            return missing(base).isEmpty();
        }
    }
}
