// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.store.NodesConfFile;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes nodes.conf, so that the bus loop never waits for the disk (ADR 126).
///
/// Thread: its own, which owns the file and runs the callbacks. The methods may be called from any thread, and return at once except for
/// [#close]. At most two saves and one check wait.
final class StateSaver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateSaver.class);
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final NodesConfFile file;
    private final ExecutorService thread;
    private final AtomicBoolean checking = new AtomicBoolean();

    StateSaver(NodesConfFile file, String threadName) {
        this.file = file;
        this.thread =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name(threadName).daemon().factory());
    }

    /// @param onEnd gets null, or why the state may not be on disk
    void save(Effect.Persist persist, Consumer<@Nullable Throwable> onEnd) {
        thread.execute(() -> {
            try {
                file.save(persist.state(), persist.fsync());
            } catch (IOException | RuntimeException | Error broken) {
                onEnd.accept(broken);
                return;
            }
            onEnd.accept(null);
        });
    }

    /// An error is an answer too: the test is for a disk that hangs.
    void testDisk(Runnable onEnd) {
        thread.execute(() -> {
            try {
                file.syncAgain();
            } catch (IOException e) {
                LOG.warn("cannot sync the copy of nodes.conf reason=\"{}\"", e.toString());
            }
            onEnd.run();
        });
    }

    /// Compares the files with what was saved, unless a check is under way.
    void check(Consumer<String> onDamage) {
        if (!checking.compareAndSet(false, true)) {
            return;
        }
        thread.execute(() -> {
            try {
                file.check(onDamage);
            } catch (IOException e) {
                LOG.error("cannot check or repair nodes.conf reason=\"{}\"", e.toString());
            } finally {
                checking.set(false);
            }
        });
    }

    /// Waits for the saves, and gives up the lock. The thread is not interrupted, because that could leave half a file.
    @Override
    public void close() {
        thread.shutdown();
        try (file) {
            if (!thread.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("nodes.conf was not saved in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException broken) {
            LOG.warn("nodes.conf lock was not released cleanly", broken);
        }
    }
}
