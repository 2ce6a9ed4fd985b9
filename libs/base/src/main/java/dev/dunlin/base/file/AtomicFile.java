// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/// Replaces small files, at once or not at all. The new file is on disk when a method returns.
public final class AtomicFile {
    /// For a file that may hold passwords or their hashes.
    public static final String PRIVATE = "rw-------";

    /// EINVAL and EBADF, of which the JDK gives only the text.
    private static final Set<String> UNSUPPORTED =
            Set.of("Invalid argument", "Bad file descriptor");

    private AtomicFile() {}

    /// Only its owner can read the file afterwards.
    public static void replace(Path file, byte[] content) throws IOException {
        write(file.toAbsolutePath(), content, PRIVATE, false);
    }

    /// For a file that people edit: it keeps its permissions, and a symbolic link is followed.
    ///
    /// @param ifNew the permissions of a file that does not exist yet
    public static void rewrite(Path file, byte[] content, String ifNew) throws IOException {
        if (Files.exists(file)) {
            write(file.toRealPath(), content, PRIVATE, true);
        } else {
            write(file.toAbsolutePath(), content, ifNew, false);
        }
    }

    private static void write(Path file, byte[] content, String created, boolean keepPermissions)
            throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + "." + ProcessHandle.current().pid());
        // In a container the process has the same id after each start, so a crash may have left it.
        Files.deleteIfExists(fresh);
        Files.createFile(
                fresh,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(created)));
        try {
            Files.write(fresh, content, StandardOpenOption.SYNC);
            if (keepPermissions) {
                Files.setPosixFilePermissions(fresh, Files.getPosixFilePermissions(file));
            }
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            syncDirectory(Objects.requireNonNull(file.getParent()));
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /// Makes changes of names in a directory durable. A file system that cannot sync a directory at all is accepted, as it is by Redis.
    public static void syncDirectory(Path directory) throws IOException {
        try (var names = FileChannel.open(directory, StandardOpenOption.READ)) {
            try {
                names.force(true);
            } catch (IOException e) {
                if (!UNSUPPORTED.contains(String.valueOf(e.getMessage()))) {
                    throw e;
                }
            }
        }
    }
}
