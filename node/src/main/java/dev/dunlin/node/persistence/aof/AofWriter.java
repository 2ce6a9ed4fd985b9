// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.base.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes what the loop passes to it to the append-only file, and syncs it as the policy says, on a thread of its own.
///
/// When no reply has to wait for a sync (`everysec`, `no`) and the thread has nothing to do, the loop writes directly
/// ([#appendNow]). That copies a few kilobytes into the page cache, which costs less than waking up the thread, and
/// what a client gets a reply to survives the end of the process. If such a write takes too long, everything goes
/// through the thread for a while.
///
/// Everything that arrives while the thread is busy goes to disk together, so that with `always`
/// one sync serves the writes of many turns of the loop. What has failed is retried every
/// [#RETRY_MS]. Until it succeeds, unwritten batches stay in memory and jobs fail.
///
/// Thread: its own. The files and the appender belong to the thread that has set `busy`: this one, or the loop during a direct
/// write. The other methods are for the loop; what they return may be slightly out of date, but never goes backwards. The thread
/// must not be interrupted, because that would close the files.
///
/// Memory: batches that are not written yet ([#progress]). The caller must limit them.
final class AofWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AofWriter.class);

    static final long RETRY_MS = 100;

    private static final long FOREVER_MS = 1L << 40;

    /// If a direct write takes longer than this, the disk may be busy, and the loop makes no more of them for a while.
    private static final long SLOW_WRITE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /// That while is so many times as long as the write, up to [#AVOID_NS_MAX]. Often the write was only interrupted by another thread.
    private static final long AVOID_FACTOR = 20;

    private static final long AVOID_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// About as long as a direct write takes.
    private static final long BUSY_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    /// Largest batch that the loop writes directly.
    private static final long WRITE_NOW_BYTES_MAX = 256 << 10;

    /// The same failure is logged only once in this time.
    private static final long LOG_PERIOD_NS = TimeUnit.SECONDS.toNanos(30);

    /// Something to be done with the files, in order with the writes.
    @FunctionalInterface
    interface Job {
        void run(AofFiles files, AofAppender appender) throws IOException;
    }

    /// What the writer has done so far.
    ///
    /// @param writtenOffset log offset up to which the file has everything
    /// @param syncedOffset log offset up to which the disk has everything
    /// @param failure why it cannot write at the moment, or null
    /// @param syncing whether the sync that `everysec` makes each second is running; nothing has to wait for it
    /// @param suspect whether the file may have lost bytes, so that it needs a new base
    /// @param fileBytes size of the file being written
    /// @param writtenBytes bytes of batches written since the start
    record Progress(
            long writtenOffset,
            long syncedOffset,
            @Nullable String failure,
            boolean syncing,
            boolean suspect,
            long fileBytes,
            long writtenBytes) {}

    private sealed interface Item {
        record Write(AofBatch batch, long handedNs) implements Item {}

        record Work(Job job, AofLog.Done onDone) implements Item {}

        record Stop() implements Item {}

        record Wake() implements Item {}
    }

    private final AofFiles files;
    private final AofAppender appender;
    private final Runnable onProgress;
    private final LinkedBlockingQueue<Item> queue = new LinkedBlockingQueue<>();
    private final AtomicBoolean told = new AtomicBoolean();
    private final CompletableFuture<String> end = new CompletableFuture<>();

    /// Whether a thread is using the files right now.
    private final AtomicBoolean busy = new AtomicBoolean();

    /// Number of items that were queued and are not done yet.
    private final AtomicInteger pending = new AtomicInteger();

    /// Bytes of all batches that were queued, and of those that the thread has taken from the queue.
    private final AtomicLong handedBytes = new AtomicLong();

    private long takenBytes;
    private final GroupCommit group = new GroupCommit();
    final LongestWaits waits = new LongestWaits();

    private volatile FsyncPolicy policy;
    private volatile boolean syncHeldOff;
    private volatile boolean recordsSyncs;
    private volatile Progress progress;

    // Used by the loop only.
    private long avoidUntilNs = System.nanoTime();

    // Used only by the thread that has set `busy`.
    private boolean stopped;
    private @Nullable String failure;
    private String loggedFailure = "";
    private long loggedNs;
    private final SyncSchedule schedule = new SyncSchedule();
    private final SyncedMark mark;
    private final SyncSchedule markSchedule = new SyncSchedule();

    /// Starts the thread. An exception that ends it counts as one of the caller's thread, and so ends the node.
    ///
    /// @param onProgress called from the thread when [#progress] has changed; then not again until [#takeProgress] was called
    AofWriter(
            String name,
            AofFiles files,
            AofAppender appender,
            FsyncPolicy policy,
            Runnable onProgress) {
        this.files = files;
        this.appender = appender;
        this.mark = files.syncedMark();
        this.policy = policy;
        this.onProgress = onProgress;
        progress = observe(false);
        Thread.ofPlatform()
                .name(name)
                .daemon()
                .uncaughtExceptionHandler(Thread.currentThread().getUncaughtExceptionHandler())
                .start(this::run);
    }

    /// Adds commands to the file.
    void append(AofBatch batch) {
        handedBytes.addAndGet(batch.bytes());
        hand(new Item.Write(batch, System.nanoTime()));
    }

    /// Writes commands to the file in this call, if that is quick and the policy requires no sync.
    ///
    /// @return whether the batch was taken; if not, the caller must [#append] it
    boolean appendNow(AofBatch batch) {
        if (batch.bytes() > WRITE_NOW_BYTES_MAX
                || isAlways()
                || pending.get() > 0
                || !busy.compareAndSet(false, true)) {
            return false;
        }
        boolean wake;
        try {
            long startNs = System.nanoTime();
            if (failure != null || stopped || startNs - avoidUntilNs < 0) {
                return false;
            }
            boolean before = schedule.isWaiting();
            appender.keepUntilSynced(false);
            appender.add(batch);
            schedule.came(startNs);
            write();
            long tookNs = System.nanoTime() - startNs;
            waits.wrote(tookNs);
            if (tookNs > SLOW_WRITE_NS) {
                avoidUntilNs = startNs + tookNs + Math.min(AVOID_NS_MAX, AVOID_FACTOR * tookNs);
            }
            wake = failure != null || !before || (awaitsSync() && appender.isWriteBackDue());
            progress = observe(false);
        } finally {
            busy.set(false);
        }
        if (wake) {
            // The thread is sleeping without a timeout, and must now schedule a sync or a retry, or
            // start the disk.
            hand(new Item.Wake());
        }
        return true;
    }

    private void write() {
        try {
            appender.write();
        } catch (IOException e) {
            failed(e);
        }
    }

    private void hand(Item item) {
        pending.incrementAndGet();
        queue.add(item);
    }

    private boolean isAlways() {
        return policy == FsyncPolicy.ALWAYS && !syncHeldOff;
    }

    /// Runs `job` after everything that was added before is in the file. If that cannot be written, the job is not run.
    ///
    /// @param onDone called on the writer's thread, with the result
    void perform(Job job, AofLog.Done onDone) {
        hand(new Item.Work(job, onDone));
    }

    void policy(FsyncPolicy changed) {
        policy = changed;
        hand(new Item.Wake());
    }

    /// @param held whether syncing is suspended (`no-appendfsync-on-rewrite`)
    void holdSyncOff(boolean held) {
        if (held != syncHeldOff) {
            syncHeldOff = held;
            hand(new Item.Wake());
        }
    }

    /// @param wanted whether each sync is recorded in the [SyncedMark] before it is reported
    void recordSyncs(boolean wanted) {
        if (wanted != recordsSyncs) {
            recordsSyncs = wanted;
            hand(new Item.Wake());
        }
    }

    /// {@return what was written and synced so far}
    Progress progress() {
        return progress;
    }

    /// {@return the same as [#progress]} To be called after `onProgress`, which is not called again before.
    Progress takeProgress() {
        told.set(false);
        return progress;
    }

    /// Writes and syncs what is left, and ends the thread.
    ///
    /// @return completes when the files are closed, with an error message or an empty string
    CompletableFuture<String> stop() {
        hand(new Item.Stop());
        return end.copy();
    }

    @Override
    public void close() {
        stop().join();
    }

    // ---- The thread ----

    private void run() {
        try {
            serve();
            closeFiles();
        } catch (RuntimeException | Error e) {
            // The node ends, and must not wait for a last write that will not come.
            end.complete("the writer has failed: " + e);
            throw e;
        }
    }

    private void serve() {
        List<Item> items = new ArrayList<>();
        while (!stopped) {
            items.clear();
            take(items);
            while (!busy.compareAndSet(false, true)) {
                // The loop is in the middle of a write, and may need this core to finish it.
                LockSupport.parkNanos(BUSY_PAUSE_NS);
            }
            for (Item item : items) {
                switch (item) {
                    case Item.Write(AofBatch batch, long handedNs) -> {
                        takenBytes += batch.bytes();
                        appender.add(batch);
                        schedule.came(handedNs);
                    }
                    case Item.Work work -> perform(work);
                    case Item.Wake _ -> {}
                    case Item.Stop _ -> stopped = true;
                }
            }
            flush(stopped);
            pending.addAndGet(-items.size());
            if (!stopped) {
                busy.set(false);
            }
        }
    }

    private void closeFiles() {
        try (mark) {
            appender.close();
        } catch (IOException e) {
            failure = reason(e);
            LOG.error("append-only file not closed reason=\"{}\"", failure);
        }
        String last = failure;
        end.complete(last == null ? "" : last);
    }

    private void take(List<Item> items) {
        try {
            Item first = queue.poll(waitMs(), TimeUnit.MILLISECONDS);
            if (first != null) {
                items.add(first);
                queue.drainTo(items);
                if (isAlways()) {
                    awaitOthers(items);
                }
            }
        } catch (InterruptedException e) {
            // Nothing should interrupt this thread, because that closes its files.
            throw Invariant.broken("the writer was interrupted", e);
        }
    }

    /// Waits a moment for the writes of other clients.
    private void awaitOthers(List<Item> items) throws InterruptedException {
        long deadlineNs = System.nanoTime() + group.patienceNs();
        while (isAllWrites(items) && group.isWorthWaiting(bytes(items))) {
            Item more = queue.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (more == null) {
                return;
            }
            items.add(more);
            queue.drainTo(items);
        }
    }

    private static boolean isAllWrites(List<Item> items) {
        for (Item item : items) {
            if (!(item instanceof Item.Write)) {
                return false;
            }
        }
        return true;
    }

    private static long bytes(List<Item> items) {
        long bytes = 0;
        for (Item item : items) {
            bytes += item instanceof Item.Write(AofBatch batch, long _) ? batch.bytes() : 0;
        }
        return bytes;
    }

    private long waitMs() {
        if (failure != null) {
            return RETRY_MS;
        }
        return Math.min(
                awaitsSync() ? leftMs(schedule) : FOREVER_MS,
                markSchedule.isWaiting() ? leftMs(markSchedule) : FOREVER_MS);
    }

    private static long leftMs(SyncSchedule next) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(next.leftNs(System.nanoTime())) + 1);
    }

    private void perform(Item.Work work) {
        flush(false);
        String problem = failure;
        if (problem == null) {
            try {
                work.job().run(files, appender);
                recordSync();
            } catch (IOException e) {
                problem = reason(e);
                LOG.warn("append-only file operation failed reason=\"{}\"", problem);
            }
        }
        tell(false);
        work.onDone().accept(problem);
    }

    /// Writes everything that was added, and syncs if that is due.
    private void flush(boolean last) {
        boolean always = isAlways();
        appender.keepUntilSynced(always);
        try {
            long startNs = System.nanoTime();
            appender.write();
            waits.wrote(System.nanoTime() - startNs);
            if (always || last || !appender.hasUnsynced()) {
                syncGroup();
            } else if (isSyncDue()) {
                tell(true);
                syncInBackground();
            } else if (awaitsSync()) {
                appender.writeBackIfDue();
            }
            files.settle();
            recordSync();
            syncMark(last);
            recovered();
        } catch (IOException e) {
            failed(e);
        }
        if (!appender.hasUnsynced() && !appender.hasUnwritten()) {
            schedule.synced();
        }
        tell(false);
    }

    private void recordSync() throws IOException {
        if (recordsSyncs && files.recordSynced(mark, appender.syncedBytes())) {
            markSchedule.came(System.nanoTime());
        }
    }

    /// No reply waits for this sync: the mark survives the end of the process without it.
    private void syncMark(boolean last) throws IOException {
        if (markSchedule.isWaiting() && (last || markSchedule.leftNs(System.nanoTime()) <= 0)) {
            tell(false);
            mark.sync();
            markSchedule.synced();
        }
    }

    private void syncGroup() throws IOException {
        long bytes = appender.unsyncedBytes();
        long startNs = System.nanoTime();
        appender.sync();
        if (bytes > 0) {
            long tookNs = System.nanoTime() - startNs;
            group.synced(bytes, handedBytes.get() - takenBytes, tookNs);
            waits.synced(tookNs);
        }
    }

    private void syncInBackground() throws IOException {
        long startNs = System.nanoTime();
        appender.sync();
        waits.syncedInBackground(System.nanoTime() - startNs);
    }

    private boolean isSyncDue() {
        return awaitsSync()
                && (failure != null || schedule.isDue(System.nanoTime(), appender.unsyncedBytes()));
    }

    private boolean awaitsSync() {
        return schedule.isWaiting() && policy != FsyncPolicy.NO && !syncHeldOff;
    }

    private void failed(IOException e) {
        failure = reason(e);
        long nowNs = System.nanoTime();
        if (!failure.equals(loggedFailure) || nowNs - loggedNs > LOG_PERIOD_NS) {
            loggedFailure = failure;
            loggedNs = nowNs;
            LOG.error("append-only file cannot be written reason=\"{}\"", failure);
        }
    }

    private void recovered() {
        if (failure != null) {
            LOG.warn("append-only file can be written again after=\"{}\"", failure);
            failure = null;
            loggedFailure = "";
        }
    }

    /// {@return the system's error message, without the file name that Java puts before it}
    private static String reason(IOException e) {
        String reason =
                e instanceof java.nio.file.FileSystemException known && known.getReason() != null
                        ? known.getReason()
                        : e.getMessage();
        return reason == null ? e.getClass().getSimpleName() : reason;
    }

    private Progress observe(boolean syncing) {
        return new Progress(
                appender.writtenOffset(),
                appender.syncedOffset(),
                failure,
                syncing,
                appender.suspect(),
                appender.fileBytes(),
                appender.writtenBytes());
    }

    private void tell(boolean syncing) {
        Progress now = observe(syncing);
        if (!now.equals(progress)) {
            progress = now;
            if (told.compareAndSet(false, true)) {
                onProgress.run();
            }
        }
    }
}
