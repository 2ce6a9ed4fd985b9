// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;

/// Creates the files and directories that can hold keys, values or secrets, and closes them to other users.
///
/// The group may read them, for example to copy a dump, unless the umask forbids that too. Whatever exists keeps the permissions that its
/// operator has chosen. The JDK's temporary files and directories need none of this, because only their owner can read them.
public final class DataFiles {
    /// The permissions of a new file.
    public static final String PERMISSIONS = "rw-r-----";

    private static final FileAttribute<?> FILE = attribute(PERMISSIONS);
    private static final FileAttribute<?> DIRECTORY = attribute("rwxr-x---");

    private DataFiles() {}

    /// Opens `file` for writing, and creates it if it is missing.
    public static FileChannel open(Path file, OpenOption... more) throws IOException {
        var options = new HashSet<OpenOption>(List.of(more));
        options.add(StandardOpenOption.CREATE);
        options.add(StandardOpenOption.WRITE);
        return FileChannel.open(file, options, FILE);
    }

    /// Creates `file` if it is missing, for a caller that must open it by other means than a channel. {@return `file`}
    public static Path prepare(Path file) throws IOException {
        try {
            Files.createFile(file, FILE);
        } catch (FileAlreadyExistsException _) {
            // The usual case.
        } catch (NoSuchFileException | AccessDeniedException _) {
            // Opening it fails too, with a message that has the reason.
        }
        return file;
    }

    /// Creates `directory` and its parents, as far as they are missing. {@return `directory`}
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, DIRECTORY);
    }

    /// Creates `directory`, which must not exist. {@return `directory`}
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, DIRECTORY);
    }

    private static FileAttribute<?> attribute(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
