// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.secrets;

import dev.dunlin.clusterbus.tls.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The passwords that a node may require, in the order in which to try them. There are several
/// while one is being rotated.
public record Passwords(List<String> all) {
    /// Each wrong password costs a connection.
    private static final int COUNT_MAX = 16;

    /// Copies the list.
    public Passwords {
        all = List.copyOf(all);
    }

    /// {@return the passwords of a file that has one a line}
    public static Passwords read(Path file) throws IOException {
        List<String> lines = SmallFile.lines(file);
        if (lines.isEmpty() || lines.size() > COUNT_MAX) {
            throw new IOException(file + " must hold 1 to " + COUNT_MAX + " passwords, one a line");
        }
        return new Passwords(lines);
    }

    /// Leaves out the passwords, because this is logged.
    @Override
    public String toString() {
        return "count=" + all.size();
    }
}
