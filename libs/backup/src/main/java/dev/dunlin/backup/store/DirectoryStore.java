// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.DiskReserve;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.ReserveRules.Use;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;

/// A store in a directory. Only the owner and the group may read its files, because they hold all
/// data. A write fails rather than take the [DiskReserve], and nothing is deleted to make room.
public final class DirectoryStore implements Store {
    private static final String UNFINISHED = ".part";
    private static final String UNFINISHED_SUFFIX = "(\\.[0-9a-f-]{36})?\\.part$";

    /// Syncing along the way keeps gigabytes of dirty pages from stalling the nodes that share the
    /// disk.
    private static final long SYNC_BYTES = 64 << 20;

    /// The disk is measured again after so many bytes, because others write to it too.
    private static final long MEASURED_BYTES = 4 << 20;

    private static final String MAKE_ROOM = "free disk space there, or use another directory";

    private final Path root;
    private final DiskReserve reserve;

    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
        reserve = new DiskReserve(this.root);
    }

    @Override
    public Optional<DiskReserve> reserve() {
        return Optional.of(reserve);
    }

    @Override
    public String address(String path) {
        return root.resolve(path).toString();
    }

    @Override
    public NavigableMap<String, Long> list(String folder) throws IOException {
        var entries = new TreeMap<String, Long>();
        if (Files.notExists(root.resolve(folder))) {
            return entries;
        }
        try (var files = Files.newDirectoryStream(root.resolve(folder))) {
            for (Path file : files) {
                // Unlike Files.size, this accepts that a running backup has renamed the file
                // meanwhile.
                entries.put(
                        file.getFileName() + (Files.isDirectory(file) ? "/" : ""),
                        file.toFile().length());
                requireFew(folder, entries.size());
            }
        } catch (NoSuchFileException _) {
            // Retention has just deleted the directory.
        }
        return entries;
    }

    @Override
    public void requireExisting() throws BackupException {
        if (Files.notExists(root)) {
            throw new BackupException(
                    BackupException.Kind.NOT_FOUND,
                    "there is no directory " + root,
                    "check the backup location; the first backup creates it");
        }
    }

    @Override
    public InputStream read(String path) throws IOException {
        return Files.newInputStream(root.resolve(path));
    }

    @Override
    public Upload write(String path) throws IOException {
        return write(path, UNFINISHED, DataFiles.PERMISSIONS, Use.BACKUP, Files::move);
    }

    @Override
    public Upload writePrivate(String path) throws IOException {
        return write(path, UNFINISHED, "rw-------", Use.BACKUP, Files::move);
    }

    /// A rename cannot refuse an existing name atomically, but a hard link can.
    @Override
    public Creation create(String path, byte[] content) throws IOException {
        try {
            writeWhole(path, content, DirectoryStore::link);
            return Creation.CREATED;
        } catch (LinkRefusedException e) {
            return e.getCause() instanceof FileAlreadyExistsException
                    ? Creation.EXISTS
                    : Creation.UNSUPPORTED;
        }
    }

    private static final class LinkRefusedException extends IOException {
        LinkRefusedException(Exception cause) {
            super(cause);
        }
    }

    private static void link(Path unfinished, Path target) throws IOException {
        try {
            Files.createLink(target, unfinished);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            throw new LinkRefusedException(e);
        }
    }

    @Override
    public void put(String path, byte[] content) throws IOException {
        writeWhole(
                path, content, (from, to) -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
    }

    /// Gives a finished file its name.
    @FunctionalInterface
    private interface Naming {
        void apply(Path unfinished, Path target) throws IOException;
    }

    private void writeWhole(String path, byte[] content, Naming naming) throws IOException {
        try (Upload upload =
                write(
                        path,
                        "." + UUID.randomUUID() + UNFINISHED,
                        DataFiles.PERMISSIONS,
                        Use.LOG,
                        naming)) {
            upload.write(content, 0, content.length);
            upload.commit();
        }
    }

    private Upload write(String path, String suffix, String permissions, Use use, Naming naming)
            throws IOException {
        // An empty directory of a refused backup would stay.
        long firstBytes = Math.min(MEASURED_BYTES, reserve.require(use, 1, MAKE_ROOM));
        Path unfinished = root.resolve(path + suffix);
        Path folder = Files.createDirectories(Objects.requireNonNull(unfinished.getParent()));
        FileChannel file =
                FileChannel.open(
                        unfinished,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(permissions)));
        return new Upload() {
            private long unsynced;
            private long allowed = firstBytes;

            // The disk takes what was written while more is read from the node.
            private Future<Boolean> syncing = CompletableFuture.completedFuture(true);

            private void beginSync() throws IOException {
                Parallel.result(syncing);
                var sync =
                        new FutureTask<>(() -> {
                            file.force(false);
                            return true;
                        });
                Thread.ofPlatform().daemon().name("sync").start(sync);
                syncing = sync;
            }

            @Override
            public void write(byte[] bytes, int index, int count) throws IOException {
                if (count > allowed) {
                    allowed =
                            Math.min(
                                    count + MEASURED_BYTES, reserve.require(use, count, MAKE_ROOM));
                }
                allowed -= count;
                try {
                    var rest = ByteBuffer.wrap(bytes, index, count);
                    while (rest.hasRemaining()) {
                        unsynced += file.write(rest);
                    }
                    if (unsynced >= SYNC_BYTES) {
                        beginSync();
                        unsynced = 0;
                    }
                } catch (InterruptedIOException e) {
                    throw e;
                } catch (IOException e) {
                    throw new BackupException(
                            BackupException.Kind.FAILED,
                            "cannot write " + address(path) + ": " + e.getMessage(),
                            MAKE_ROOM);
                }
            }

            @Override
            public void commit() throws IOException {
                Parallel.result(syncing);
                file.force(true);
                naming.apply(unfinished, root.resolve(path));
                for (Path changed : List.of(folder, root)) {
                    AtomicFile.syncDirectory(changed);
                }
            }

            @Override
            public void close() throws IOException {
                file.close();
                Files.deleteIfExists(unfinished);
            }
        };
    }

    @Override
    public void delete(String folder, Predicate<String> names) throws IOException {
        for (String name : list(folder).keySet()) {
            if (names.test(name.replaceFirst(UNFINISHED_SUFFIX, ""))) {
                Files.deleteIfExists(root.resolve(folder + name));
            }
        }
        if (list(folder).isEmpty()) {
            Files.deleteIfExists(root.resolve(folder));
        }
    }

    @Override
    public void deleteFile(String path) throws IOException {
        Files.deleteIfExists(root.resolve(path));
    }

    @Override
    public void close() {}
}
