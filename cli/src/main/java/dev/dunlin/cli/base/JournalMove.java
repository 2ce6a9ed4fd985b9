// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.base.file.PrivateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Moves the directory of a seed, which may have an unfinished workflow, from where releases before 1.3.0 have kept it.
///
/// It copies, because the two homes may be on different file systems. The new name appears only when the copy is complete.
final class JournalMove {
    /// A control plane locks this file while it uses the directory. It is not copied, because closing it would release the lock.
    private static final Path LOCK = Path.of("workflows", "lock");

    private JournalMove() {}

    /// {@return where the journal is now} That is `from` only if it cannot be moved yet, for example because it is in use.
    static Path once(Path from, Path to) {
        if (!Files.isDirectory(from) || Files.isDirectory(to)) {
            return to;
        }
        try {
            DataFiles.createDirectories(parent(from.resolve(LOCK)));
            try (FileChannel lock = DataFiles.open(from.resolve(LOCK))) {
                if (lock.tryLock() != null) {
                    copy(from, to);
                    delete(from);
                }
            }
        } catch (IOException | UncheckedIOException | OverlappingFileLockException _) {
            // The command works with either directory, and the next one tries again.
        }
        return Files.isDirectory(to) ? to : from;
    }

    private static void copy(Path from, Path to) throws IOException {
        Path part = Path.of(to + ".part");
        if (Files.exists(part)) {
            delete(part);
        }
        for (Path source : tree(from, FileVisitOption.FOLLOW_LINKS)) {
            Path name = from.relativize(source);
            if (Files.isDirectory(source)) {
                PrivateDirectory.create(part.resolve(name));
            } else if (!name.equals(LOCK)) {
                AtomicFile.replace(part.resolve(name), Files.readAllBytes(source));
            }
        }
        AtomicFile.syncDirectory(part);
        Files.move(part, to);
        AtomicFile.syncDirectory(parent(to));
    }

    private static void delete(Path directory) throws IOException {
        for (Path each : tree(directory).reversed()) {
            Files.delete(each);
        }
    }

    /// {@return each directory before its content}
    private static List<Path> tree(Path directory, FileVisitOption... options) throws IOException {
        try (var all = Files.walk(directory, options)) {
            return all.toList();
        }
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.getParent());
    }
}
