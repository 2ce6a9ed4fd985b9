// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Creates directories that only their owner can enter, as the XDG Base Directory Specification asks.
public final class PrivateDirectory {
    private PrivateDirectory() {}

    /// Also creates its parents. Those that exist keep their permissions.
    public static void create(Path directory) throws IOException {
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
