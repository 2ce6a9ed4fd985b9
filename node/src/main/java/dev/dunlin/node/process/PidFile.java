// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `pidfile`. As in Redis, a process that cannot write it runs all the same: the stock redis.conf names one that only root may write.
///
/// Thread: the main thread.
public final class PidFile {
    private static final Logger LOG = LoggerFactory.getLogger(PidFile.class);

    private static final String OF_A_DAEMON = "/var/run/redis.pid";
    private static final String CONTENT = ProcessHandle.current().pid() + "\n";

    private final Path file;

    private PidFile(Path file) {
        this.file = file;
    }

    /// {@return the file that was written, if any}
    public static Optional<PidFile> write(String name, Path directory) {
        if (name.isEmpty() && !Daemon.isThisProcess()) {
            return Optional.empty();
        }
        Path file = directory.resolve(name.isEmpty() ? OF_A_DAEMON : name);
        try {
            return Optional.of(new PidFile(Files.writeString(file, CONTENT)));
        } catch (IOException e) {
            LOG.warn(
                    "Failed to write PID file; make its directory writable, or change pidfile reason=\"{}\"",
                    e.toString());
            return Optional.empty();
        }
    }

    /// Removes the file, unless another process has written its own id there since.
    public void remove() {
        try {
            if (Files.isRegularFile(file)
                    && Files.size(file) == CONTENT.length()
                    && Files.readString(file).equals(CONTENT)) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("Failed to remove PID file reason=\"{}\"", e.toString());
        }
    }
}
