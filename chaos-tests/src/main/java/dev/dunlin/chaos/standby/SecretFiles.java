// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Reads and replaces the files that running programs read.
final class SecretFiles {
    private SecretFiles() {}

    /// A reader sees the old text or the new one.
    static void replace(Path file, String text) {
        try {
            Path next = Files.createTempFile(file.toAbsolutePath().getParent(), "next-", "");
            Files.move(Files.writeString(next, text), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new HarnessException("cannot write " + file, e);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new HarnessException("cannot read " + file, e);
        }
    }
}
