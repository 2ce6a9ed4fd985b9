// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.replication.sync.ReplicationHost.LoadResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// Loads one RDB file: a background thread reads and checks it, and the node's loop adds it to the keyspace, one batch per turn.
///
/// At most [#BATCHES_IN_FLIGHT] batches are on their way between the two, so memory is bounded, however large the file is.
///
/// Thread: started and cancelled on the node's loop, which is also told when the load ends.
public final class DataSetLoad {
    private static final int BATCH_BYTES_MAX = 256 * 1024;
    private static final int BATCH_STEPS_MAX = 1024;
    private static final int BATCHES_IN_FLIGHT = 4;

    private final NodeLoop loop;
    private final KeyspaceLoader loader;
    private final LoadProgress progress;
    private final RdbLimits limits;
    private final Runnable onRead;
    private final Consumer<LoadResult> onDone;
    private final Semaphore inFlight = new Semaphore(BATCHES_IN_FLIGHT);
    private volatile boolean cancelled;
    private boolean done;

    private DataSetLoad(
            NodeLoop loop,
            KeyspaceLoader loader,
            LoadProgress progress,
            RdbLimits limits,
            Runnable onRead,
            Consumer<LoadResult> onDone) {
        this.loop = loop;
        this.loader = loader;
        this.progress = progress;
        this.limits = limits;
        this.onRead = onRead;
        this.onDone = onDone;
    }

    /// Starts loading.
    ///
    /// @param onRead called in the background when the whole file was read and is valid, before the last batch is applied
    /// @param onDone called on the loop, unless the load is cancelled before
    public static DataSetLoad start(
            Path file,
            NodeLoop loop,
            KeyspaceLoader loader,
            LoadProgress progress,
            RdbLimits limits,
            Executor background,
            Runnable onRead,
            Consumer<LoadResult> onDone) {
        var load = new DataSetLoad(loop, loader, progress, limits, onRead, onDone);
        progress.begin(file.toFile().length(), loop.unixMs());
        background.execute(() -> load.read(file));
        return load;
    }

    /// Stops the load; `onDone` is not called any more.
    public void cancel() {
        cancelled = true;
        done = true;
        progress.end();
        inFlight.release(BATCHES_IN_FLIGHT);
    }

    private void read(Path file) {
        try (InputStream input = Files.newInputStream(file);
                var reader = new RdbReader(RdbSource.of(input, Files.size(file)), limits)) {
            var batches = new LoadBatches(reader, BATCH_BYTES_MAX, BATCH_STEPS_MAX);
            boolean last = false;
            while (!last && !cancelled) {
                LoadBatch batch = batches.next();
                last = batch.last();
                inFlight.acquire();
                if (last && !cancelled) {
                    onRead.run();
                }
                submit(() -> apply(batch));
                if (batch.isOversized()) {
                    inFlight.acquire(BATCHES_IN_FLIGHT);
                    inFlight.release(BATCHES_IN_FLIGHT);
                }
            }
        } catch (IOException e) {
            submit(() -> finish(new LoadResult.Failed(String.valueOf(e.getMessage()))));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            submit(() -> finish(new LoadResult.Failed("interrupted")));
        }
    }

    private void submit(Runnable task) {
        if (!loop.offerNextTurn(task)) {
            cancelled = true;
            inFlight.release(BATCHES_IN_FLIGHT);
        }
    }

    private void apply(LoadBatch batch) {
        if (done) {
            batch.release();
            return;
        }
        String problem = loader.apply(batch);
        batch.release();
        progress.reached(batch.fileOffset());
        progress.usedMemoryThen(loader.usedMemoryThen());
        progress.keys(loader.keys(), loader.keysExpired());
        inFlight.release();
        if (problem != null) {
            cancelled = true;
            inFlight.release(BATCHES_IN_FLIGHT);
            finish(new LoadResult.Failed("before byte " + batch.fileOffset() + ": " + problem));
        } else if (batch.last()) {
            finish(new LoadResult.Loaded(loader.streamDatabase()));
        }
    }

    private void finish(LoadResult result) {
        if (!done) {
            done = true;
            progress.end();
            onDone.accept(result);
        }
    }
}
