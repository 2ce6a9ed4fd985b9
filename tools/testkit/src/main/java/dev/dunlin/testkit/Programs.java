// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs other programs. A test whose program is missing is left out; see [Needs].
///
/// A word is a text, a number, a path, or a list or an array of them.
public final class Programs {
    /// The Java that runs the test.
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final int SECONDS_MAX = 120;

    /// @param output all that was printed, errors too
    public record Result(int status, String output) {}

    private Programs() {}

    public static ProcessBuilder builder(Object... words) {
        String[] command = words(words);
        if (!command[0].contains("/")) {
            command[0] = Needs.program(command[0]).toString();
        }
        return new ProcessBuilder(command);
    }

    /// Starts a program that goes on running. Its output and its errors replace the file `log`.
    public static Process start(ProcessBuilder program, Path log) throws IOException {
        return program.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /// Runs a program without input until it ends. After `limit`, it is killed with its descendants, and the test fails.
    ///
    /// The output goes to the file `log`, because a pipe would stay open while a server that the program has started runs.
    public static Result finish(ProcessBuilder program, Path log, Duration limit)
            throws IOException, InterruptedException {
        Process process = start(program, log);
        try {
            process.getOutputStream().close();
            if (!process.waitFor(limit)) {
                throw new AssertionError(
                        "%s has not ended after %d s:%n%s"
                                .formatted(
                                        program.command(),
                                        limit.toSeconds(),
                                        Files.readString(log)));
            }
            return new Result(process.exitValue(), Files.readString(log));
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    /// {@return the output of a program that must succeed}
    public static String run(Object... words) throws IOException {
        return succeed(builder(words), "");
    }

    /// {@return the output of a program that must succeed with this input}
    public static String succeed(ProcessBuilder program, String input) throws IOException {
        Result result = result(program, input);
        if (result.status() != 0) {
            throw new IOException(
                    program.command() + " ended with " + result.status() + ": " + result.output());
        }
        return result.output();
    }

    /// {@return the output of a program, whatever its exit status}
    public static String output(String input, Object... words) throws IOException {
        return result(input, words).output();
    }

    public static Result result(String input, Object... words) throws IOException {
        return result(builder(words), input);
    }

    private static Result result(ProcessBuilder program, String input) throws IOException {
        Process process = program.redirectErrorStream(true).start();
        var ended =
                process.onExit()
                        .completeOnTimeout(process, SECONDS_MAX, TimeUnit.SECONDS)
                        .thenAccept(late -> late.toHandle().destroyForcibly());
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        ended.join();
        return new Result(process.onExit().join().exitValue(), output);
    }

    public static String[] words(Object... parts) {
        return Stream.of(parts)
                .flatMap(part ->
                        switch (part) {
                            case List<?> list -> Stream.of(words(list.toArray()));
                            case Object[] array -> Stream.of(words(array));
                            default -> Stream.of(part.toString());
                        })
                .toArray(String[]::new);
    }
}
