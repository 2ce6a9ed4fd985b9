// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.durability.DiskProgress;
import dev.dunlin.node.loop.Failures;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofFiles;
import dev.dunlin.node.persistence.aof.AofLog;
import dev.dunlin.node.persistence.aof.AofLog.Previous;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aof.FileKeeper;
import dev.dunlin.node.persistence.aof.FsyncPolicy;
import dev.dunlin.node.persistence.aof.LongestWaits;
import dev.dunlin.node.persistence.aof.NewBase;
import dev.dunlin.node.persistence.api.AppendOnly;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.resp.RespError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the append-only file: loads it at startup, turns it on and off, rewrites it, and reports which
/// writes are as durable as `appendfsync` promises.
///
/// ```
///        appendonly yes                       the first base is in place
///  OFF ----------------> WANTED -> OPENING -> FIRST -------------------> ON
///   ^                      ^                                             |
///   |   appendonly no      +--------- a data set of the primary ---------+
///   +--------------------------------------------------------------------+
/// ```
///
/// At startup the files are loaded, and the state is ON at once. WANTED waits until a snapshot may start, because there is only
/// one at a time. With damaged files it also waits for the data set of the primary. In FIRST, writes are already appended to the file, but it is not valid before its base is in place.
///
/// Thread: owned by the node's loop.
public final class AppendOnlyFile implements AppendOnly, DiskProgress {
    private static final Logger LOG = LoggerFactory.getLogger(AppendOnlyFile.class);

    /// How long to wait after a first base has failed.
    private static final long RETRY_MS = 1000;

    private static final long NO_OFFSET = -1;

    private enum State {
        OFF,
        WANTED,
        OPENING,
        FIRST,
        ON
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final BufferShares shares;
    private final Replication replication;
    private final Snapshots snapshots;
    private final LoadProgress loading;
    private final Disk disk;
    private final Supplier<FileKeeper> keeper;
    private final AofStart start;
    private final AofBases bases;
    private final AofRewrites rewrites;
    private final Executor background;
    private final Runnable onProgress;

    private State state = State.OFF;
    private @Nullable AofLog log;

    /// Completes when the previous log is closed, with an error message or an empty string.
    private CompletableFuture<String> closing = CompletableFuture.completedFuture("");

    /// What is known of the files in the directory.
    private Previous previous = Previous.NOT_LOADED;

    /// The files of the latest log. They may still have to be set aside when it has stopped.
    private @Nullable AofFiles lastFiles;

    /// The value of [AofStart#changes] when files without a write were loaded; negative for other files.
    private long unwrittenAt = -1;

    private long retryAtMs;
    private boolean heldWrites;
    private boolean lossless;
    private boolean commitsWait;

    /// @param onProgress called on the loop when replies or writes that waited for the disk may continue
    public AppendOnlyFile(
            NodeLoop loop,
            Settings settings,
            BufferShares shares,
            Replication replication,
            Snapshots snapshots,
            LoadProgress loading,
            Disk disk,
            Supplier<FileKeeper> keeper,
            AofStart start,
            AofBases bases,
            Executor background,
            Runnable onProgress) {
        this.loop = loop;
        this.settings = settings;
        this.shares = shares;
        this.replication = replication;
        this.snapshots = snapshots;
        this.loading = loading;
        this.disk = disk;
        this.keeper = keeper;
        this.start = start;
        this.bases = bases;
        this.background = background;
        this.onProgress = onProgress;
        this.rewrites =
                new AofRewrites(loop, settings, bases, () -> loading.files().failedWrites(0));
        settings.onChange(this::configure, Directives.APPEND_ONLY);
        settings.onChange(this::configurePolicy, Directives.APPEND_FSYNC);
    }

    private AofFiles files() {
        return new AofFiles(
                disk,
                Path.of(settings.get(Directives.DIR)),
                settings.get(Directives.APPEND_DIR_NAME),
                settings.get(Directives.APPEND_FILE_NAME),
                keeper.get());
    }

    private FsyncPolicy policy() {
        FsyncPolicy chosen = FsyncPolicy.of(settings.get(Directives.APPEND_FSYNC));
        if (commitsWait) {
            return FsyncPolicy.ALWAYS;
        }
        return lossless && chosen == FsyncPolicy.NO ? FsyncPolicy.EVERYSEC : chosen;
    }

    // ---- At start, and DEBUG LOADAOF ----

    /// Loads the files, and continues to append to them.
    ///
    /// @param dump loaded instead when the files have never had a write; may be null
    /// @param onDone called on the loop
    void startUp(@Nullable Path dump, Consumer<StartUp.Result> onDone) {
        start.load(
                files(),
                dump,
                result -> {
                    switch (result) {
                        case AofLoad.Result.Failed(String reason, boolean damaged) when damaged -> {
                            previous = Previous.DAMAGED;
                            want(0);
                            onDone.accept(new StartUp.Result.Damaged(reason));
                        }
                        case AofLoad.Result.Failed failed ->
                                onDone.accept(new StartUp.Result.Refused(failed.reason()));
                        case AofLoad.Result.Loaded loaded -> open(loaded, onDone);
                    }
                });
    }

    /// Opens the files that were loaded, in the background.
    private void open(AofLoad.Result.Loaded loaded, Consumer<StartUp.Result> onDone) {
        rewrites.rules().startFrom(loaded.baseBytes());
        byte[] emptyBase = bases.empty();
        inBackground(() -> {
            try {
                handOver(
                        AofLog.openLast(loaded.files(), emptyBase, loaded.checksum()),
                        opened -> {
                            // Appending continues at the end of the file. Its log must not be reset
                            // after that.
                            loaded.cut()
                                    .ifPresent(cut ->
                                            replication
                                                    .log()
                                                    .resetTo(cut.offset(), cut.streamDb()));
                            replication.loadedLogEnd(loaded.logEnd());
                            AofLog begun = begin(opened);
                            state = State.ON;
                            previous = Previous.LOADED;
                            unwrittenAt = loaded.unwritten() ? start.changes() : -1;
                            loading.end();
                            rewrites.tidy(begun);
                            onDone.accept(new StartUp.Result.Ready(loaded.cut(), loaded.time()));
                        });
            } catch (IOException e) {
                String reason = "append-only file cannot be written: " + e.getMessage();
                loop.offer(() -> onDone.accept(new StartUp.Result.Refused(reason)));
            }
        });
    }

    /// Passes opened files to the loop. If the loop has ended, it closes them, because they have no
    /// other owner. Called in the background.
    private void handOver(AofLog.Opened opened, Consumer<AofLog.Opened> taker) {
        if (!loop.offer(() -> taker.accept(opened))) {
            opened.discard();
        }
    }

    private void inBackground(Runnable task) {
        Failures.offer(background, task);
    }

    private AofLog begin(AofLog.Opened opened) {
        replication.endOfTurn();
        AofLog begun =
                AofLog.start(
                        opened,
                        new AofLog.Source(
                                replication.log(), replication::historyId, snapshots::dataMs),
                        shares.fileBytes(),
                        policy(),
                        () -> settings.get(Directives.AOF_TIMESTAMP_ENABLED),
                        loop::steadyMs,
                        loop::unixMs,
                        loop::submit,
                        this::progressed,
                        () -> loop.submit(this::beforeDataReplaced));
        begun.recordSyncs(lossless);
        log = begun;
        lastFiles = opened.files();
        return begun;
    }

    @Override
    public void reload(Done onDone) {
        AofLog current = log;
        if ((state != State.ON && state != State.OFF) || rewrites.isUnderWay()) {
            onDone.accept("the append-only file is being made");
        } else if (current == null) {
            loadAnew(onDone);
        } else {
            replication.endOfTurn();
            current.flush(problem -> {
                if (problem == null) {
                    loadAnew(onDone);
                } else {
                    onDone.accept(problem);
                }
            });
        }
    }

    private void loadAnew(Done onDone) {
        start.clear();
        start.load(
                files(),
                null,
                result -> {
                    loading.end();
                    if (result instanceof AofLoad.Result.Failed(String reason, boolean _)) {
                        // A data set that was loaded only in part must not be served.
                        start.clear();
                        onDone.accept(reason);
                    } else {
                        onDone.accept(null);
                    }
                });
    }

    // ---- On and off ----

    private void configure() {
        boolean wanted = settings.get(Directives.APPEND_ONLY);
        if (!wanted && state != State.OFF && lossless) {
            throw new IllegalArgumentException(
                    "a node of a lossless shard needs its append-only file; run clusterctl durability async first");
        }
        if (wanted && state == State.OFF) {
            want(0);
            if (previous != Previous.LOADED && !loading.isDataMissing()) {
                // At once, so that after a crash the dump is loaded, and not an older file.
                openFirst();
            }
        } else if (!wanted && state != State.OFF) {
            stop();
            state = State.OFF;
            loop.submit(onProgress);
        }
    }

    private void configurePolicy() {
        AofLog current = log;
        if (current != null) {
            current.policy(policy());
        }
    }

    private void want(long atMs) {
        state = State.WANTED;
        retryAtMs = atMs;
    }

    /// The node is about to get another data set than that of the files, or the log was reset. The files stay as they are until
    /// the first base of the new data is in place.
    public void beforeDataReplaced() {
        if (log != null) {
            log.keepIfEdited();
        }
        if (state != State.OFF) {
            stop();
            want(0);
            loop.submit(onProgress);
        }
    }

    private void stop() {
        unwrittenAt = -1;
        rewrites.cancel();
        AofLog current = log;
        log = null;
        if (current != null) {
            replication.endOfTurn();
            CompletableFuture<String> before = closing;
            closing = current.stop().thenCombine(before, (problem, _) -> problem);
        }
    }

    /// Opens the files for a first base, in the background.
    private void openFirst() {
        state = State.OPENING;
        AofFiles files = files();
        Previous known = previous;
        AofFiles stopped = lastFiles;
        CompletableFuture<String> before = closing;
        inBackground(() -> {
            before.join();
            try {
                keepIfDue(stopped);
                handOver(AofLog.openFirst(files, known), this::beginFirst);
            } catch (IOException e) {
                String reason = String.valueOf(e.getMessage());
                loop.offer(() -> {
                    LOG.error("cannot create the append-only file reason=\"{}\"", reason);
                    if (state == State.OPENING) {
                        want(loop.steadyMs() + RETRY_MS);
                    }
                });
            }
        });
    }

    private static void keepIfDue(@Nullable AofFiles stopped) throws IOException {
        if (stopped != null) {
            stopped.keepIfDue();
        }
    }

    /// Starts the snapshot for the first base and the log of all writes after it, in one turn of the loop.
    private void beginFirst(AofLog.Opened opened) {
        loop.turn();
        previous = Previous.LOADED;
        if (state != State.OPENING || loading.isDataMissing() || !bases.mayBegin()) {
            inBackground(opened::discard);
            if (state == State.OPENING) {
                want(0);
            }
            return;
        }
        AofLog begun = begin(opened);
        state = State.FIRST;
        rewrites.beginFirst(
                begun,
                loop.steadyMs(),
                () -> {
                    if (log == begun) {
                        state = State.ON;
                        LOG.info("append-only file enabled");
                    }
                });
    }

    /// {@return whether the files do not contain the data set yet, because their first base is still being created}
    public boolean isFirstBaseDue() {
        // After a failure there may never be a first base.
        return state == State.OPENING
                || state == State.FIRST
                || (state == State.WANTED && retryAtMs == 0);
    }

    /// {@return whether the files have never had a write} A dump file with data is then an operator's, for the next start.
    public boolean isUnwritten() {
        return unwrittenAt == start.changes();
    }

    // ---- Rewrites, time ----

    @Override
    public boolean isOn() {
        return state != State.OFF;
    }

    @Override
    public Rewrite rewrite(boolean mayStart) {
        if (state != State.ON && state != State.OFF) {
            return Rewrite.SCHEDULED;
        }
        Rewrite answer = rewrites.request(mayStart);
        if (answer == Rewrite.STARTED && state == State.OFF) {
            rewriteIfDue();
        } else if (answer == Rewrite.STARTED) {
            // Starts when the command, and the transaction that it may be part of, is complete.
            loop.submit(() -> {
                loop.turn();
                rewriteIfDue();
            });
        }
        return answer;
    }

    private void rewriteIfDue() {
        AofLog current = log;
        if (loading.isDataMissing()) {
            return;
        }
        if (state == State.ON && current != null) {
            rewrites.beginIfDue(current, loop.steadyMs());
        } else if (state == State.OFF && rewrites.isScheduled()) {
            rewrites.beginAloneIfDue(new Alone(files()), loop.steadyMs());
        }
    }

    /// The files of a node that appends nothing to them.
    private final class Alone implements AofRewrites.Place {
        private final AofFiles files;
        private volatile long bytes;

        Alone(AofFiles files) {
            this.files = files;
        }

        @Override
        public void install(NewBase finished, AofLog.Done onDone) {
            CompletableFuture<String> before = closing;
            Previous known = previous;
            AofFiles stopped = lastFiles;
            inBackground(() -> {
                before.join();
                String problem = null;
                try {
                    keepIfDue(stopped);
                    bytes = AofLog.replaceAll(files, known, finished);
                } catch (IOException e) {
                    problem = String.valueOf(e.getMessage());
                }
                String end = problem;
                loop.submit(() -> {
                    previous = end == null ? Previous.LOADED : previous;
                    onDone.accept(end);
                });
            });
        }

        @Override
        public long totalBytes() {
            return bytes;
        }

        @Override
        public void deleteHistory(AofLog.Done onDone) {
            inBackground(() -> {
                String problem = null;
                try {
                    AofLog.tidy(files);
                } catch (IOException e) {
                    problem = String.valueOf(e.getMessage());
                }
                String end = problem;
                loop.submit(() -> onDone.accept(end));
            });
        }
    }

    /// @param lossless whether the shard is lossless or may be. The node then records how much it has synced, and no directive suspends syncs
    /// @param commitsWait whether commits wait for syncs, so that each write is synced at once
    public void syncsAreNeeded(boolean lossless, boolean commitsWait) {
        this.lossless = lossless;
        this.commitsWait = commitsWait;
        configurePolicy();
        if (log != null) {
            log.recordSyncs(lossless);
        }
    }

    /// {@return the log while its files are complete and no rewrite replaces them, or else null}
    @Nullable AofLog steadyLog() {
        return isComplete() && !rewrites.isUnderWay() ? log : null;
    }

    /// Does what is due. Called at each tick.
    public void tick() {
        AofLog current = log;
        if (current != null) {
            current.holdSyncOff(
                    !lossless
                            && settings.get(Directives.NO_APPEND_FSYNC_ON_REWRITE)
                            && (rewrites.isUnderWay() || snapshots.use() == Snapshots.Use.SAVE));
            current.watch();
            watchWrites();
        }
        if (state == State.FIRST && !rewrites.isUnderWay()) {
            // The first base has failed.
            stop();
            want(loop.steadyMs() + RETRY_MS);
        }
        if (state == State.WANTED
                && loop.steadyMs() >= retryAtMs
                && !loading.isDataMissing()
                && !rewrites.isUnderWay()
                && bases.mayBegin()) {
            openFirst();
        }
        rewriteIfDue();
    }

    private void progressed() {
        loop.turn();
        replication.asPrimary().checkWaits();
        watchWrites();
        onProgress.run();
    }

    /// Stops reading the primary's stream while writes have to wait. It then waits in its socket, like the
    /// writes of clients in theirs.
    private void watchWrites() {
        boolean hold = holdsWrites() || refusal() != null;
        if (hold != heldWrites) {
            heldWrites = hold;
            replication.asReplica().throttle(hold);
        }
    }

    // ---- What is promised ----

    @Override
    public boolean isAppending() {
        return log != null;
    }

    @Override
    public boolean isDurable(long offset) {
        AofLog current = log;
        return current == null || current.isSafe(offset);
    }

    @Override
    public boolean isFailing() {
        AofLog current = log;
        return current != null && current.failure() != null;
    }

    /// {@return whether the files hold the data set and follow its changes}
    public boolean isComplete() {
        return state == State.ON && log != null && !log.isSuspect();
    }

    /// Makes everything logged so far durable, together with its offset. Must not be called in the middle of a command.
    public void syncWithOffset(AofLog.Done onDone) {
        AofLog current = log;
        if (current == null || !isComplete()) {
            onDone.accept("the append-only file is being made");
        } else {
            replication.endOfTurn();
            current.flushWithOffset(onDone);
        }
    }

    /// {@return whether writes must wait, because too much of the log is not in the file yet}
    public boolean holdsWrites() {
        AofLog current = log;
        return current != null && current.failure() == null && current.isFull();
    }

    /// {@return why writes are refused, or null}
    public @Nullable RespError refusal() {
        AofLog current = log;
        String failure = current == null ? null : current.failure();
        return failure == null ? null : RespError.aofDiskError(failure);
    }

    @Override
    public long syncedOffset() {
        AofLog current = log;
        if (state == State.OFF) {
            return NO_OFFSET;
        }
        return state == State.ON && current != null ? current.syncedOffset() : 0;
    }

    // ---- What INFO tells ----

    /// See [AofLog#takeLongestWaits].
    public void takeLongestWaits(LongestWaits.Listener each) {
        if (log != null) {
            log.takeLongestWaits(each);
        }
    }

    @Override
    public PersistenceFacts.Aof facts(long steadyMs) {
        AofLog current = log;
        boolean due = rewrites.isScheduled() || state == State.WANTED;
        // A rewrite begins some milliseconds after the command that asks for it. Scripts that
        // send the command and then wait until none is in progress must not miss it.
        boolean beginning = due && steadyMs >= retryAtMs && bases.mayBegin();
        return new PersistenceFacts.Aof(
                isOn(),
                rewrites.isUnderWay() || beginning || state == State.OPENING,
                due && !beginning,
                rewrites.lastSeconds(),
                rewrites.currentSeconds(steadyMs),
                rewrites.lastOk(),
                rewrites.count(),
                rewrites.rules().failures(),
                current == null || current.failure() == null,
                current == null ? 0 : current.totalBytes(),
                rewrites.rules().baseBytes(),
                current == null ? 0 : current.waitingBytes(),
                current != null && current.isSyncing(),
                current == null ? 0 : current.delayed());
    }

    /// Stops at shutdown.
    ///
    /// @return completes when everything is on disk, with an error message or an empty string
    public CompletableFuture<String> close() {
        stop();
        state = State.OFF;
        return closing;
    }
}
