// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.node.replication.log.LogReader;
import dev.dunlin.node.replication.log.ReplicationLog;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A replica's position in the log. It reads from memory, or from the [LogSpill] while it lags.
///
/// Thread: the node's loop. Memory: two blocks that were read from disk.
final class FeedReader implements AutoCloseable {
    private static final int BLOCK_BYTES = 2 << 20;
    private static final int BLOCKS_MAX = 2;

    private final ReplicationLog log;
    private final LogSpill spill;
    private final boolean reads;
    private final Runnable onAvailable;

    // The bytes from `offset` on are in `blocks`, then in the running read, and then either in
    // `memory`, or on disk from `diskOffset` on.
    private long offset;
    private final ArrayDeque<ByteBuf> blocks = new ArrayDeque<>();
    private boolean reading;
    private @Nullable LogReader memory;
    private long diskOffset;

    private @Nullable SyncFailure failure;
    private boolean closed;

    /// @param reads false for a reader that only keeps the log from its offset on
    FeedReader(
            ReplicationLog log, LogSpill spill, long offset, boolean reads, Runnable onAvailable) {
        this.log = log;
        this.spill = spill;
        this.offset = offset;
        this.onAvailable = onAvailable;
        this.reads = reads;
        if (spill.isOnDisk(offset)) {
            diskOffset = offset;
        } else {
            memory = log.openReader(offset, spill.limit(), this::onPublished);
        }
    }

    /// {@return the next slice of at most `maxBytes` bytes, which the caller must release} After null, the callback says when there is more.
    @Nullable ByteBuf next(int maxBytes) {
        LogReader from = memory;
        ByteBuf slice =
                from != null && !reading && blocks.isEmpty()
                        ? from.next(maxBytes)
                        : nextFromDisk(maxBytes);
        if (slice != null) {
            offset += slice.readableBytes();
        }
        return slice;
    }

    /// {@return bytes of the stream before the position}
    long offset() {
        return offset;
    }

    /// {@return published bytes that were not read yet}
    long available() {
        return Math.max(0, log.publishedOffset() - offset);
    }

    /// {@return why the reader has lost its place in the log, or null}
    @Nullable SyncFailure failure() {
        return failure;
    }

    private void onPublished() {
        LogReader from = memory;
        if (from != null && from.overrun()) {
            fail(spill.outOfMemory());
            return;
        }
        onAvailable.run();
        if (available() > 0) {
            spill.writeIfDue();
        }
    }

    private @Nullable ByteBuf nextFromDisk(int maxBytes) {
        ByteBuf block = blocks.peekFirst();
        ByteBuf slice = null;
        if (block != null) {
            slice = block.readRetainedSlice(Math.min(maxBytes, block.readableBytes()));
            if (!block.isReadable()) {
                blocks.removeFirst().release();
            }
        }
        readAhead();
        return slice;
    }

    private void readAhead() {
        if (!reads || !isOnDisk() || reading || blocks.size() == BLOCKS_MAX) {
            return;
        }
        LogSpillFile file = spill.fileAt(diskOffset);
        long end = Math.min(file.endOffset(), spill.endOffset());
        int bytes = (int) Math.min(BLOCK_BYTES, end - diskOffset);
        reading = true;
        file.read(diskOffset, bytes, this::onRead, this::onReadError);
        diskOffset += bytes;
        if (diskOffset == spill.endOffset()) {
            memory = spill.readerAtEnd(this::onPublished);
        }
    }

    private void onRead(ByteBuf block) {
        reading = false;
        if (closed) {
            block.release();
        } else {
            blocks.add(block);
            onAvailable.run();
        }
    }

    private void onReadError(String error) {
        fail(
                new SyncFailure(
                        SyncFailure.Reason.SPILL_FAILED,
                        "its log cannot be read from disk: " + error));
    }

    // ---- For the spill ----

    boolean reads() {
        return reads;
    }

    boolean isOnDisk() {
        return memory == null && !closed;
    }

    /// {@return the reader's place in memory, or null while it is on disk}
    @Nullable LogReader memory() {
        return memory;
    }

    /// {@return the first offset that memory or disk must keep for this reader}
    long neededOffset() {
        return memory == null ? diskOffset : memory.offset();
    }

    /// The log between these offsets is on disk. A reader in that range releases its memory.
    void spilled(long startOffset, long endOffset) {
        LogReader from = memory;
        if (from != null && from.offset() >= startOffset && from.offset() < endOffset) {
            diskOffset = from.offset();
            memory = null;
            from.close();
            readAhead();
        }
    }

    /// Closes the reader, and calls back for the last time.
    void fail(SyncFailure why) {
        if (!closed) {
            failure = why;
            close();
            onAvailable.run();
        }
    }

    @Override
    public void close() {
        closed = true;
        blocks.forEach(ByteBuf::release);
        blocks.clear();
        if (memory != null) {
            memory.close();
            memory = null;
        }
        spill.remove(this);
    }
}
