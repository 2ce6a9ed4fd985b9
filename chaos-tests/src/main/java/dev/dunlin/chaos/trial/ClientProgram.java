// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A client that runs as a separate program and prints a line for each operation.
///
/// Thread: one owner. A listener thread queues the lines, and any one thread may take them.
final class ClientProgram implements AutoCloseable {
    private static final Duration ENDING = Duration.ofSeconds(5);

    /// Half an hour of writes. Nobody takes lines between two steps.
    private static final int LINES_MAX = 360_000;

    private final List<String> command;
    private final Path errors;
    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>(LINES_MAX);
    private @Nullable Process process;
    private @Nullable Thread listener;

    /// @param heardNs when it was read, in `System.nanoTime`
    /// @param first whether the program was started since the line before
    record Line(String text, long heardNs, boolean first) {}

    /// @param command the command line without its last argument, which is the first number to write
    /// @param errors  where its error output goes
    ClientProgram(List<String> command, Path errors) {
        this.command = List.copyOf(command);
        this.errors = errors;
    }

    /// Starts the program, and ends the one that runs already, if any.
    void start(long firstNumber) {
        close();
        List<String> words = new ArrayList<>(command);
        words.add(Long.toString(firstNumber));
        try {
            Process started =
                    new ProcessBuilder(words)
                            .redirectError(Redirect.appendTo(errors.toFile()))
                            .start();
            process = started;
            listener = Thread.ofPlatform().daemon().name("client").start(() -> listen(started));
        } catch (IOException e) {
            throw new HarnessException("cannot start the client " + command, e);
        }
    }

    /// {@return the next line; empty if none comes soon}
    Optional<Line> nextLine() {
        try {
            return Optional.ofNullable(lines.poll(100, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", e);
        }
    }

    /// Throws a `HarnessException` when the program has ended by itself.
    void requireRunning() {
        if (process != null && !process.isAlive()) {
            throw new HarnessException("a client has ended; see " + errors);
        }
    }

    /// Tells the program to stop writing and to read all of its keys once more.
    void read() {
        try {
            OutputStream orders = Objects.requireNonNull(process).getOutputStream();
            orders.write("read\n".getBytes(StandardCharsets.US_ASCII));
            orders.flush();
        } catch (IOException e) {
            throw new HarnessException("a client does not listen; see " + errors, e);
        }
    }

    private void listen(Process speaker) {
        try (BufferedReader in = speaker.inputReader(StandardCharsets.UTF_8)) {
            boolean first = true;
            for (String text = in.readLine(); text != null; text = in.readLine()) {
                lines.put(new Line(text, System.nanoTime(), first));
                first = false;
            }
        } catch (IOException | InterruptedException _) {
            // The program was ended, or requireRunning() will notice that it has ended by itself.
        }
    }

    /// Ends the program and waits for its last line.
    @Override
    public void close() {
        if (process == null || listener == null) {
            return;
        }
        process.destroyForcibly();
        process = null;
        try {
            listener.join(ENDING);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
