// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.OutputFormat;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a command that talks to the nodes itself, such as `backup` or `standby`, from its progress line to its exit status.
///
/// Thread: the command's. A timer draws the progress, and a shutdown hook handles Ctrl-C and
/// SIGTERM.
public final class DataRun {
    private static final long DRAW_PERIOD_MS = 250;
    private static final long CLEAN_UP_SECONDS = 20;

    /// What the command does.
    @FunctionalInterface
    public interface Work {
        Results.Result run(DataRun run) throws IOException;
    }

    private final Terminal terminal;
    private final Resources open = new Resources();
    private final ProgressLine line;
    private final Progress progress;
    private final Thread thread = Thread.currentThread();
    private final long beganNs = System.nanoTime();
    private final CompletableFuture<ExitCode> ended = new CompletableFuture<>();
    private Supplier<?> stateNow = () -> "nothing was changed";
    private volatile BooleanSupplier finish = () -> false;
    private @Nullable CopyVerdict verdict;
    private volatile boolean asking;
    private volatile boolean interrupted;

    public DataRun(Terminal terminal) {
        this.terminal = terminal;
        this.line = new ProgressLine(terminal);
        this.progress = new Progress(line::note, terminal.remedies()::sentence);
    }

    public Progress progress() {
        return progress;
    }

    /// {@return what is closed at the end}
    public Resources open() {
        return open;
    }

    /// {@return whether Ctrl-C or SIGTERM has interrupted the work}
    public boolean isInterrupted() {
        return interrupted;
    }

    public double seconds() {
        return Duration.ofNanos(System.nanoTime() - beganNs).toMillis() / 1000.0;
    }

    /// Sets the description of the state that an error would leave behind.
    ///
    /// @param text returns a string or an [Advice]
    public void stateNow(Supplier<?> text) {
        stateNow = text;
    }

    public void stateNow(Advice text) {
        stateNow = () -> text;
    }

    public void stateNow(String text) {
        stateNow = () -> text;
    }

    /// Sets the verdict on the copy that the work has made, which decides the exit status and becomes a part of the result.
    public void conclude(CopyVerdict ofCopy) {
        verdict = ofCopy;
    }

    /// @param request asks the work to finish cleanly, and returns whether it can; if not, the work
    ///     is interrupted
    public void onSignal(BooleanSupplier request) {
        finish = request;
    }

    /// {@return the answer to something that may ask the user} No progress is drawn meanwhile.
    public <T> T ask(Supplier<T> question) {
        asking = true;
        line.hide(true);
        try {
            return question.get();
        } finally {
            asking = false;
            line.hide(false);
        }
    }

    /// {@return the exit status}
    public int run(OutputFormat format, Work work) {
        var hook = new Thread(this::signalled);
        Runtime.getRuntime().addShutdownHook(hook);
        ExitCode code = ExitCode.FAILED;
        try {
            Results.Result result = watched(work);
            if (verdict != null) {
                result = Results.withVerdict(result, verdict);
            }
            terminal.out()
                    .print(
                            format == OutputFormat.TABLE
                                    ? terminal.remedies().sentence(result.table())
                                    : Document.render(
                                            format,
                                            terminal.remedies().inDocument(result.document())));
            terminal.out().flush();
            if (verdict != null && !verdict.passes()) {
                throw verdict.failure();
            }
            code = ExitCode.OK;
        } catch (IOException e) {
            // Printed here, because after a signal the process ends as soon as the status is known.
            CliException failure = explain(e);
            line.note(terminal.remedies().sentence(failure.message()));
            code = failure.exitCode();
        } finally {
            ended.complete(code);
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException _) {
                // The hook is running, and ends the process.
            }
        }
        return code.status();
    }

    /// A quick question that a command asks before its work.
    @FunctionalInterface
    public interface Query<T> {
        T run(DataRun run) throws IOException;
    }

    /// {@return the answer} Throws [CliException] if it fails.
    public <T> T query(Query<T> query) {
        try (open) {
            return query.run(this);
        } catch (IOException e) {
            throw explain(e);
        }
    }

    private Results.Result watched(Work work) throws IOException {
        try (open;
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            timer.scheduleWithFixedDelay(
                    () -> line.show(progress),
                    DRAW_PERIOD_MS,
                    DRAW_PERIOD_MS,
                    TimeUnit.MILLISECONDS);
            timer.scheduleWithFixedDelay(new HeapTrim(), 1, 1, TimeUnit.SECONDS);
            return work.run(this);
        } catch (OutOfMemoryError _) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "an element or command is too large for the memory of clusterctl",
                    "give it more, as in DUNLIN_JAVA_OPTS=-Xmx8g");
        } finally {
            line.hide(true);
        }
    }

    private void signalled() {
        if (asking) {
            return;
        }
        if (!finish.getAsBoolean()) {
            interrupted = true;
            thread.interrupt();
            ended.completeOnTimeout(ExitCode.INTERRUPTED, CLEAN_UP_SECONDS, TimeUnit.SECONDS);
        }
        Runtime.getRuntime().halt(ended.join().status());
    }

    private CliException explain(IOException failure) {
        if (interrupted) {
            return new CliException(
                    ExitCode.INTERRUPTED,
                    Advice.of("interrupted"),
                    Advice.of(stateNow.get()),
                    Advice.of());
        }
        if (!(failure instanceof BackupException known)) {
            String what =
                    switch (failure) {
                        case AccessDeniedException e -> "no permission for " + e.getFile();
                        case NoSuchFileException e -> "there is no file " + e.getFile();
                        case FileSystemException e when e.getReason() == null ->
                                "cannot use " + e.getFile() + " as a directory";
                        default -> Objects.toString(failure.getMessage(), failure.toString());
                    };
            return new CliException(
                    ExitCode.FAILED,
                    Advice.of(what),
                    Advice.of(stateNow.get()),
                    Advice.of("check the path, its permissions and its disk"));
        }
        ExitCode code =
                switch (known.kind()) {
                    case FAILED, LOST -> ExitCode.FAILED;
                    case USAGE -> ExitCode.USAGE;
                    case NOT_FOUND -> ExitCode.NOT_FOUND;
                    case PRECONDITION, UNSETTLED -> ExitCode.PRECONDITION;
                    case DAMAGED, INEXACT -> ExitCode.FINDINGS;
                    case DENIED -> ExitCode.DENIED;
                };
        return new CliException(code, known.what(), Advice.of(stateNow.get()), known.advice());
    }
}
