// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs kubectl, helm and the shell commands that the user has given as options, each with a time limit.
///
/// Interrupting the caller's thread ends the program that runs.
final class Programs {
    /// Enough for commands that do not wait for the cluster to change.
    static final Duration SHORT = Duration.ofSeconds(60);

    private Programs() {}

    /// Exit code and output of a program that has ended.
    record Result(int exitCode, String output, String error) {
        boolean succeeded() {
            return exitCode == 0;
        }
    }

    /// Runs a program that must succeed and returns what it printed.
    static String run(Duration limit, List<String> command) {
        Result result = attempt(limit, Map.of(), command);
        if (!result.succeeded()) {
            throw new HarnessException(
                    "%s exited with %d: %s"
                            .formatted(
                                    String.join(" ", command),
                                    result.exitCode(),
                                    result.error().strip()));
        }
        return result.output();
    }

    /// Runs a shell command that the user has given, with additional environment variables. It must succeed.
    static void runLine(Duration limit, Map<String, String> names, String line) {
        Result result = attempt(limit, names, List.of("sh", "-c", line));
        if (!result.succeeded()) {
            throw new HarnessException(
                    "'%s' with %s exited with %d: %s"
                            .formatted(line, names, result.exitCode(), result.error().strip()));
        }
    }

    /// Runs a program that may fail. Its output goes through files, because it may be longer than a pipe.
    static Result attempt(Duration limit, Map<String, String> names, List<String> command) {
        try {
            Path output = Files.createTempFile("trial", ".out");
            Path error = Files.createTempFile("trial", ".err");
            try {
                var builder =
                        new ProcessBuilder(command)
                                .redirectOutput(output.toFile())
                                .redirectError(error.toFile());
                builder.environment().putAll(names);
                Process process = builder.start();
                try {
                    process.getOutputStream().close();
                    if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                        throw new HarnessException(
                                "%s still runs after %d s"
                                        .formatted(String.join(" ", command), limit.toSeconds()));
                    }
                } finally {
                    process.destroy();
                }
                return new Result(
                        process.exitValue(), Files.readString(output), Files.readString(error));
            } finally {
                Files.delete(output);
                Files.delete(error);
            }
        } catch (IOException e) {
            throw new HarnessException("cannot run " + command.getFirst(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while running " + command.getFirst(), e);
        }
    }
}
