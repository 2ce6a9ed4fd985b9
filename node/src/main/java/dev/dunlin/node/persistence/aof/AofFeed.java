// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.node.replication.log.LogReader;
import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.log.StoredTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the node's replication log for the append-only file, and tracks the file's lag.
///
/// What a turn of the loop has published becomes one batch for the [AofWriter]. It is not copied, but consists of slices of the
/// log's memory. Each file begins with the SELECT that its first command needs. With `aof-timestamp-enabled` a line with the time
/// precedes a batch, at most once a second. A [HistoryMark] stands wherever the offset does not follow from the bytes before.
/// In a cluster, the file also has the lines of [TimeTrack].
///
/// Thread: the node's loop. Memory: batches stay in memory until they are written. Above a limit ([#isFull]) writes must wait.
final class AofFeed implements AutoCloseable {
    /// With `everysec`, how long bytes may wait for the disk before new writes must wait too. Redis postpones a write for as long
    /// while a sync is running.
    static final long HELD_MS_MAX = 2000;

    private static final int SLICE_BYTES = 1 << 20;
    private static final long NONE = -1;

    private final ReplicationLog log;
    private final Supplier<ReplicationId> history;
    private final LongSupplier dataMs;
    private final boolean storesTime;
    private final long heldBytesMax;
    private final AofWriter writer;
    private final BooleanSupplier timestamps;
    private final LongSupplier steadyMs;
    private final LongSupplier unixMs;
    private final Runnable onLost;
    private final LogReader reader;

    /// The database that the next file begins in, or [ReplicationLog#NO_DB] when its first command is a SELECT.
    private int selectFirst;

    private long lastTimestampSeconds;

    /// The time of the last line of [TimeTrack], and whether a new file or a mark has ended it.
    private long storedMs;

    private boolean timeIsDue = true;

    /// Size of the current file with everything that was passed to the writer.
    private long fileBytes;

    /// The history that the file names last, and the offset up to which its bytes have been counted since then. Null when it
    /// has to be named again.
    private @Nullable ReplicationId markedId;

    private long countedOffset;

    /// Bytes passed to the writer so far, and the log offset after them.
    private long handedBytes;

    private long handedOffset;

    /// Since when bytes have been waiting to be written, or NONE, and the log offset after those bytes.
    private long waitingSinceMs = NONE;

    private long waitingFor;
    private boolean late;
    private long delayed;

    /// Starts with what is logged from now on. Must not be called in the middle of a command.
    ///
    /// @param fileBytes size of the file so far
    /// @param heldBytesMax how many bytes may wait for the disk before writes must wait
    /// @param timestamps `aof-timestamp-enabled`
    /// @param onLost called when the log was reset, so that the file does not match it any more
    AofFeed(
            AofLog.Source source,
            long fileBytes,
            long heldBytesMax,
            AofWriter writer,
            BooleanSupplier timestamps,
            LongSupplier steadyMs,
            LongSupplier unixMs,
            Runnable onLost) {
        this.log = source.log();
        this.history = source.history();
        this.dataMs = source.dataMs();
        this.storesTime = dataMs.getAsLong() >= 0;
        this.fileBytes = fileBytes;
        // A new file names nothing, and needs no line that says so.
        this.markedId = fileBytes == 0 ? ReplicationId.NONE : null;
        this.heldBytesMax = heldBytesMax;
        this.writer = writer;
        this.timestamps = timestamps;
        this.steadyMs = steadyMs;
        this.unixMs = unixMs;
        this.onLost = onLost;
        this.handedOffset = log.offset();
        this.selectFirst = log.streamDb();
        this.reader = log.openEffectsReader(LogReaderLimit.NONE, this::drain);
    }

    /// What is logged from now on goes to another file. What was logged before is passed to the writer first, so that it still
    /// goes to the current one.
    void beginFile() {
        handOver();
        selectFirst = log.streamDb();
        fileBytes = 0;
        timeIsDue = true;
        if (!ReplicationId.NONE.equals(markedId)) {
            markedId = null;
        }
    }

    /// Passes everything logged so far to the writer.
    void handOver() {
        log.publish();
    }

    /// Records the offset of the log and the time of the data, for the next start. The file has no PINGs and
    /// other records that are meant for replicas.
    void noteEnd() {
        handOver();
        if (reader.overrun()) {
            return;
        }
        List<ByteBuf> parts = new ArrayList<>(3);
        if (!history.get().equals(ReplicationId.NONE)) {
            addSelect(parts);
            markedId = null;
            addMark(parts, reader.offset());
        }
        if (storesTime) {
            addTime(parts, Math.max(storedMs, dataMs.getAsLong()));
        }
        if (!parts.isEmpty()) {
            pass(parts);
        }
    }

    private void drain() {
        if (reader.overrun()) {
            onLost.run();
            return;
        }
        List<ByteBuf> parts = new ArrayList<>(4);
        for (ByteBuf slice = reader.next(SLICE_BYTES);
                slice != null;
                slice = reader.next(SLICE_BYTES)) {
            boolean first = parts.isEmpty();
            if (first) {
                addTimestamp(parts);
                addSelect(parts);
            }
            long from = reader.offset() - slice.readableBytes();
            if (isMarkDue(from)) {
                addMark(parts, from);
            }
            if (first && storesTime) {
                addTime(parts, unixMs.getAsLong());
            }
            add(parts, slice);
            countedOffset = reader.offset();
        }
        if (reader.offset() == handedOffset) {
            return;
        }
        handedOffset = reader.offset();
        pass(parts);
    }

    private void pass(List<ByteBuf> parts) {
        AofBatch batch = AofBatch.of(parts, handedOffset);
        fileBytes += parts.isEmpty() ? 0 : AofChecksum.LINE_BYTES;
        handedBytes += batch.bytes();
        if (writer.appendNow(batch)) {
            return;
        }
        if (waitingSinceMs == NONE) {
            waitFromNow();
        }
        writer.append(batch);
    }

    private void add(List<ByteBuf> parts, ByteBuf part) {
        parts.add(part);
        fileBytes += part.readableBytes();
    }

    private boolean isMarkDue(long offset) {
        ReplicationId id = history.get();
        return !id.equals(markedId) || (offset != countedOffset && !id.equals(ReplicationId.NONE));
    }

    private void addMark(List<ByteBuf> parts, long offset) {
        ReplicationId id = history.get();
        String line =
                id.equals(markedId)
                        ? HistoryMark.gap(offset - countedOffset)
                        : new HistoryMark(id, offset, fileBytes).line();
        add(parts, text(line));
        timeIsDue |= !id.equals(markedId);
        markedId = id;
        countedOffset = offset;
    }

    private void addTime(List<ByteBuf> parts, long timeMs) {
        if (timeIsDue || Math.abs(timeMs - storedMs) >= StoredTime.STEP_MS) {
            add(parts, text(TimeTrack.line(timeMs)));
            storedMs = timeMs;
            timeIsDue = false;
        }
    }

    private void addTimestamp(List<ByteBuf> parts) {
        if (timestamps.getAsBoolean()) {
            long seconds = unixMs.getAsLong() / 1000;
            if (seconds != lastTimestampSeconds) {
                lastTimestampSeconds = seconds;
                add(parts, text("#TS:" + seconds + "\r\n"));
            }
        }
    }

    private void addSelect(List<ByteBuf> parts) {
        if (selectFirst != ReplicationLog.NO_DB) {
            String db = Integer.toString(selectFirst);
            add(parts, text("*2\r\n$6\r\nSELECT\r\n$" + db.length() + "\r\n" + db + "\r\n"));
            selectFirst = ReplicationLog.NO_DB;
        }
    }

    private static ByteBuf text(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(US_ASCII));
    }

    // ---- How far the file is ----

    /// {@return bytes that wait to be written, INFO's `aof_buffer_length`}
    long waitingBytes() {
        return handedBytes - writer.progress().writtenBytes();
    }

    /// {@return how often bytes had to wait too long for the disk, INFO's `aof_delayed_fsync`}
    long delayed() {
        return delayed;
    }

    /// {@return whether too many bytes wait for the disk, or have waited too long, so that writes must wait}
    boolean isFull() {
        return late || waitingBytes() > heldBytesMax;
    }

    private void waitFromNow() {
        waitingSinceMs = steadyMs.getAsLong();
        waitingFor = handedOffset;
    }

    /// Checks how long bytes have been waiting. Called when the writer has made progress, and at each tick.
    ///
    /// @param policy only `everysec` has a limit: with `always` all writes wait anyway, and with `no` none
    ///     of them waits for the disk
    void watch(FsyncPolicy policy) {
        long written = writer.progress().writtenOffset();
        if (written >= handedOffset) {
            waitingSinceMs = NONE;
        } else if (written >= waitingFor || waitingSinceMs == NONE) {
            waitFromNow();
        }
        boolean before = late;
        late =
                policy == FsyncPolicy.EVERYSEC
                        && waitingSinceMs != NONE
                        && steadyMs.getAsLong() - waitingSinceMs > HELD_MS_MAX;
        if (late && !before) {
            delayed++;
        }
    }

    /// Stops reading. The writer keeps what it was given.
    @Override
    public void close() {
        reader.close();
    }
}
