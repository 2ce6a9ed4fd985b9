// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import dev.dunlin.testkit.NodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// A program that runs the node as it was just built. It uses the compiled classes, so it needs neither a package nor the
/// launcher, whichever phase Maven ends with.
public final class DunlinNode {
    private DunlinNode() {}

    /// Writes the program into `directory`.
    public static Path program(Path directory) throws IOException {
        List<String> command = NodeProgram.command(List.of("-Xms32m", "-Xmx128m"));
        Path program = directory.resolve("dunlin-node");
        Files.writeString(
                program, "#!/bin/sh\nexec '" + String.join("' '", command) + "' \"$@\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return program;
    }
}
