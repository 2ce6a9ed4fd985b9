// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import dev.dunlin.base.file.DataFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Starts, recognises and stops processes that outlive clusterctl. Each has a directory of its own
/// below that of its cluster.
final class Processes {
    /// The kernel ends a killed process at once, unless its disk hangs.
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private static final int LOG_LINES = 5;
    private static final int LOG_BYTES_MAX = 64 * 1024;

    private final Path cluster;

    /// `cluster` is the directory of the cluster.
    Processes(Path cluster) {
        this.cluster = cluster;
    }

    /// {@return the directory in which this process runs}
    Path directory(ManagedProcess process) {
        return cluster.resolve(process.name());
    }

    /// Starts `command` in a new session, so that Ctrl-C and a closed terminal do not reach it. Its
    /// output is appended to `log`.
    ManagedProcess start(
            ManagedProcess process,
            List<String> command,
            Path log,
            Map<String, String> environment) {
        Path directory = directory(process);
        try {
            DataFiles.createDirectories(directory);
            var detached = new ArrayList<String>();
            Path setsid = Path.of("/usr/bin/setsid");
            if (Files.isExecutable(setsid)) {
                detached.add(setsid.toString());
            }
            detached.addAll(command);
            var builder =
                    new ProcessBuilder(detached)
                            .directory(directory.toFile())
                            .redirectInput(new File("/dev/null"))
                            .redirectErrorStream(true)
                            .redirectOutput(
                                    ProcessBuilder.Redirect.appendTo(
                                            DataFiles.prepare(log).toFile()));
            builder.environment().putAll(environment);
            Process started = builder.start();
            long startMs =
                    started.toHandle().info().startInstant().orElseGet(Instant::now).toEpochMilli();
            return process.running(
                    started.pid(), startMs, ProcessIdentity.startTicks(started.pid()));
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot start " + process.name() + ": " + e.getMessage(),
                    "",
                    "is " + command.getFirst() + " there and executable?");
        }
    }

    /// {@return the process if it is still the one that was started}
    Optional<ProcessHandle> find(ManagedProcess process) {
        if (process.pid() == 0) {
            return Optional.empty();
        }
        return ProcessHandle.of(process.pid())
                .filter(ProcessHandle::isAlive)
                .filter(handle -> ProcessIdentity.isSame(process, directory(process), handle));
    }

    boolean isRunning(ManagedProcess process) {
        return find(process).isPresent();
    }

    /// Asks processes to stop (SIGTERM). Does not wait for them.
    void terminate(List<ManagedProcess> processes) {
        processes.forEach(process -> find(process).ifPresent(ProcessHandle::destroy));
    }

    /// Waits until these processes have ended, at most `timeout`. {@return those that still run}
    List<ManagedProcess> await(List<ManagedProcess> processes, Duration timeout) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        var left = new ArrayList<ManagedProcess>();
        for (ManagedProcess process : processes) {
            var handle = find(process);
            if (handle.isPresent() && !awaitExit(handle.get(), deadlineNs - System.nanoTime())) {
                left.add(process);
            }
        }
        return left;
    }

    /// Ends processes at once (SIGKILL): what they have not saved is lost.
    void kill(List<ManagedProcess> processes) {
        processes.forEach(process -> find(process).ifPresent(ProcessHandle::destroyForcibly));
        var _ = await(processes, KILL_TIMEOUT);
    }

    /// Stops processes whose data is not needed: asks first, and kills those that still run after
    /// `timeout`.
    ///
    /// {@return the names of those that had to be killed}
    List<String> stop(List<ManagedProcess> processes, Duration timeout) {
        terminate(processes);
        var left = await(processes, timeout);
        kill(left);
        return left.stream().map(ManagedProcess::name).toList();
    }

    private static boolean awaitExit(ProcessHandle handle, long timeoutNs) {
        try {
            handle.onExit().get(Math.max(1, timeoutNs), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException _) {
            return !handle.isAlive();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return !handle.isAlive();
        } catch (ExecutionException e) {
            throw new IllegalStateException("waiting for a process cannot fail", e);
        }
    }

    /// {@return the last lines of a log, indented; empty when there is none}
    static String tail(Path log) {
        try {
            byte[] bytes = Files.exists(log) ? Files.readAllBytes(log) : new byte[0];
            int from = Math.max(0, bytes.length - LOG_BYTES_MAX);
            var lines =
                    new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8)
                            .lines()
                            .toList();
            return String.join(
                    "\n        ",
                    lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
        } catch (IOException e) {
            return "(log cannot be read: " + e.getMessage() + ")";
        }
    }
}
