// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.DiskReserve;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Predicate;

/// The files below one directory or S3 prefix. Paths are relative to it. The path of a directory
/// ends with a slash, and the path of the root is empty.
///
/// Thread: any; each stream and upload belongs to one thread.
public interface Store extends Closeable {
    /// A directory with more entries was not meant for backups.
    int ENTRIES_MAX = 200_000;

    /// A file that is being written. Closing it before [#commit] discards it.
    interface Upload extends Closeable {
        void write(byte[] bytes, int index, int count) throws IOException;

        /// Makes the file durable and visible.
        void commit() throws IOException;
    }

    /// The answer to a conditional write.
    enum Creation {
        CREATED,
        /// This is also the answer to a retry whose first attempt had succeeded.
        EXISTS,
        /// The store refuses the condition, and has written nothing.
        UNSUPPORTED
    }

    /// {@return a path as the user would write it}
    String address(String path);

    /// {@return the names and sizes of what is directly in a directory, nothing if there is no such
    /// directory}
    NavigableMap<String, Long> list(String folder) throws IOException;

    /// {@return the entries of [#list] whose names sort after this one}
    default NavigableMap<String, Long> listAfter(String folder, String name) throws IOException {
        return list(folder).tailMap(name, false);
    }

    /// Throws if the store is a directory that does not exist. A prefix of a bucket always exists.
    default void requireExisting() throws BackupException {}

    /// {@return what limits the writes to a directory; empty for a bucket}
    default Optional<DiskReserve> reserve() {
        return Optional.empty();
    }

    InputStream read(String path) throws IOException;

    /// {@return the whole file; empty if it does not exist}
    default Optional<byte[]> readAll(String path) throws IOException {
        try (InputStream in = read(path)) {
            return Optional.of(in.readAllBytes());
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (BackupException e) {
            if (e.kind() == BackupException.Kind.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    Upload write(String path) throws IOException;

    /// Same, for a file with password hashes. Where files have owners, only its owner may read it.
    default Upload writePrivate(String path) throws IOException {
        return write(path);
    }

    /// Writes a whole file, unless it exists. Some stores replace it all the same, which [StoreProbe] finds out.
    ///
    /// A write that has thrown may still take effect, at any later time.
    Creation create(String path, byte[] content) throws IOException;

    /// Writes a whole file, and replaces one that exists.
    void put(String path, byte[] content) throws IOException;

    /// Deletes one file, if it exists.
    void deleteFile(String path) throws IOException;

    /// Deletes the files of a directory whose names match, finished or not, and the directory if
    /// that leaves it empty.
    void delete(String folder, Predicate<String> names) throws IOException;

    /// Throws when a listing has grown beyond [#ENTRIES_MAX].
    default void requireFew(String folder, int entries) throws BackupException {
        if (entries > ENTRIES_MAX) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    address(folder) + " has more than " + ENTRIES_MAX + " entries",
                    "use a directory or prefix that holds only backups");
        }
    }
}
