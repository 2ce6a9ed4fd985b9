// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A child process whose output goes to a file.
///
/// Thread: any.
public final class Program implements Closeable {
    private static final Duration RUN_MAX = Duration.ofMinutes(10);
    private static final Duration KILL_MAX = Duration.ofMinutes(1);
    private static final int TAIL_CHARS = 500;

    private final String name;
    private final Process process;
    private final Path output;

    Program(String name, List<String> command, Map<String, String> environment, Path output)
            throws IOException {
        this.name = name;
        this.output = output;
        var builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().putAll(environment);
        process = builder.start();
        process.getOutputStream().close();
    }

    /// {@return the output of a command that must succeed within ten minutes}
    public static String run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("dunlin-scale-", ".log");
        try (var program =
                new Program(String.join(" ", command), List.of(command), Map.of(), output)) {
            if (!program.process.waitFor(RUN_MAX)) {
                throw new IOException(program.name + " has not ended: " + program.tail());
            }
            program.awaitSuccess();
            return program.output();
        } finally {
            Files.delete(output);
        }
    }

    /// Waits for the end.
    ///
    /// @throws IOException with the last output, unless the exit status is 0
    public void awaitSuccess() throws IOException, InterruptedException {
        if (process.waitFor() != 0) {
            throw new IOException(describeExit());
        }
    }

    /// {@return the exit status and the last output of a program that has ended}
    public String describeExit() throws IOException {
        return name + " ended with status " + process.exitValue() + ": " + tail();
    }

    private String output() throws IOException {
        return new String(Files.readAllBytes(output), UTF_8);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    void terminate() {
        process.destroy();
    }

    private String tail() throws IOException {
        String text = output();
        return text.substring(Math.max(0, text.length() - TAIL_CHARS))
                .strip()
                .replaceAll("\\s+", " ");
    }

    /// Kills the process and its children.
    @Override
    public void close() {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            process.onExit()
                    .completeOnTimeout(process, KILL_MAX.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }
}
