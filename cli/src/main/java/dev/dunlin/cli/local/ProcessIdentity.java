// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Tells whether a pid still belongs to the process that was started with it.
///
/// Pids are reused sooner or later, so the start time has to match too, and the command line has to
/// contain the port. It also has to belong to its directory: a copy of a cluster's directory names
/// the processes of the original, which are not ours to stop.
final class ProcessIdentity {
    /// How far two readings of a process's start date may differ: the system counts it in
    /// hundredths of a second.
    private static final Duration START_TOLERANCE = Duration.ofSeconds(1);

    private static final int COMMAND_LINE_BYTES_MAX = 256 * 1024;

    /// Where /proc/PID/stat has the start time, counted from the field after the program's name.
    private static final int START_TICKS_FIELD = 19;

    private ProcessIdentity() {}

    static boolean isSame(ManagedProcess process, Path directory, ProcessHandle handle) {
        return startedTogether(process, handle)
                && (runsIn(directory, handle) || writesInto(directory, handle))
                && commandLine(handle)
                        // Empty for a moment while the process replaces its program.
                        .map(line ->
                                line.isEmpty() || line.contains(Integer.toString(process.port())))
                        .orElse(true);
    }

    /// {@return when the process started, in the system's ticks since it booted; 0 where the system
    /// does not tell}
    ///
    /// Unlike its date, this stays the same when somebody sets the clock.
    static long startTicks(long pid) {
        try {
            String stat =
                    Files.readString(
                            Path.of("/proc", Long.toString(pid), "stat"),
                            StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
            return Long.parseLong(fields[START_TICKS_FIELD]);
        } catch (IOException _) {
            return 0;
        }
    }

    private static boolean startedTogether(ManagedProcess process, ProcessHandle handle) {
        if (process.startTicks() != 0) {
            return process.startTicks() == startTicks(handle.pid());
        }
        var recorded = Instant.ofEpochMilli(process.startMs());
        return handle.info()
                .startInstant()
                .map(start -> Duration.between(recorded, start).abs())
                .filter(apart -> apart.compareTo(START_TOLERANCE) <= 0)
                .isPresent();
    }

    private static boolean runsIn(Path directory, ProcessHandle handle) {
        Path link = Path.of("/proc", Long.toString(handle.pid()), "cwd");
        try {
            return Files.isSameFile(link, directory);
        } catch (NoSuchFileException _) {
            // Some systems do not tell, but if they do, its directory was deleted or is another
            // one.
            return !Files.isSymbolicLink(link);
        } catch (IOException _) {
            return true;
        }
    }

    /// A JVM that starts leaves its directory for a moment, to tidy up what others of its kind left
    /// behind. Its log is open all the time, but may be moved away later.
    private static boolean writesInto(Path directory, ProcessHandle handle) {
        try {
            Path log = Path.of("/proc", Long.toString(handle.pid()), "fd", "1").toRealPath();
            return Files.isSameFile(log.getParent(), directory);
        } catch (IOException _) {
            return false;
        }
    }

    /// {@return the whole command line where the system shows it; Java cuts it off after a page}
    private static Optional<String> commandLine(ProcessHandle handle) {
        Path file = Path.of("/proc", Long.toString(handle.pid()), "cmdline");
        try (var channel = FileChannel.open(file)) {
            // In a single read: between two, the process may have replaced its program.
            var line = ByteBuffer.allocate(COMMAND_LINE_BYTES_MAX);
            channel.read(line);
            return Optional.of(
                    new String(line.array(), 0, line.position(), StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            return handle.info().commandLine();
        }
    }
}
