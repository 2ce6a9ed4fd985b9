// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client that runs as a separate program and prints a line for each write.
///
/// Thread: a listener thread owns the journal and publishes a snapshot of it after
/// each line; everything else belongs to the caller's thread.
final class ClientProgram implements AutoCloseable {
    private static final Duration ENDING = Duration.ofSeconds(5);

    private final String name;
    private final List<String> command;
    private final Path errors;
    private final Consumer<ClientJournal.Gap> gaps;
    private final ClientJournal journal = new ClientJournal(System.nanoTime());

    private volatile int step;
    private volatile ClientJournal.View latest = journal.view();
    private volatile @Nullable String nonsense;

    private @Nullable Process process;
    private @Nullable Thread listener;

    /// A client that is not yet started.
    ///
    /// @param command the command line without its last argument, which is the first number to write
    /// @param errors  where its error output goes
    /// @param gaps    gets each time between two acknowledged writes, from the listener thread
    ClientProgram(
            String name, List<String> command, Path errors, Consumer<ClientJournal.Gap> gaps) {
        this.name = name;
        this.command = List.copyOf(command);
        this.errors = errors;
        this.gaps = gaps;
    }

    String name() {
        return name;
    }

    /// Starts the program, and ends the one that runs already, if any.
    void start() {
        close();
        journal.restarted();
        latest = journal.view();
        List<String> words = new ArrayList<>(command);
        words.add(Long.toString(latest.highestNumber() + 1));
        var builder =
                new ProcessBuilder(words)
                        .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
        try {
            Process started = builder.start();
            process = started;
            listener = Thread.ofPlatform().daemon().name(name).start(() -> listen(started));
        } catch (IOException e) {
            throw new HarnessException("cannot start the client " + name, e);
        }
    }

    /// Starts new figures for the next step.
    void begin(int nextStep) {
        step = nextStep;
    }

    /// {@return the figures of this step so far}
    ClientJournal.View view() {
        return latest.in(step);
    }

    /// Throws a `HarnessException` when the program has ended by itself or has printed a line that makes no sense.
    void check() {
        if (nonsense != null) {
            throw new HarnessException(name + " says '" + nonsense + "'");
        }
        if (process != null && !process.isAlive()) {
            throw new HarnessException(name + " has ended: " + lastErrors());
        }
    }

    /// Tells the program to stop writing and to read all of its keys once more.
    void read() {
        if (process == null) {
            return;
        }
        try {
            process.getOutputStream().write("read\n".getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new HarnessException(name + " does not listen: " + lastErrors(), e);
        }
    }

    private String lastErrors() {
        try {
            String text = Files.exists(errors) ? Files.readString(errors).strip() : "";
            return text.substring(Math.max(0, text.length() - 500));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void listen(Process speaker) {
        try (BufferedReader lines = speaker.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (journal.view().step() != step) {
                    journal.begin(step);
                }
                journal.accept(ClientEvent.parse(line), System.nanoTime()).ifPresent(gaps);
                latest = journal.view();
            }
        } catch (IllegalArgumentException e) {
            nonsense = e.getMessage();
        } catch (IOException _) {
            // The program was ended, or check() will notice that it has ended by itself.
        }
    }

    /// Ends the program and waits for its last line.
    @Override
    public void close() {
        if (process == null) {
            return;
        }
        process.destroyForcibly();
        process = null;
        if (listener != null) {
            try {
                listener.join(ENDING);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            listener = null;
        }
    }
}
