// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.util.Objects.requireNonNull;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An append-only file that is being written. The loop uses this class, which combines the [AofFeed], which reads the replication
/// log, and the [AofWriter], which owns the files.
///
/// Thread: the node's loop, except for the static methods that may wait for the disk. All callbacks are called on the loop.
public final class AofLog {
    private static final Logger LOG = LoggerFactory.getLogger(AofLog.class);

    /// Files that are ready to be written.
    ///
    /// @param file the increment
    /// @param checksum that of the increment so far
    public record Opened(AofFiles files, Disk.OpenFile file, AofChecksum checksum) {
        /// Closes the files unused. May wait for the disk.
        public void discard() {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("append-only file not closed", e);
            }
        }
    }

    /// What is known of the files that a new base replaces.
    public enum Previous {
        /// The node's data contains theirs.
        LOADED,
        /// They may have data that exists nowhere else, so they are kept.
        NOT_LOADED,
        /// They are kept too.
        DAMAGED
    }

    /// What is written.
    ///
    /// @param history the replication history to which the log belongs, or [ReplicationId#NONE]
    /// @param dataMs the Unix time up to which the data has its shard's writes; always negative outside a cluster
    public record Source(
            ReplicationLog log, Supplier<ReplicationId> history, LongSupplier dataMs) {}

    /// Is told how an operation has ended.
    @FunctionalInterface
    public interface Done {
        /// @param problem null on success
        void accept(@Nullable String problem);
    }

    private final Executor loop;
    private final Runnable onProgress;
    private final AofWriter writer;
    private final AofFeed feed;
    private FsyncPolicy policy;
    private boolean syncHeldOff;
    private boolean stopped;

    /// Size of the files that are not being written.
    private final AtomicLong restBytes = new AtomicLong();

    private AofLog(
            Opened opened,
            Source source,
            long heldBytesMax,
            FsyncPolicy policy,
            BooleanSupplier timestamps,
            LongSupplier steadyMs,
            LongSupplier unixMs,
            Executor loop,
            Runnable onProgress,
            Runnable onLost) {
        this.loop = loop;
        this.onProgress = onProgress;
        this.policy = policy;
        restBytes.set(otherBytes(opened.files()));
        long fileBytes = opened.checksum().bytes();
        writer =
                new AofWriter(
                        "aof",
                        opened.files(),
                        new AofAppender(opened.file(), opened.checksum(), source.log().offset()),
                        policy,
                        () -> loop.execute(this::progressed));
        feed =
                new AofFeed(
                        source,
                        fileBytes,
                        heldBytesMax,
                        writer,
                        timestamps,
                        steadyMs,
                        unixMs,
                        onLost);
    }

    /// Opens the files that were loaded, to continue them. May wait for the disk.
    ///
    /// @param emptyBase content of the base when there are no files yet: an RDB file without keys, or no bytes
    /// @param checksum that of the last increment; a new one if there is none
    public static Opened openLast(AofFiles files, byte[] emptyBase, AofChecksum checksum)
            throws IOException {
        var opened = new Opened(files, files.openLast(emptyBase), checksum);
        // The mark may be from before the files were truncated on purpose.
        try (SyncedMark mark = files.syncedMark()) {
            if (mark.read() != null && files.recordSynced(mark, checksum.bytes())) {
                mark.sync();
            }
        } catch (IOException e) {
            opened.discard();
            throw e;
        }
        return opened;
    }

    /// Creates an increment that is not valid before its base is in place. May wait for the disk.
    public static Opened openFirst(AofFiles files, Previous previous) throws IOException {
        find(files, previous);
        return new Opened(files, files.startWaiting(), new AofChecksum());
    }

    /// Starts to write what is logged from now on.
    ///
    /// @param heldBytesMax how many bytes may wait for the disk before writes must wait
    /// @param steadyMs the clock for how long bytes wait
    /// @param unixMs the date, for the marks of `aof-timestamp-enabled`
    /// @param loop runs tasks on the node's loop, from any thread
    /// @param onProgress called when more was written or synced, or when the disk fails
    /// @param onLost called when the log was reset, so that the file does not match it any more
    public static AofLog start(
            Opened opened,
            Source source,
            long heldBytesMax,
            FsyncPolicy policy,
            BooleanSupplier timestamps,
            LongSupplier steadyMs,
            LongSupplier unixMs,
            Executor loop,
            Runnable onProgress,
            Runnable onLost) {
        return new AofLog(
                opened,
                source,
                heldBytesMax,
                policy,
                timestamps,
                steadyMs,
                unixMs,
                loop,
                onProgress,
                onLost);
    }

    /// Replaces all files by a new base, while none is being written. May wait for the disk.
    ///
    /// @return size in bytes of all files that would be loaded then
    public static long replaceAll(AofFiles files, Previous previous, NewBase finished)
            throws IOException {
        find(files, previous);
        files.installBase(finished, 0);
        return files.totalBytes();
    }

    /// Deletes obsolete files, while none is being written. May wait for the disk.
    public static void tidy(AofFiles files) throws IOException {
        files.deleteHistory();
    }

    private static void find(AofFiles files, Previous previous) throws IOException {
        if (previous == Previous.DAMAGED) {
            files.moveDamagedAside();
            return;
        }
        try {
            files.find();
        } catch (DamagedFileException e) {
            LOG.error("the append-only file is damaged reason=\"{}\"", e.getMessage());
            files.moveDamagedAside();
        }
        if (previous == Previous.NOT_LOADED) {
            files.moveAside();
        }
    }

    // ---- Changes of the files ----

    /// What is logged from now on goes to the next increment. It is created after everything before it is on disk.
    public void startIncrement(Done onDone) {
        feed.beginFile();
        perform(
                (files, appender) -> {
                    appender.sync();
                    appender.switchTo(files.startIncrement(appender.sum())).close();
                },
                onDone);
        noteOffset();
    }

    /// Records the offset of the log in the increment. A new increment needs that even if no write follows, because a base of commands
    /// does not say where it stands in the replication history.
    public void noteOffset() {
        feed.noteEnd();
    }

    /// Moves a new base into place. It replaces everything before the increment that is being written.
    ///
    /// @param first whether the increment was waiting for its first base
    public void installBase(NewBase finished, boolean first, Done onDone) {
        perform(
                (files, appender) -> {
                    // The increment says where the base stands in the replication history.
                    appender.sync();
                    long startNs = System.nanoTime();
                    if (first) {
                        files.installFirst(finished);
                    } else {
                        files.installBase(finished, 1);
                    }
                    writer.waits.renamed(System.nanoTime() - startNs);
                    appender.trust();
                },
                onDone);
    }

    /// Deletes obsolete files.
    public void deleteHistory(Done onDone) {
        perform((files, _) -> files.deleteHistory(), onDone);
    }

    /// Lists what the files must contain now. The list is empty while they cannot be written.
    public void listExpected(Consumer<List<ExpectedFile>> onDone) {
        var found = new AtomicReference<>(List.<ExpectedFile>of());
        writer.perform(
                (files, appender) -> found.set(files.expected(appender.sum())),
                _ -> loop.execute(() -> onDone.accept(requireNonNull(found.get()))));
    }

    /// The files were found damaged, so they are kept, and replaced by a new base.
    public void distrust() {
        writer.perform(
                (files, appender) -> {
                    appender.distrust();
                    files.keepDamaged();
                },
                _ -> {});
    }

    /// Sets the files aside if somebody has edited the increment. Called before other files take their place.
    public void keepIfEdited() {
        writer.perform((files, appender) -> files.keepIfEdited(appender.sum()), _ -> {});
    }

    /// Makes everything logged so far durable.
    public void flush(Done onDone) {
        feed.handOver();
        perform((_, appender) -> appender.sync(), onDone);
    }

    /// Same as [#flush], and records the offset of the log, so that the next start knows it.
    public void flushWithOffset(Done onDone) {
        feed.noteEnd();
        flush(onDone);
    }

    private void perform(AofWriter.Job job, Done onDone) {
        writer.perform(
                (files, appender) -> {
                    job.run(files, appender);
                    restBytes.set(otherBytes(files));
                },
                problem -> loop.execute(() -> onDone.accept(problem)));
    }

    private static long otherBytes(AofFiles files) {
        try {
            return files.otherBytes();
        } catch (IOException unknown) {
            // The number is only needed for INFO and for deciding when to rewrite, and the next
            // change of the files corrects it.
            return 0;
        }
    }

    // ---- How it is written ----

    public void policy(FsyncPolicy changed) {
        if (changed != policy) {
            policy = changed;
            writer.policy(changed);
        }
    }

    /// @param held whether syncing is suspended
    public void holdSyncOff(boolean held) {
        if (held != syncHeldOff) {
            syncHeldOff = held;
            writer.holdSyncOff(held);
        }
    }

    /// @param wanted whether a [SyncedMark] is kept
    public void recordSyncs(boolean wanted) {
        writer.recordSyncs(wanted);
    }

    private boolean isAlways() {
        return policy == FsyncPolicy.ALWAYS && !syncHeldOff;
    }

    private void progressed() {
        writer.takeProgress();
        if (!stopped) {
            watch();
            onProgress.run();
        }
    }

    /// Checks how long bytes have been waiting. Called at each tick.
    public void watch() {
        feed.watch(policy);
    }

    // ---- What is safe ----

    /// {@return whether everything logged up to `offset` is as durable as the policy promises} With `always` it must be on disk.
    /// Otherwise it must be in the file, where it survives the end of the process; but as in Redis, nothing waits for that while
    /// a sync is running or writing fails.
    public boolean isSafe(long offset) {
        AofWriter.Progress now = writer.progress();
        if (isAlways()) {
            return offset <= now.syncedOffset();
        }
        return offset <= now.writtenOffset() || now.syncing() || now.failure() != null;
    }

    public long syncedOffset() {
        return writer.progress().syncedOffset();
    }

    /// {@return why the file cannot be written at the moment, or null}
    public @Nullable String failure() {
        return writer.progress().failure();
    }

    /// {@return whether the file may have lost bytes, so that it needs a new base}
    public boolean isSuspect() {
        return writer.progress().suspect();
    }

    /// {@return whether too many bytes wait for the disk, or have waited too long, so that writes must wait}
    public boolean isFull() {
        return feed.isFull();
    }

    /// {@return size in bytes of all files that would be loaded}
    public long totalBytes() {
        return restBytes.get() + writer.progress().fileBytes();
    }

    /// {@return bytes that wait to be written}
    public long waitingBytes() {
        return feed.waitingBytes();
    }

    /// {@return whether the sync that `everysec` makes each second is running}
    public boolean isSyncing() {
        return writer.progress().syncing();
    }

    /// @param each gets the longest wait of each kind since the last call
    public void takeLongestWaits(LongestWaits.Listener each) {
        writer.waits.take(each);
    }

    /// {@return how often bytes had to wait too long for the disk}
    public long delayed() {
        return feed.delayed();
    }

    /// Stops. Everything logged so far is written and synced in the background.
    ///
    /// @return completes when the files are closed, with an error message or an empty string
    public CompletableFuture<String> stop() {
        stopped = true;
        feed.noteEnd();
        feed.close();
        return writer.stop();
    }
}
