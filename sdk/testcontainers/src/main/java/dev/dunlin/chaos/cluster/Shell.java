// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Runs programs, each with a time limit. Interrupting the caller's thread ends the program.
public final class Shell {
    /// The limit of system commands such as ip, iptables and kill.
    private static final Duration SHORT = Duration.ofSeconds(30);

    private static final ExecutorService PIPES =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("chaos-pipe").factory());

    private Shell() {}

    /// Exit code and output of a program that has ended. A missing executable is exit code 127.
    ///
    /// @param error standard error where it is kept apart; otherwise it is part of `output`
    public record Result(int exitCode, String output, String error) {
        /// {@return whether it exited with 0}
        public boolean succeeded() {
            return exitCode == 0;
        }

        private String require(List<String> command) {
            if (!succeeded()) {
                throw new HarnessException(
                        String.join(" ", command)
                                + " exited with "
                                + exitCode
                                + ": "
                                + (error.isBlank() ? output : error).strip());
            }
            return output;
        }
    }

    /// Runs a short command that must succeed and returns its output.
    public static String run(String... command) {
        return runWithInput("", command);
    }

    /// Runs a short command that must succeed, with `input` on its standard input.
    public static String runWithInput(String input, String... command) {
        return attempt(input, command).require(List.of(command));
    }

    /// Runs a program that must succeed, with additional environment variables, and returns its standard output.
    public static String run(
            Duration limit, Map<String, String> environment, List<String> command) {
        return attempt(limit, environment, command).require(command);
    }

    /// Runs a short command that may fail. Standard error is part of the output.
    public static Result attempt(String input, String... command) {
        return execute(new ProcessBuilder(command).redirectErrorStream(true), input, SHORT);
    }

    /// Runs a program that may fail, with additional environment variables. Standard error is kept apart.
    public static Result attempt(
            Duration limit, Map<String, String> environment, List<String> command) {
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return execute(builder, "", limit);
    }

    /// {@return why `what` is not available: this user is not root, or one of the programs is missing}
    static Optional<String> needsRoot(String what, String... programs) {
        if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of(what + " needs root");
        }
        return Stream.of(programs)
                .filter(program -> find(program).isEmpty())
                .findFirst()
                .map(program -> program + " is not installed; run bin/dev setup");
    }

    /// {@return the program of this name on the PATH}
    static Optional<Path> find(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(dir -> Path.of(dir).resolve(program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Sends SIGKILL to a process and its descendants.
    static void killTree(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static Result execute(ProcessBuilder builder, String input, Duration limit) {
        String command = String.join(" ", builder.command());
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            return new Result(127, String.valueOf(e.getMessage()), "");
        }
        try {
            Future<String> output = PIPES.submit(() -> read(process.getInputStream()));
            Future<String> error = PIPES.submit(() -> read(process.getErrorStream()));
            PIPES.execute(() -> write(process, input));
            if (!process.waitFor(limit)) {
                throw new HarnessException(
                        command + " still runs after " + limit.toSeconds() + " s");
            }
            return new Result(
                    process.exitValue(),
                    output.get(SHORT.toSeconds(), TimeUnit.SECONDS),
                    error.get(SHORT.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            throw new HarnessException("cannot read the output of " + command, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while running " + command, e);
        } finally {
            killTree(process);
        }
    }

    private static String read(InputStream stream) throws IOException {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void write(Process process, String input) {
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // The program has ended without reading; its exit code says why.
        }
    }
}
