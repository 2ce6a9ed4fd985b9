// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.UserData;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.api.Persistence;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.value.Values;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the data set to the dump file: when a client asks, when a save point is due, and when the node shuts down.
///
/// ```
/// IDLE -> WANTED (another snapshot is open) -> SAVING -> IDLE
/// ```
///
/// BGSAVE takes the snapshot in the command, and other requests right after theirs. A node has only one snapshot at a time, so
/// each waits while another is open.
///
/// Thread: owned by the node's loop.
public final class DumpSaver implements Persistence {
    private static final Logger LOG = LoggerFactory.getLogger(DumpSaver.class);

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Snapshots snapshots;
    private final LoadProgress progress;
    private final Replication replication;
    private final LongSupplier changes;
    private final Executor background;
    private final Supplier<Values> values;
    private final Runnable makeRoom;
    private final String tempName;

    /// The temporary file of the last save that began; read by other threads.
    private volatile @Nullable Path tempFile;

    private final SaveTries tries = new SaveTries();

    /// When the last successful save ended, for the save points, and its date, for display.
    private long lastSaveMs;

    private long lastSaveUnixMs;

    private long lastTryMs;
    private boolean lastOk = true;
    private long lastSaveSeconds = -1;
    private long saves;

    /// Value of [#changes] when the snapshot of the last successful save was taken.
    private long changesSaved;

    private boolean wanted;
    private boolean wantedCounts;

    /// Whether the node has stopped serving clients, so that the next save may use all of the loop's time.
    private boolean hurried;

    /// Called when the next save ends, with whether it was successful.
    private List<Consumer<Boolean>> waiting = new ArrayList<>();

    /// Called when the next save begins or is cancelled.
    private @Nullable Runnable onBegin;

    private @Nullable Saving saving;

    /// A save in progress.
    ///
    /// @param counts whether a failure and the duration show in INFO. As in Redis, only those of a background save do
    /// @param changesAtCut value of [#changes] when the snapshot was taken
    /// @param ends called when it ends, with whether it was successful
    private record Saving(
            SnapshotJob job,
            KeyspaceSnapshot snapshot,
            boolean counts,
            long startMs,
            long changesAtCut,
            List<Consumer<Boolean>> ends) {}

    /// @param changes counts the writes since the node's start
    /// @param makeRoom frees memory for buffers, at the cost of a client
    public DumpSaver(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Snapshots snapshots,
            LoadProgress progress,
            Replication replication,
            LongSupplier changes,
            Executor background,
            Supplier<Values> values,
            Runnable makeRoom,
            int port) {
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.snapshots = snapshots;
        this.progress = progress;
        this.replication = replication;
        this.changes = changes;
        this.background = background;
        this.values = values;
        this.makeRoom = makeRoom;
        this.tempName = "temp-" + port + ".rdb";
        this.lastSaveMs = loop.steadyMs();
        this.lastSaveUnixMs = loop.unixMs();
    }

    /// {@return the path of the dump file, whether or not it exists} Thread: the node's loop, or any before the node serves.
    public static Path dumpFile(Settings settings) {
        return Path.of(settings.get(Directives.DIR))
                .resolve(settings.get(Directives.DUMP_FILE_NAME));
    }

    private Path directory() {
        return Path.of(settings.get(Directives.DIR));
    }

    // Requests from clients

    @Override
    public Start saveInBackground(boolean mayWait, Runnable onBegin) {
        if (isSaving() || snapshots.use() == Snapshots.Use.SYNC) {
            return Start.SAVE_IN_PROGRESS;
        }
        if (snapshots.use() == Snapshots.Use.REWRITE) {
            if (!mayWait) {
                return Start.REWRITE_IN_PROGRESS;
            }
            want(true);
            return Start.SCHEDULED;
        }
        want(true);
        beginIfWanted();
        if (!wanted) {
            return Start.STARTED;
        }
        this.onBegin = onBegin;
        return Start.STARTING;
    }

    @Override
    public void scheduleSave() {
        want(true);
    }

    @Override
    public boolean cancelBackgroundSave() {
        boolean awaited = !waiting.isEmpty() || (saving != null && !saving.ends.isEmpty());
        if (!isSaving() || awaited) {
            return false;
        }
        cancelSave();
        return true;
    }

    @Override
    public Start save(Consumer<Boolean> onEnd) {
        if (isSaving() || snapshots.use() == Snapshots.Use.SYNC) {
            return Start.SAVE_IN_PROGRESS;
        }
        want(onEnd);
        return Start.STARTED;
    }

    @Override
    public void beforeEmptying() {
        cancelSave();
    }

    @Override
    public boolean saveEmptied(@Nullable Consumer<Boolean> onEnd) {
        if (settings.get(Directives.SAVE).isEmpty()) {
            return false;
        }
        if (onEnd == null) {
            want(false);
        } else {
            want(onEnd);
        }
        return true;
    }

    @Override
    public Reload reload(boolean save, boolean flush, boolean merge) {
        cancelSave();
        snapshots.sweepNow();
        var reload = new DataSetReload(keyspace, values.get(), settings);
        try {
            if (save) {
                if (!snapshots.mayOpen(Snapshots.Use.SAVE)) {
                    LOG.warn("DB not saved: another snapshot is in progress");
                    return Reload.NOT_SAVED;
                }
                DataSetReload.write(openSnapshot(), target());
                saved(changes.getAsLong());
            }
        } catch (IOException e) {
            LOG.warn("DB not saved reason=\"{}\"", e.toString());
            return Reload.NOT_SAVED;
        }
        String problem = reload.load(dumpFile(settings), flush, merge);
        if (problem != null) {
            LOG.warn("DB not loaded reason=\"{}\"", UserData.withoutKey(problem));
            return Reload.NOT_LOADED;
        }
        LOG.warn("DB reloaded by DEBUG RELOAD");
        return Reload.DONE;
    }

    // Requests from the node

    /// {@return whether there is nothing to save, because the data is still being loaded or the files are damaged}
    public boolean isDataMissing() {
        return progress.isDataMissing();
    }

    /// {@return the error for writes while saving fails, or null when they are allowed}
    public @Nullable RespError writeError() {
        return !lastOk
                        && settings.get(Directives.STOP_WRITES_ON_BGSAVE_ERROR)
                        && !settings.get(Directives.SAVE).isEmpty()
                ? RespError.SAVE_FAILED_NO_WRITES
                : null;
    }

    /// Saves the data set at shutdown. It may use all of the loop's time, because no client writes any more.
    ///
    /// @param onEnd called on the loop, with whether the data set was saved
    public void saveAtEnd(Consumer<Boolean> onEnd) {
        // A save in progress may lack the last writes.
        cancelSave();
        hurried = true;
        want(onEnd);
    }

    /// Cancels the save in progress, and any that is waiting to start.
    public void cancelSave() {
        if (wanted) {
            wanted = false;
            wantedCounts = false;
            snapshots.giveBack(Snapshots.Use.SAVE);
            List<Consumer<Boolean>> none = waiting;
            waiting = new ArrayList<>();
            none.forEach(end -> end.accept(false));
        }
        if (saving != null) {
            saving.job.cancel();
        }
        hurried = false;
        endWaitForBegin();
    }

    private void endWaitForBegin() {
        Runnable waiter = onBegin;
        onBegin = null;
        if (waiter != null) {
            waiter.run();
        }
    }

    // Saving

    private boolean isSaving() {
        return wanted || saving != null;
    }

    /// Saves as soon as the current command is complete and no other snapshot is open.
    private void want(boolean counts) {
        wanted = true;
        wantedCounts |= counts;
        snapshots.reserve(Snapshots.Use.SAVE);
        loop.submit(this::beginIfWanted);
    }

    private void want(Consumer<Boolean> onEnd) {
        waiting.add(onEnd);
        want(false);
    }

    /// Starts a save that is waiting or due, if it may start. Called at each tick.
    public void tick() {
        beginIfWanted();
        if (isSaving() || progress.isDataMissing() || snapshots.use() != null) {
            return;
        }
        var standing =
                new SavePoints.Standing(
                        changes.getAsLong() - changesSaved, lastSaveMs, lastTryMs, lastOk);
        SavePoints.due(settings.get(Directives.SAVE), standing, loop.steadyMs())
                .ifPresent(point -> {
                    LOG.info(
                            "{} changes in {} seconds. Saving...",
                            point.changes(),
                            point.seconds());
                    want(true);
                });
    }

    private void beginIfWanted() {
        if (wanted && progress.files().damage() != null) {
            LOG.warn("DB not saved: the node has no data until a full sync has repaired it");
            cancelSave();
        }
        if (!wanted
                || saving != null
                || progress.isLoading()
                || !snapshots.mayOpen(Snapshots.Use.SAVE)) {
            return;
        }
        wanted = false;
        if (wantedCounts) {
            lastTryMs = loop.steadyMs();
        }
        saves++;
        KeyspaceSnapshot snapshot = openSnapshot();
        SnapshotTarget target = target();
        SnapshotJob job =
                SnapshotJob.start(snapshot, target, loop.eventLoop(), background, this::ended);
        if (hurried) {
            job.hurry();
        }
        saving =
                new Saving(
                        job, snapshot, wantedCounts, loop.steadyMs(), changes.getAsLong(), waiting);
        waiting = new ArrayList<>();
        wantedCounts = false;
        LOG.info("Background saving started file={} keys={}", target.file(), snapshot.keysTotal());
        endWaitForBegin();
    }

    private KeyspaceSnapshot openSnapshot() {
        replication.log().publish();
        return snapshots.open(
                Snapshots.Use.SAVE,
                SnapshotForm.forFile(
                        replication.cut().orElse(null),
                        settings.get(Directives.RDB_COMPRESSION),
                        DataFormat.of(settings.get(Directives.RDB_FORMAT)),
                        keyspace.libraries().sources()));
    }

    /// {@return the size of the dump file that is being written, 0 when there is none} Any thread.
    public long savedBytes() {
        Path file = tempFile;
        return file == null ? 0 : file.toFile().length();
    }

    private SnapshotTarget target() {
        tempFile = directory().resolve(tempName);
        return new SnapshotTarget(
                directory(),
                tempName,
                settings.get(Directives.DUMP_FILE_NAME),
                settings.get(Directives.RDB_CHECKSUM),
                settings.get(Directives.RDB_SAVE_INCREMENTAL_FSYNC));
    }

    private void saved(long changesAtCut) {
        lastOk = true;
        lastSaveMs = loop.steadyMs();
        lastSaveUnixMs = loop.unixMs();
        changesSaved = changesAtCut;
    }

    private void ended(SnapshotJob.Outcome outcome) {
        Saving ending = saving;
        if (ending == null) {
            throw Invariant.broken("no save is under way");
        }
        loop.turn();
        saving = null;
        boolean lackedMemory =
                outcome instanceof SnapshotJob.Outcome.Failed
                        && (ending.snapshot.lackedMemory() || ending.snapshot.keptTooMuch());
        boolean keepsMoment = ending.counts && settings.get(Directives.SAVE).isEmpty();
        if (tries.again(lackedMemory, keepsMoment)) {
            LOG.warn(
                    "Background saving is retried reason=\"no memory; the file will have the data as it is now, not as it was when the save began\"");
            if (ending.snapshot.lackedMemory()) {
                makeRoom.run();
            }
            waiting.addAll(ending.ends);
            want(ending.counts);
            snapshots.sweep();
            return;
        }
        lastSaveSeconds =
                !ending.counts ? lastSaveSeconds : (loop.steadyMs() - ending.startMs) / 1000;
        switch (outcome) {
            case SnapshotJob.Outcome.Done(long bytes) -> {
                saved(ending.changesAtCut);
                LOG.info(
                        "DB saved on disk bytes={} ms={}", bytes, loop.steadyMs() - ending.startMs);
            }
            case SnapshotJob.Outcome.Failed(String reason) -> {
                lastOk &= !ending.counts;
                LOG.warn("Background saving error reason=\"{}\"", reason);
            }
            // It was cancelled on purpose, so the last status stays.
            case SnapshotJob.Outcome.Cancelled _ -> LOG.info("Background saving cancelled");
        }
        ending.ends.forEach(end -> end.accept(outcome instanceof SnapshotJob.Outcome.Done));
        snapshots.sweep();
        beginIfWanted();
    }

    // Status

    @Override
    public long lastSaveMs() {
        return lastSaveUnixMs;
    }

    @Override
    public PersistenceFacts facts(long unixMs) {
        Saving now = saving;
        var rdb =
                new PersistenceFacts.Rdb(
                        changes.getAsLong() - changesSaved,
                        lastSaveUnixMs,
                        isSaving(),
                        lastOk,
                        lastSaveSeconds,
                        now == null ? -1 : (loop.steadyMs() - now.startMs) / 1000,
                        saves,
                        now == null ? 0 : now.snapshot.keysProcessed(),
                        now == null ? 0 : now.snapshot.keysTotal(),
                        progress.keysExpired(),
                        progress.keysLoaded());
        var loading =
                progress.isLoading()
                        ? new PersistenceFacts.Loading(
                                progress.startMs(),
                                unixMs,
                                progress.totalBytes(),
                                progress.loadedBytes(),
                                progress.usedMemoryThen())
                        : null;
        return new PersistenceFacts(rdb, loading, progress.files().facts());
    }

    /// Cancels all saves, because the node is closing.
    public void close() {
        cancelSave();
    }
}
