// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the small files beside nodes.conf that no reply waits for (ADR 96). A crash leaves the old or the new content of each.
///
/// Only the newest change of each file waits, so a disk that hangs holds one thread and little memory.
///
/// Thread: owned by the node's loop. One background task at a time changes a file.
public final class StateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StateFiles.class);

    static final long RETRY_MS = 5_000;

    /// @param lines null to delete the file
    private record Change(Path file, @Nullable List<String> lines) {}

    private final Executor background;
    private final Executor loop;

    /// The oldest first. A file is in at most one of these two.
    private final LinkedHashMap<Path, Change> waiting = new LinkedHashMap<>();

    private final Map<Path, Change> toRetry = new LinkedHashMap<>();

    /// The files whose last write has failed. Further failures are not logged.
    private final Set<Path> failing = new HashSet<>();

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private boolean closing;
    private boolean writing;
    private long retryMs = Long.MIN_VALUE;

    /// @param loop may drop a task once the loop has ended
    public StateFiles(Executor background, Executor loop) {
        this.background = background;
        this.loop = loop;
    }

    void replace(Path file, List<String> lines) {
        add(new Change(file, List.copyOf(lines)));
    }

    void delete(Path file) {
        add(new Change(file, null));
    }

    private void add(Change change) {
        toRetry.remove(change.file());
        waiting.put(change.file(), change);
        writeNext();
    }

    /// Retries what has failed, because the next change of a file may be days away. Called at each tick.
    void tick(long steadyMs) {
        if (!toRetry.isEmpty() && steadyMs >= retryMs) {
            retryMs = steadyMs + RETRY_MS;
            retry();
        }
    }

    /// Gives each change a last attempt.
    ///
    /// @return completed when those have ended, which is never if the disk hangs
    CompletableFuture<Boolean> close() {
        closing = true;
        retry();
        return closed;
    }

    private void retry() {
        waiting.putAll(toRetry);
        toRetry.clear();
        writeNext();
    }

    private void writeNext() {
        if (writing) {
            return;
        }
        if (!waiting.isEmpty()) {
            Change change = waiting.pollFirstEntry().getValue();
            writing = true;
            background.execute(() -> {
                String problem = write(change);
                loop.execute(() -> written(change, problem));
            });
        } else if (closing) {
            closed.complete(true);
        }
    }

    private void written(Change change, @Nullable String problem) {
        writing = false;
        Path file = change.file();
        if (problem == null) {
            if (failing.remove(file)) {
                LOG.info("state file written after a failure file={}", file);
            }
        } else {
            if (failing.add(file)) {
                LOG.warn("state file not written file={} reason=\"{}\"", file, problem);
            }
            if (!waiting.containsKey(file)) {
                toRetry.put(file, change);
            }
        }
        writeNext();
    }

    /// In the background. {@return why it has failed, or null}
    private static @Nullable String write(Change change) {
        Path file = change.file().toAbsolutePath();
        List<String> lines = change.lines();
        try {
            if (lines == null) {
                Files.deleteIfExists(file);
                AtomicFile.syncDirectory(Objects.requireNonNull(file.getParent()));
            } else {
                String text = lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
                AtomicFile.rewrite(file, text.getBytes(UTF_8), DataFiles.PERMISSIONS);
            }
            return null;
        } catch (IOException e) {
            return e.toString();
        }
    }
}
