// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.disk.DiskUse;
import dev.dunlin.node.replication.log.LogReader;
import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.sync.SpillHost;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the log that lagging replicas and followers need from memory to disk, as [LagRules] says. All [FeedReader]s share one copy.
///
/// Bytes stay in memory until their write has succeeded. So without a working disk, a replica may still lag as far as memory allows.
///
/// Thread: the node's loop.
public final class LogSpill implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogSpill.class);

    private final ReplicationLog log;
    private final SpillHost host;
    private final Executor loop;
    private final List<FeedReader> readers = new ArrayList<>();
    private LogReaderLimit limit;

    /// Oldest first, without gaps.
    private final ArrayDeque<LogSpillFile> files = new ArrayDeque<>();

    /// Keeps in memory what follows the files. Null while no reader needs the disk.
    private @Nullable LogReader end;

    /// Also stays set for a write whose files were given up, so that a disk that hangs holds one batch only.
    private boolean writing;

    /// Where the files end once the running write is done.
    private long writingUntil;

    /// Since when too much of the log has been in memory.
    private OptionalLong peakSinceMs = OptionalLong.empty();

    /// Why the last write has failed. The next tick retries it, until the readers have caught up or are dropped.
    private @Nullable String writeError;

    /// Until then, a failed write drops no reader, because the files of a [KeptLog] are being freed.
    private long freeingUntilMs = Long.MIN_VALUE;

    public LogSpill(ReplicationLog log, LogReaderLimit limit, SpillHost host, Executor loop) {
        this.log = log;
        this.limit = limit;
        this.host = host;
        this.loop = loop;
    }

    /// Opens a reader at an offset from [#firstOffset] on.
    ///
    /// @param onAvailable called when there is more to read, and when the reader has failed
    FeedReader open(long offset, Runnable onAvailable) {
        return add(new FeedReader(log, this, offset, true, onAvailable));
    }

    /// Keeps the log from an offset on, until the result is closed or fails. It must not be read.
    FeedReader keep(long offset) {
        return add(new FeedReader(log, this, offset, false, () -> {}));
    }

    private FeedReader add(FeedReader reader) {
        readers.add(reader);
        return reader;
    }

    /// {@return the oldest offset in the backlog or in the files; -1 without a backlog}
    public long firstOffset() {
        return Math.min(log.backlogFirstByte() - 1, firstKeepableOffset());
    }

    /// {@return the oldest offset from which the log can move to disk} The files grow only at their end.
    long firstKeepableOffset() {
        if (end == null || end.overrun()) {
            return log.backlogFirstByte() - 1;
        }
        return files.isEmpty() ? end.offset() : files.getFirst().startOffset();
    }

    boolean diskWorks() {
        return writeError == null;
    }

    LogReaderLimit limit() {
        return limit;
    }

    /// Applies to open readers too, so that an operator can save a running sync.
    public void limit(LogReaderLimit changed) {
        limit = changed;
        if (end != null) {
            end.limit(changed);
        }
        for (FeedReader reader : readers) {
            LogReader memory = reader.memory();
            if (memory != null) {
                memory.limit(changed);
            }
        }
    }

    /// {@return the size of the files}
    public long diskBytes() {
        return files.isEmpty() ? 0 : endOffset() - files.getFirst().startOffset();
    }

    /// Applies the limits, frees what was read, and retries a failed write.
    public void tick() {
        limitPeak();
        if (end != null) {
            dropReadersOverLimit();
            freeFiles();
        }
        write();
    }

    /// Frees the files. Readers that need them fail.
    @Override
    public void close() {
        for (FeedReader reader : List.copyOf(readers)) {
            if (reader.isOnDisk()) {
                reader.fail(outOfMemory());
            }
        }
        files.forEach(LogSpillFile::close);
        files.clear();
        if (end != null) {
            end.close();
            end = null;
        }
    }

    // ---- For readers ----

    void remove(FeedReader reader) {
        readers.remove(reader);
    }

    boolean isOnDisk(long offset) {
        return !files.isEmpty() && offset >= files.getFirst().startOffset() && offset < endOffset();
    }

    long endOffset() {
        return Objects.requireNonNull(end).offset();
    }

    LogReader readerAtEnd(Runnable onAvailable) {
        return Objects.requireNonNull(end).copy(onAvailable);
    }

    LogSpillFile fileAt(long offset) {
        for (LogSpillFile file : files) {
            if (offset >= file.startOffset() && offset < file.endOffset()) {
                return file;
            }
        }
        throw Invariant.broken("offset " + offset + " is not on disk");
    }

    /// {@return why the log in memory has outgrown its limit}
    SyncFailure outOfMemory() {
        if (writeError != null) {
            return new SyncFailure(
                    SyncFailure.Reason.SPILL_FAILED,
                    "its log cannot be written to disk: " + writeError);
        }
        return new SyncFailure(
                SyncFailure.Reason.OUTPUT_BUFFER_LIMIT,
                "its log does not fit in memory: "
                        + (limit.spillBytes() == 0
                                ? "repl-spill-limit is 0"
                                : "writes came faster than the disk took them"));
    }

    void writeIfDue() {
        if (writeError == null) {
            write();
        }
    }

    // ---- Writing ----

    private void onPublished() {
        if (end != null && end.overrun()) {
            close();
        } else {
            writeIfDue();
        }
    }

    private void write() {
        if (writing) {
            return;
        }
        freeFiles();
        LogReader from = oldestInMemory();
        long bytes =
                from == null
                        ? 0
                        : LagRules.batchBytes(limit, from.available(), log.extendedBacklogBytes());
        if (from == null || bytes == 0) {
            writeError = null;
            return;
        }
        if (end == null) {
            end = from.copy(this::onPublished);
        }
        writeBatch(end, bytes);
    }

    private void writeBatch(LogReader from, long bytesMax) {
        long offset = from.offset();
        if (files.isEmpty() || files.getLast().endOffset() == offset) {
            files.add(
                    new LogSpillFile(
                            host.snapshotDirectory(),
                            offset,
                            offset + LagRules.fileBytes(limit),
                            host.background(),
                            loop));
        }
        LogSpillFile file = files.getLast();
        long until = Math.min(offset + bytesMax, file.endOffset());
        List<ByteBuf> slices = new ArrayList<>();
        try (LogReader batch = from.copy(() -> {})) {
            while (batch.offset() < until) {
                slices.add(Objects.requireNonNull(batch.next((int) (until - batch.offset()))));
            }
        }
        writing = true;
        writingUntil = until;
        file.write(
                offset,
                slices,
                host.diskBudget().claim(DiskUse.OPTIONAL),
                () -> onWritten(from, until),
                this::onWriteError);
    }

    private void onWritten(LogReader from, long until) {
        writing = false;
        writeError = null;
        if (from == end && !from.overrun()) {
            from.skipTo(until);
            for (FeedReader reader : readers) {
                reader.spilled(files.getFirst().startOffset(), until);
            }
        }
        tick();
    }

    private void onWriteError(String error) {
        if (writeError == null) {
            LOG.warn("replication log not spilled to disk reason=\"{}\"", error);
            if (readers.stream().anyMatch(reader -> !reader.reads() && reader.isOnDisk())) {
                freeingUntilMs = host.steadyMs() + LagRules.FREEING_MS_MAX;
            }
        }
        writing = false;
        writeError = error;
    }

    private @Nullable LogReader oldestInMemory() {
        if (end != null) {
            return end;
        }
        LogReader slowest = null;
        for (int i = 0; i < readers.size(); i++) {
            LogReader memory = readers.get(i).memory();
            if (memory != null && (slowest == null || memory.available() > slowest.available())) {
                slowest = memory;
            }
        }
        return slowest;
    }

    private long neededOffset() {
        long offset = Long.MAX_VALUE;
        for (int i = 0; i < readers.size(); i++) {
            offset = Math.min(offset, readers.get(i).neededOffset());
        }
        return offset;
    }

    // ---- Limits ----

    private void limitPeak() {
        LogReader oldest = oldestInMemory();
        if (oldest == null
                || !LagRules.isPeak(limit, oldest.available(), log.extendedBacklogBytes())
                || mayBorrow(oldest.available())) {
            peakSinceMs = OptionalLong.empty();
        } else if (peakSinceMs.isEmpty()) {
            peakSinceMs = OptionalLong.of(host.steadyMs());
        } else if (host.steadyMs() - peakSinceMs.getAsLong() > LagRules.PEAK_MS_MAX) {
            for (FeedReader reader : List.copyOf(readers)) {
                if (LagRules.isPeak(limit, reader.available(), log.extendedBacklogBytes())) {
                    reader.fail(outOfMemory());
                }
            }
        }
    }

    private void dropReadersOverLimit() {
        boolean diskWorks = diskWorks() || host.steadyMs() < freeingUntilMs;
        boolean usesDisk = diskWorks && limit.spillBytes() > 0;
        for (FeedReader reader : List.copyOf(readers)) {
            if (LagRules.isOverLimit(
                            limit, reader.available(), log.extendedBacklogBytes(), diskWorks)
                    && (usesDisk || !mayBorrow(reader.available()))) {
                reader.fail(diskWorks ? overSpillLimit() : outOfMemory());
            }
        }
    }

    private boolean mayBorrow(long lagBytes) {
        return log.mayBorrow(limit, lagBytes, log.extendedBacklogBytes());
    }

    private SyncFailure overSpillLimit() {
        return new SyncFailure(
                SyncFailure.Reason.SPILL_LIMIT,
                "its lag exceeded repl-spill-limit of " + limit.spillBytes() + " bytes");
    }

    private void freeFiles() {
        if (end == null) {
            return;
        }
        long needed = neededOffset();
        if (needed > (writing ? writingUntil : end.offset())) {
            close();
        }
        while (!files.isEmpty() && files.getFirst().endOffset() <= Math.min(needed, endOffset())) {
            files.removeFirst().close();
        }
    }
}
