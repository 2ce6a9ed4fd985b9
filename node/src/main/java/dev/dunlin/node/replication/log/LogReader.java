// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import dev.dunlin.base.Invariant;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A position in the [ReplicationLog], from which the feed of a replica or the append-only file reads.
///
/// Bytes are handed out as slices of the log's own memory, so all readers share one copy. What a
/// reader has not read yet stays in memory, up to its [LogReaderLimit]. A reader that lags further
/// is overrun: it gets no more bytes and has to start over.
///
/// Thread: the node's loop. The slices may be released by any thread.
public final class LogReader implements AutoCloseable {
    private final ReplicationLog log;
    private LogReaderLimit limit;
    private final Runnable onAvailable;

    /// Start and end offsets, oldest first, of records that are not effects of writes (PING, REPLCONF GETACK, PUBLISH); null for a reader
    /// that wants them. Each pair stands for bytes that the log keeps for this reader, so the reader's limit bounds the queue.
    private final @Nullable ArrayDeque<Long> controls;

    private @Nullable LogChunk chunk;
    private long offset;
    private boolean overrun;

    LogReader(
            ReplicationLog log,
            @Nullable LogChunk chunk,
            long offset,
            LogReaderLimit limit,
            boolean effectsOnly,
            Runnable onAvailable) {
        this.log = log;
        this.chunk = chunk;
        this.offset = offset;
        this.limit = limit;
        this.onAvailable = onAvailable;
        this.controls = effectsOnly ? new ArrayDeque<>() : null;
        if (chunk == null) {
            overrun = true;
        } else {
            chunk.pins++;
        }
    }

    /// {@return another reader of all records, with the same position and limit}
    public LogReader copy(Runnable callback) {
        return log.add(new LogReader(log, chunk, offset, limit, false, callback));
    }

    public void limit(LogReaderLimit changed) {
        limit = changed;
    }

    /// Moves forward to an offset that is published.
    public void skipTo(long target) {
        for (LogChunk current = enter(target); current != null; current = enter(target)) {
            offset = Math.min(target, current.end());
        }
    }

    /// {@return the next slice of at most `maxBytes` bytes, or null when all published bytes were read} The caller must release
    /// the slice, and must not write to it.
    public @Nullable ByteBuf next(int maxBytes) {
        long end = passControls();
        LogChunk current = enter(end);
        if (current == null) {
            return null;
        }
        int bytes = (int) Math.min(maxBytes, Math.min(end, current.end()) - offset);
        ByteBuf slice = current.bytes.retainedSlice((int) (offset - current.base), bytes);
        offset += bytes;
        return slice;
    }

    /// Skips records that are not effects.
    ///
    /// @return the offset up to which the reader may read: the next such record, or the end of what is published
    private long passControls() {
        long published = log.publishedOffset();
        ArrayDeque<Long> ranges = controls;
        while (ranges != null && !ranges.isEmpty() && ranges.getFirst() < published) {
            if (ranges.getFirst() > offset) {
                return ranges.getFirst();
            }
            ranges.removeFirst();
            long behind = ranges.removeFirst();
            while (offset < behind) {
                LogChunk current = enter(published);
                if (current == null) {
                    return offset;
                }
                offset = Math.min(behind, current.end());
            }
        }
        return published;
    }

    /// {@return the chunk that contains the position, or null when there is nothing to read before `end`}
    private @Nullable LogChunk enter(long end) {
        LogChunk current = chunk;
        if (current == null || offset >= end) {
            return null;
        }
        if (offset == current.end()) {
            LogChunk following = current.next;
            if (following == null) {
                throw Invariant.broken("published bytes without a chunk");
            }
            following.pins++;
            current.pins--;
            chunk = following;
            current = following;
            log.trim();
        }
        return current;
    }

    /// Remembers a record that is not an effect, so that the reader skips it.
    void noteControl(long from, long to) {
        if (controls != null && !overrun && to > offset) {
            controls.add(from);
            controls.add(to);
        }
    }

    /// {@return bytes of the stream before the position}
    public long offset() {
        return offset;
    }

    /// {@return published bytes that were not read yet}
    public long available() {
        return chunk == null ? 0 : Math.max(0, log.publishedOffset() - offset);
    }

    /// {@return whether the reader fell too far behind, or the log was reset}
    public boolean overrun() {
        return overrun;
    }

    /// Releases the position. The callback is not called again.
    @Override
    public void close() {
        // In this order: without readers the log gives its chunks back, and they must not be pinned
        // then.
        unpin();
        log.remove(this);
    }

    boolean overHardLimit(long endOffset, long backlogBytes) {
        return limit.overHard(endOffset - offset, backlogBytes)
                && !log.mayBorrow(limit, endOffset - offset, backlogBytes);
    }

    void overrunNow() {
        overrun = true;
        unpin();
    }

    void wake() {
        onAvailable.run();
    }

    private void unpin() {
        if (chunk != null) {
            chunk.pins--;
            chunk = null;
            log.trim();
        }
    }
}
