// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/// Looks at the permissions of what a program has left in its directory.
public final class FileModes {
    private FileModes() {}

    /// {@return the files and directories from `root` down that other users may use, or the group may change}
    public static List<String> tooOpen(Path root) throws IOException {
        var found = new ArrayList<String>();
        try (var files = Files.walk(root)) {
            for (Path file : files.toList()) {
                String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                if (!mode.matches("....-.---")) {
                    found.add(mode + " " + file);
                }
            }
        }
        return found;
    }
}
