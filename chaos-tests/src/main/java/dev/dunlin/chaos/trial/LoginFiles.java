// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Stream;

/// A private folder for the secrets of a trial. Clients use those of `password`, `app-password` and `ca.crt` that are in it.
record LoginFiles(Path folder) implements AutoCloseable {
    static LoginFiles create(Path parent) {
        try {
            return new LoginFiles(Files.createTempDirectory(parent, "login"));
        } catch (IOException e) {
            throw new HarnessException("cannot write to " + parent, e);
        }
    }

    /// {@return the files of `folder`, which is created if it does not exist}
    static LoginFiles at(Path folder) {
        var ownerOnly =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        try {
            return new LoginFiles(Files.createDirectories(folder, ownerOnly));
        } catch (IOException e) {
            throw new HarnessException("cannot create " + folder, e);
        }
    }

    /// Replaces a file at once, because a client may be reading it.
    Path write(String name, String text) {
        try {
            return Files.move(
                    Files.writeString(folder.resolve("next"), text),
                    folder.resolve(name),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new HarnessException("cannot write to " + folder, e);
        }
    }

    Optional<String> password() {
        return Optional.of(folder.resolve("password")).filter(Files::exists).map(LoginFiles::read);
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new HarnessException("cannot read " + file, e);
        }
    }

    @Override
    public void close() {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(folder);
        } catch (IOException e) {
            throw new HarnessException("cannot remove " + folder, e);
        }
    }
}
