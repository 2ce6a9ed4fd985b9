// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// The segments of an archive in its store. They are numbered, so only the newest must be searched for.
///
/// Thread: any.
public final class ArchiveLog {
    private static final String ROOT = "log/";
    private static final int DOWNLOADS_AT_ONCE = 16;
    private static final int SEGMENTS_IN_FOLDER = 4096;
    private static final Pattern FOLDER = Pattern.compile("\\d{8}/");
    private static final Pattern FILE = Pattern.compile("\\d{12}\\.gz");

    /// So many damaged segments at the end do not keep earlier times from being restored.
    private static final int DAMAGED_MAX = 100;

    /// A segment whose checksum is right.
    @SuppressWarnings("ArrayRecordComponent") // It is not compared.
    record Stored(ArchiveIndex index, byte[] object) {}

    private final Store store;

    public ArchiveLog(Store store) {
        this.store = store;
    }

    private static String folderOf(long sequence) {
        return String.format(Locale.ROOT, "%s%08d/", ROOT, sequence / SEGMENTS_IN_FOLDER);
    }

    private static String fileOf(long sequence) {
        return String.format(Locale.ROOT, "%012d.gz", sequence);
    }

    /// {@return the number of the newest segment; -1 if the store has no archive}
    public long newest() throws IOException {
        for (String folder : folders().reversed()) {
            List<String> files =
                    store.list(ROOT + folder).keySet().stream()
                            .filter(FILE.asMatchPredicate())
                            .toList();
            if (!files.isEmpty()) {
                return Long.parseLong(files.getLast().replace(".gz", ""));
            }
        }
        return -1;
    }

    private List<String> folders() throws IOException {
        return store.list(ROOT).keySet().stream().filter(FOLDER.asMatchPredicate()).toList();
    }

    /// {@return the newest index that can be read, without the bases that are gone or damaged; empty if the store has no archive}
    public Optional<ArchiveIndex> index(Progress progress) throws IOException {
        long newest = newest();
        for (long sequence = newest; sequence >= 0; sequence--) {
            try {
                ArchiveIndex index = read(sequence).index();
                Set<String> complete = new HashSet<>();
                new Catalog(store)
                        .states()
                        .forEach((backup, state) ->
                                complete.add(
                                        state == StoredBackup.State.COMPLETE ? backup.name() : ""));
                return Optional.of(index.onlyWith(complete));
            } catch (BackupException e) {
                if (e.kind() != BackupException.Kind.DAMAGED
                        || sequence == 0
                        || newest - sequence == DAMAGED_MAX) {
                    throw e;
                }
                progress.note("warning: " + e.getMessage());
            }
        }
        return Optional.empty();
    }

    /// {@return the same as [#index]} Throws if the store has no archive.
    ArchiveIndex requireIndex(Progress progress) throws IOException {
        return index(progress)
                .orElseThrow(() ->
                        new BackupException(
                                BackupException.Kind.NOT_FOUND,
                                "there is no archive in " + store.address(""),
                                "name the place of clusterctl archive; a backup is restored without --to-time"));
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
        byte[] object;
        try (InputStream in = store.read(folderOf(sequence) + fileOf(sequence))) {
            object = in.readAllBytes();
        } catch (NoSuchFileException _) {
            throw damaged(sequence, "is missing");
        } catch (BackupException e) {
            throw e.kind() == BackupException.Kind.NOT_FOUND ? damaged(sequence, "is missing") : e;
        }
        ArchiveIndex index;
        try {
            index = Segment.verify(object);
        } catch (IOException e) {
            throw damaged(sequence, "cannot be read: " + e.getMessage());
        }
        if (index.sequence() != sequence) {
            throw damaged(sequence, "is a copy of another segment");
        }
        return new Stored(index, object);
    }

    BackupException damaged(long sequence, String why) {
        return new BackupException(
                BackupException.Kind.DAMAGED,
                "the archive is damaged: "
                        + store.address(folderOf(sequence) + fileOf(sequence))
                        + " "
                        + why,
                "restore an earlier time, or one after the next base; if it is the newest segment, delete it so that clusterctl archive can continue");
    }

    /// Fails if another archiver has written the segment.
    void write(long sequence, byte[] object) throws IOException {
        try (Store.Upload upload = store.writeNew(folderOf(sequence) + fileOf(sequence))) {
            upload.write(object, 0, object.length);
            upload.commit();
        }
    }

    /// Deletes the folders that have only earlier segments.
    void deleteBefore(long sequence) throws IOException {
        for (String folder : folders()) {
            if ((ROOT + folder).compareTo(folderOf(sequence)) < 0) {
                store.delete(ROOT + folder, FILE.asMatchPredicate());
            }
        }
    }
}
