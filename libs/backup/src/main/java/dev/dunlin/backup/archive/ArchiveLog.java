// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/// The segments of an archive in its store. They are numbered, so only the newest must be searched for.
///
/// Thread: any.
public final class ArchiveLog {
    static final int DOWNLOADS_AT_ONCE = 16;

    /// So many damaged segments at the end do not keep earlier times from being restored.
    private static final int DAMAGED_MAX = 100;

    /// A segment whose checksum is right.
    @SuppressWarnings("ArrayRecordComponent") // It is not compared.
    record Stored(ArchiveIndex index, byte[] object) {}

    private final Store store;

    public ArchiveLog(Store store) {
        this.store = store;
    }

    /// {@return the number of the newest segment; -1 if the store has no archive}
    public long newest() throws IOException {
        for (String folder : folders().reversed()) {
            List<Long> numbers = segmentsAmong(store.list(folder).keySet());
            if (!numbers.isEmpty()) {
                return numbers.getLast();
            }
        }
        return -1;
    }

    /// {@return the same} While the log grows from a segment that was seen before, that takes one short listing.
    long newestSince(long seen) throws IOException {
        List<Long> later = listFrom(seen + 1);
        return later.isEmpty() || (later.getLast() + 1) % LogNames.SEGMENTS_IN_FOLDER == 0
                ? newest()
                : later.getLast();
    }

    /// {@return the segments that exist, from this one to the end of its folder}
    List<Long> listFrom(long sequence) throws IOException {
        return segmentsAmong(
                store.listAfter(LogNames.folderOf(sequence), LogNames.prefixOf(sequence)).keySet());
    }

    private static List<Long> segmentsAmong(Set<String> names) {
        return names.stream().filter(LogNames.SEGMENT).map(LogNames::numberOf).toList();
    }

    private List<String> folders() throws IOException {
        return store.list(LogNames.ROOT).keySet().stream()
                .filter(LogNames.FOLDER)
                .map(name -> LogNames.ROOT + name)
                .toList();
    }

    /// {@return the newest index, without the times that need a missing or corrupt object; empty without an archive}
    ///
    /// It lists the whole log. Of corrupt objects, it knows those that an archiver has found.
    public Optional<ArchiveIndex> index(Progress progress) throws IOException {
        return new ArchiveSurvey(store, progress).listed();
    }

    /// {@return the newest index that can be read, as it is stored; empty without an archive}
    Optional<ArchiveIndex> storedIndex(Progress progress) throws IOException {
        return readableUpTo(newest(), e -> progress.note("warning: " + e.getMessage()))
                .map(Stored::index);
    }

    /// {@return the last segment up to this one that can be read; empty for -1}
    ///
    /// @param skipped gets the damage of each later one
    Optional<Stored> readableUpTo(long newest, Consumer<BackupException> skipped)
            throws IOException {
        for (long sequence = newest; sequence >= 0; sequence--) {
            try {
                return Optional.of(read(sequence));
            } catch (BackupException e) {
                if (e.kind() != BackupException.Kind.DAMAGED
                        || sequence == 0
                        || newest - sequence == DAMAGED_MAX) {
                    throw e;
                }
                skipped.accept(e);
            }
        }
        return Optional.empty();
    }

    /// {@return the same as [ArchiveSurvey#forRestore]} Throws if the store has no archive.
    ArchiveIndex requireIndex(Progress progress) throws IOException {
        return new ArchiveSurvey(store, progress)
                .forRestore()
                .orElseThrow(() ->
                        new BackupException(
                                BackupException.Kind.NOT_FOUND,
                                "there is no archive in " + store.address(""),
                                "name the archive's location; a backup is restored without --to-time"));
    }

    /// Gets segments in their order.
    @FunctionalInterface
    interface Visitor {
        /// {@return whether to go on}
        boolean visit(Stored segment) throws IOException;
    }

    /// Reads the segments from `first` to `last`, and checks that each continues the one before.
    ///
    /// @return false if the visitor has stopped
    boolean forEach(long first, long last, Visitor visitor) throws IOException {
        long previousSum = -1;
        for (long next = first; next <= last; next += DOWNLOADS_AT_ONCE) {
            List<Long> numbers =
                    LongStream.rangeClosed(next, Math.min(last, next + DOWNLOADS_AT_ONCE - 1))
                            .boxed()
                            .toList();
            // Damage counts only if the visitor gets that far.
            for (Servers.Attempt<Stored> fetched :
                    Parallel.map(numbers, DOWNLOADS_AT_ONCE, this::fetch)) {
                Stored segment = fetched.run();
                if (previousSum >= 0 && segment.index().previousSum() != previousSum) {
                    throw damaged(
                            segment.index().sequence(), "does not continue the segment before it");
                }
                previousSum = Segment.sum(segment.object());
                if (!visitor.visit(segment)) {
                    return false;
                }
            }
        }
        return true;
    }

    private Servers.Attempt<Stored> fetch(long sequence) throws IOException {
        try {
            Stored segment = read(sequence);
            return () -> segment;
        } catch (BackupException e) {
            return () -> {
                throw e;
            };
        }
    }

    Stored read(long sequence) throws IOException {
        return parse(
                sequence,
                store.readAll(LogNames.pathOf(sequence))
                        .orElseThrow(() -> damaged(sequence, "is missing")));
    }

    /// Throws if the object is not this segment.
    Stored parse(long sequence, byte[] object) throws BackupException {
        ArchiveIndex index;
        try {
            index = Segment.verify(object);
        } catch (IOException e) {
            BackupException failure = damaged(sequence, "cannot be read: " + e.getMessage());
            failure.initCause(e);
            throw failure;
        }
        if (index.sequence() != sequence) {
            throw damaged(sequence, "is a copy of another segment");
        }
        return new Stored(index, object);
    }

    BackupException damaged(long sequence, String why) {
        return new BackupException(
                BackupException.Kind.DAMAGED,
                "the archive is damaged: " + store.address(LogNames.pathOf(sequence)) + " " + why,
                Advice.of(
                        "restore an earlier time, or one after the next base; ",
                        clusterctl("backup PLACE --verify"),
                        " names them"));
    }

    /// Deletes the earlier segments, and the proposals that are left of them.
    void deleteBefore(long sequence) throws IOException {
        Predicate<String> earlier =
                LogNames.SEGMENT
                        .or(LogNames.PROPOSAL)
                        .and(name -> LogNames.numberOf(name) < sequence);
        for (String folder : folders()) {
            if (folder.compareTo(LogNames.folderOf(sequence - 1)) <= 0) {
                store.delete(folder, earlier);
            }
        }
    }
}
