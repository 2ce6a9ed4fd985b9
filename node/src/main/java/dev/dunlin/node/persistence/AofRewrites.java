// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofLog;
import dev.dunlin.node.persistence.aof.NewBase;
import dev.dunlin.node.persistence.aof.RewriteRules;
import dev.dunlin.node.persistence.api.AppendOnly.Rewrite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rewrites the append-only file. One turn of the loop starts both a snapshot, which becomes the new base, and a new increment,
/// which has all writes after that snapshot.
///
/// ```
///   base 1 | incr 1 ......................... |
///                    cut: incr 2, snapshot -> | base 2 | incr 2 ...
/// ```
///
/// Until base 2 is in place, the manifest names base 1 and both increments, which together contain all the data.
///
/// Thread: owned by the node's loop.
final class AofRewrites {
    private static final Logger LOG = LoggerFactory.getLogger(AofRewrites.class);

    /// A file that may have lost bytes is rewritten without being asked, but at most once in this time.
    private static final long SUSPECT_PERIOD_MS = 1000;

    private final NodeLoop loop;
    private final Settings settings;
    private final AofBases bases;
    private final Runnable onRequested;
    private final RewriteRules rules = new RewriteRules();

    /// The files that a new base belongs to.
    interface Place {
        /// Moves a base into place.
        void install(NewBase finished, AofLog.Done onDone);

        /// {@return size of all files in bytes}
        long totalBytes();

        /// Deletes obsolete files.
        void deleteHistory(AofLog.Done onDone);
    }

    /// The files of a node that appends its writes to them.
    private record Behind(AofLog log, boolean first) implements Place {
        @Override
        public void install(NewBase finished, AofLog.Done onDone) {
            log.installBase(finished, first, onDone);
        }

        @Override
        public long totalBytes() {
            return log.totalBytes();
        }

        @Override
        public void deleteHistory(AofLog.Done onDone) {
            log.deleteHistory(onDone);
        }
    }

    /// A rewrite that is in progress.
    private static final class Running {
        private final Place place;
        private final long startMs;
        private final Runnable onDone;
        private @Nullable SnapshotJob job;
        private boolean cancelled;

        /// Why it was cancelled, if the disk was the reason.
        private @Nullable String diskProblem;

        Running(Place place, long startMs, Runnable onDone) {
            this.place = place;
            this.startMs = startMs;
            this.onDone = onDone;
        }
    }

    private @Nullable Running running;
    private boolean scheduled;
    private boolean lastOk = true;
    private long lastSeconds = -1;
    private long lastTryMs;
    private long count;

    /// @param onRequested called when a rewrite that a client has asked for has succeeded
    AofRewrites(NodeLoop loop, Settings settings, AofBases bases, Runnable onRequested) {
        this.onRequested = onRequested;
        this.loop = loop;
        this.settings = settings;
        this.bases = bases;
    }

    RewriteRules rules() {
        return rules;
    }

    boolean isUnderWay() {
        return running != null;
    }

    boolean isScheduled() {
        return scheduled;
    }

    boolean lastOk() {
        return lastOk;
    }

    /// {@return how long the last rewrite took in seconds, -1 before the first}
    long lastSeconds() {
        return lastSeconds;
    }

    /// {@return for how many seconds the current rewrite has been running, -1 when there is none}
    long currentSeconds(long steadyMs) {
        return running == null ? -1 : (steadyMs - running.startMs) / 1000;
    }

    long count() {
        return count;
    }

    /// BGREWRITEAOF.
    Rewrite request(boolean mayStart) {
        if (running != null) {
            return Rewrite.IN_PROGRESS;
        }
        scheduled = true;
        return mayStart && bases.mayBegin() ? Rewrite.STARTED : Rewrite.SCHEDULED;
    }

    /// Starts a rewrite if one is due. Called at each tick, and in a separate turn after a request.
    ///
    /// @param log the log of the file that is to be rewritten
    void beginIfDue(AofLog log, long steadyMs) {
        if (running != null || log.failure() != null || !bases.mayBegin()) {
            return;
        }
        boolean suspect = log.isSuspect() && steadyMs - lastTryMs >= SUSPECT_PERIOD_MS;
        boolean grown =
                rules.isDue(
                        log.totalBytes(),
                        settings.get(Directives.AUTO_AOF_REWRITE_PERCENTAGE),
                        settings.get(Directives.AUTO_AOF_REWRITE_MIN_SIZE),
                        steadyMs);
        if (scheduled || suspect || grown) {
            LOG.info(
                    "Background append only file rewriting started bytes={} base_bytes={}",
                    log.totalBytes(),
                    rules.baseBytes());
            var rewrite =
                    new Running(
                            new Behind(log, false), steadyMs, scheduled ? onRequested : () -> {});
            log.startIncrement(problem -> {
                if (problem != null) {
                    rewrite.diskProblem = problem;
                    cancel(rewrite, "cannot open a new incremental file: " + problem);
                }
            });
            begin(rewrite);
        }
    }

    /// Starts the first base of a file that was just created. Only allowed when a snapshot may start.
    ///
    /// @param onFirst called on the loop when it is in place
    void beginFirst(AofLog log, long steadyMs, Runnable onFirst) {
        log.noteOffset();
        begin(new Running(new Behind(log, true), steadyMs, onFirst));
    }

    /// Starts a base for a node that appends nothing, if a client has asked for one and a snapshot may start.
    void beginAloneIfDue(Place place, long steadyMs) {
        if (scheduled && running == null && bases.mayBegin()) {
            begin(new Running(place, steadyMs, onRequested));
        }
    }

    /// Starts the snapshot of a rewrite.
    private void begin(Running rewrite) {
        scheduled = false;
        running = rewrite;
        lastTryMs = rewrite.startMs;
        rewrite.job = bases.begin(result -> ended(rewrite, result));
    }

    private void cancel(Running rewrite, String reason) {
        if (rewrite == running && !rewrite.cancelled) {
            LOG.warn("append-only file rewrite cancelled reason=\"{}\"", reason);
            rewrite.cancelled = true;
            if (rewrite.job != null) {
                rewrite.job.cancel();
            }
        }
    }

    /// Cancels the current rewrite, because its file is not being written any more.
    void cancel() {
        scheduled = false;
        Running rewrite = running;
        if (rewrite != null) {
            cancel(rewrite, "the append-only file is being closed");
        }
    }

    private void ended(Running rewrite, AofBases.Result result) {
        loop.turn();
        switch (result) {
            case AofBases.Result.Made(NewBase base) when !rewrite.cancelled ->
                    rewrite.place.install(
                            base,
                            problem -> {
                                if (problem == null) {
                                    succeeded(rewrite);
                                } else {
                                    bases.discard(result);
                                    failed(rewrite, problem);
                                }
                            });
            case AofBases.Result.Made _ -> {
                bases.discard(result);
                failed(rewrite, "cancelled");
            }
            case AofBases.Result.Failed(String reason) -> failed(rewrite, reason);
        }
    }

    private void succeeded(Running rewrite) {
        loop.turn();
        long steadyMs = loop.steadyMs();
        long bytes = rewrite.place.totalBytes();
        LOG.info(
                "Background AOF rewrite finished successfully bytes={} ms={}",
                bytes,
                steadyMs - rewrite.startMs);
        running = null;
        lastOk = true;
        lastSeconds = (steadyMs - rewrite.startMs) / 1000;
        count++;
        rules.succeeded(bytes);
        tidy(rewrite.place);
        rewrite.onDone.run();
    }

    /// Deletes obsolete files. Called at startup too, because a crash may have prevented it.
    void tidy(AofLog log) {
        tidy(new Behind(log, false));
    }

    private void tidy(Place place) {
        if (!settings.get(Directives.AOF_DISABLE_AUTO_GC)) {
            place.deleteHistory(problem -> {
                if (problem != null) {
                    LOG.warn("old append-only files not deleted reason=\"{}\"", problem);
                }
            });
        }
    }

    private void failed(Running rewrite, String reason) {
        long steadyMs = loop.steadyMs();
        LOG.warn("Background AOF rewrite failed reason=\"{}\"", reason);
        running = null;
        lastSeconds = (steadyMs - rewrite.startMs) / 1000;
        // A rewrite that was cancelled says nothing about the disk.
        if (!rewrite.cancelled || rewrite.diskProblem != null) {
            lastOk = false;
            rules.failed(steadyMs);
        }
    }
}
