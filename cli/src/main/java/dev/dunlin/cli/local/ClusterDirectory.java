// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static dev.dunlin.base.advice.Advice.clusterctl;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.dunlin.backup.ClusterTag;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The directory of a local cluster.
///
/// ```
/// cluster.json       what runs, replaced as a whole
/// lock               held while a clusterctl changes something here
/// secrets/           password and token, if the cluster was made with a password
/// node-7001/         data and log of a node
/// controlplane/      journal and log of the control plane
/// ```
public final class ClusterDirectory {
    public static final String STATE_FILE = "cluster.json";

    /// The id and the name in the last line of a nodes.conf.
    private static final Pattern IDENTITY =
            Pattern.compile("(?m)^vars .*? cluster (\\w+),\\d+,\\d+,([^,\\s]*)");

    /// A process with several nodes has a directory for each.
    private static final int NODES_CONF_DEPTH = 3;

    /// A package contains this file, and a checkout does not. The launchers use the same test.
    private static final String PACKAGE_FILE = "lib/SHA256SUMS";

    private final Path path;
    private final ObjectMapper mapper =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    public ClusterDirectory(Path path) {
        this.path = path;
    }

    public Path path() {
        return path;
    }

    /// {@return the state, empty when there is no cluster here}
    public Optional<LocalState> load() {
        Path file = path.resolve(STATE_FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            var state = mapper.readValue(file.toFile(), LocalState.class);
            if (state.version() != LocalState.VERSION) {
                throw new CliException(
                        ExitCode.PRECONDITION,
                        file + " was written by another version of clusterctl",
                        "nothing was changed",
                        "use that version, or move the directory away");
            }
            return Optional.of(state);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    file + " cannot be read: " + e.getMessage(),
                    "processes that it named may still run",
                    "move the directory away, and stop them by hand");
        }
    }

    /// Throws [CliException] if a new cluster would be inside an installed package, because an upgrade replaces that as a whole.
    ///
    /// @param home the root of the running checkout or package
    public void requireOutsidePackage(Path home) {
        if (Files.exists(home.resolve(PACKAGE_FILE))
                && !Files.exists(path.resolve(STATE_FILE))
                && existingPart(path).startsWith(existingPart(home))) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "an upgrade replaces " + home + ", and would delete the data in " + path,
                    "nothing was started",
                    Advice.of(
                            clusterctl("up --dir DIR"),
                            " with a directory outside " + home + ", or change to one first"));
        }
    }

    /// {@return the nearest directory upwards that exists, without symbolic links}
    private static Path existingPart(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            return existing.toRealPath();
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    private static CliException unusable(Path directory, IOException cause) {
        return new CliException(
                ExitCode.FAILED,
                "cannot use " + directory + ": " + cause.getMessage(),
                "nothing was changed",
                Advice.of(clusterctl("up --dir DIR"), " (a directory you may write to)"));
    }

    /// {@return the identity in the nodes' files, which a stopped cluster has too}
    public ClusterTag cluster() {
        try (var files =
                Files.find(path, NODES_CONF_DEPTH, (file, _) -> file.endsWith("nodes.conf"))) {
            for (Path file : files.sorted().toList()) {
                Matcher found =
                        IDENTITY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
                if (found.find()) {
                    return new ClusterTag(found.group(1), found.group(2));
                }
            }
        } catch (IOException | UncheckedIOException _) {
            // The directory names the cluster then.
        }
        return ClusterTag.NONE;
    }

    /// Writes the state; a crash leaves the old one or the new one.
    public void save(LocalState state) {
        try {
            DataFiles.createDirectories(path);
            AtomicFile.rewrite(
                    path.resolve(STATE_FILE),
                    mapper.writeValueAsBytes(state),
                    DataFiles.PERMISSIONS);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot write " + path.resolve(STATE_FILE) + ": " + e.getMessage(),
                    "",
                    "df -h " + path + " (is the disk full?)");
        }
    }

    /// A held lock.
    public interface Lock extends AutoCloseable {
        @Override
        void close();
    }

    /// Holds the directory for this process.
    ///
    /// Throws [CliException] when another clusterctl holds it.
    public Lock lock() {
        try {
            DataFiles.createDirectories(path);
            var channel = DataFiles.open(path.resolve("lock"));
            if (!tryLock(channel)) {
                channel.close();
                throw new CliException(
                        ExitCode.PRECONDITION,
                        "another clusterctl is working on " + path,
                        "nothing was changed",
                        "wait for it, then run the command again");
            }
            return () -> {
                try {
                    channel.close();
                } catch (IOException e) {
                    throw new IllegalStateException("cannot release " + path, e);
                }
            };
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    /// Deletes the directory of one process.
    void deleteProcessDirectory(String name) {
        delete(path.resolve(name));
    }

    /// Deletes the cluster. Refuses a directory that does not look like one.
    public void wipe() {
        if (!Files.exists(path.resolve(STATE_FILE))) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "there is no cluster in " + path,
                    "nothing was deleted",
                    clusterctl("down --wipe --dir DIR"));
        }
        delete(path);
    }

    private static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try {
            Files.walkFileTree(
                    directory,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                                throws IOException {
                            Files.deleteIfExists(file);
                            return FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult postVisitDirectory(
                                Path visited, @Nullable IOException failure) throws IOException {
                            if (failure != null) {
                                throw failure;
                            }
                            Files.deleteIfExists(visited);
                            return FileVisitResult.CONTINUE;
                        }
                    });
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot delete " + directory + ": " + e.getMessage(),
                    "part of it may be gone",
                    "rm -r " + directory);
        }
    }
}
