// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.FileSum;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Appends batches to the current increment, in order. Each is written completely or not at all, as far as the disk allows.
///
/// ```
///   | synced | written, not synced | batches to write ...
///            ^ syncedPosition      ^ writtenPosition
/// ```
///
/// A write that fails is undone by truncating the file, and is repeated from the same position, so the file is always the
/// beginning of what it should be. A sync that fails may have lost any of the bytes since the last successful one, whatever later
/// syncs report. If they are still in memory ([#keepUntilSynced]), they are written again. Otherwise the file is [#suspect], and
/// only a new base makes up for the loss.
///
/// Invariant: syncedPosition <= writtenPosition; batches are written in the order in which they were added.
///
/// Thread: whichever thread the [AofWriter] lets use the files.
final class AofAppender implements AutoCloseable {
    /// Most buffers that the system accepts in one call.
    private static final int BUFFERS_MAX = 1024;

    /// Most bytes written in one call, so that none of them takes long.
    private static final long WRITE_BYTES_MAX = 8L << 20;

    private static final int COPY_BYTES_MAX = 8 << 10;

    /// So many unsynced bytes go to the disk without waiting for the sync.
    private static final long WRITE_BACK_BYTES = 8L << 20;

    /// The page cache keeps a file in pieces of up to this size. The last one is still being filled.
    private static final long CACHE_PIECE_BYTES = 2L << 20;

    /// How far back pages may still be cached, because they were not on disk at an earlier call.
    private static final long CACHED_BYTES_MAX = 256L << 20;

    private Disk.OpenFile file;

    /// Covers the file and all batches that were added.
    private AofChecksum checksum;

    private long writeBackPosition;
    private long syncedPosition;
    private long writtenPosition;
    private long syncedOffset;
    private long writtenOffset;

    /// Batches that are in the file but may not be on disk. They are kept in case the sync fails.
    private final ArrayDeque<AofBatch> unsynced = new ArrayDeque<>();

    private final ArrayDeque<AofBatch> unwritten = new ArrayDeque<>();

    /// A copy of the only unwritten batch, if that is small. One buffer is written with much less work than several.
    private final ByteBuffer[] copy = {ByteBuffer.allocateDirect(COPY_BYTES_MAX)};

    private final long copyAddress = Unpooled.wrappedBuffer(copy[0]).memoryAddress();
    private boolean firstIsCopied;

    private long writtenBytes;
    private boolean keeps;
    private boolean suspect;

    /// @param checksum that of the whole file, all of which is on disk
    /// @param offset offset of the log that corresponds to the end of the file
    AofAppender(Disk.OpenFile file, AofChecksum checksum, long offset) {
        this.file = file;
        this.checksum = checksum;
        syncedPosition = checksum.bytes();
        writtenPosition = checksum.bytes();
        syncedOffset = offset;
        writtenOffset = offset;
    }

    /// Sets whether written batches stay in memory until they are on disk.
    void keepUntilSynced(boolean keep) {
        keeps = keep;
        if (!keep && !unsynced.isEmpty()) {
            drop(unsynced);
        }
    }

    void add(AofBatch batch) {
        firstIsCopied = unwritten.isEmpty() && batch.bytes() > 0 && batch.bytes() <= COPY_BYTES_MAX;
        if (firstIsCopied) {
            batch.sealInto(copy[0], copyAddress, checksum);
        } else {
            batch.seal(checksum);
        }
        unwritten.add(batch);
    }

    /// {@return the size and checksum of the file} All batches must be written.
    FileSum sum() {
        Invariant.check(unwritten.isEmpty(), "all batches are written");
        return checksum.sum();
    }

    /// {@return how many bytes of the file are on disk}
    long syncedBytes() {
        return syncedPosition;
    }

    boolean hasUnwritten() {
        return !unwritten.isEmpty();
    }

    boolean hasUnsynced() {
        return syncedPosition != writtenPosition;
    }

    /// {@return bytes that are in the file but may not be on disk}
    long unsyncedBytes() {
        return writtenPosition - syncedPosition;
    }

    /// {@return offset of the log after the last batch that is in the file}
    long writtenOffset() {
        return writtenOffset;
    }

    /// {@return offset of the log after the last batch that is on disk}
    long syncedOffset() {
        return syncedOffset;
    }

    /// {@return size of the file in bytes}
    long fileBytes() {
        return writtenPosition;
    }

    /// {@return bytes of all batches written, over all files}
    long writtenBytes() {
        return writtenBytes;
    }

    /// {@return whether the file may have lost bytes that are not in memory any more}
    boolean suspect() {
        return suspect;
    }

    /// The files were found damaged.
    void distrust() {
        suspect = true;
    }

    /// A new base contains everything that the file may have lost.
    void trust() {
        suspect = false;
    }

    /// Writes all batches.
    ///
    /// @throws IOException when writing failed; the remaining batches wait for the next call
    void write() throws IOException {
        if (firstIsCopied) {
            // A retry begins with the batch itself, because a failed write has used up a part of
            // the copy.
            firstIsCopied = false;
            writeFully(copy, unwritten.getFirst().bytes());
            onFirstWritten();
        }
        while (!unwritten.isEmpty()) {
            writeGroup();
        }
    }

    /// Writes as many batches as fit into one call.
    private void writeGroup() throws IOException {
        List<ByteBuffer> buffers = new ArrayList<>();
        int batches = 0;
        long bytes = 0;
        for (AofBatch batch : unwritten) {
            if (batches > 0
                    && (buffers.size() + batch.parts().size() >= BUFFERS_MAX
                            || bytes + batch.bytes() > WRITE_BYTES_MAX)) {
                break;
            }
            batch.addBuffers(buffers);
            batches++;
            bytes += batch.bytes();
        }
        writeFully(buffers.toArray(ByteBuffer[]::new), bytes);
        for (int i = 0; i < batches; i++) {
            onFirstWritten();
        }
    }

    private void onFirstWritten() {
        AofBatch batch = unwritten.remove();
        writtenPosition += batch.bytes();
        writtenBytes += batch.bytes();
        writtenOffset = batch.endOffset();
        if (keeps) {
            unsynced.add(batch);
        } else {
            batch.release();
        }
    }

    private void writeFully(ByteBuffer[] buffers, long bytes) throws IOException {
        long done = 0;
        try {
            while (done < bytes) {
                long written = file.write(writtenPosition + done, buffers);
                if (written <= 0) {
                    throw new IOException("nothing could be written");
                }
                done += written;
            }
        } catch (IOException failed) {
            undo(failed);
            throw failed;
        }
    }

    /// Removes what a failed write may have left. If that fails too, the next attempt overwrites it.
    private void undo(IOException cause) {
        try {
            file.truncate(writtenPosition);
        } catch (IOException failed) {
            cause.addSuppressed(failed);
        }
    }

    boolean isWriteBackDue() {
        return writtenPosition - Math.max(syncedPosition, writeBackPosition) >= WRITE_BACK_BYTES;
    }

    /// Under a heavy load, keeps the disk busy between syncs. Then a sync is short, and the same memory serves as page cache again.
    void writeBackIfDue() {
        if (isWriteBackDue()) {
            writeBackPosition = writtenPosition - writtenPosition % CACHE_PIECE_BYTES;
            file.writeBack(Math.max(0, writeBackPosition - CACHED_BYTES_MAX), writeBackPosition);
        }
    }

    /// Makes everything written so far durable.
    ///
    /// @throws IOException when the sync failed
    void sync() throws IOException {
        if (!hasUnsynced()) {
            syncedOffset = writtenOffset;
            return;
        }
        try {
            file.sync();
        } catch (IOException failed) {
            takeBack(failed);
            throw failed;
        }
        syncedPosition = writtenPosition;
        syncedOffset = writtenOffset;
        drop(unsynced);
    }

    /// Goes back to the last position that is known to be on disk, if everything after it is still in memory.
    private void takeBack(IOException cause) {
        long kept = 0;
        for (AofBatch batch : unsynced) {
            kept += batch.bytes();
        }
        if (kept != writtenPosition - syncedPosition) {
            suspect = true;
            return;
        }
        firstIsCopied = false;
        writtenPosition = syncedPosition;
        writtenOffset = syncedOffset;
        writtenBytes -= kept;
        while (!unsynced.isEmpty()) {
            unwritten.addFirst(unsynced.removeLast());
        }
        undo(cause);
    }

    /// Continues in another file, which must be empty. The current file must be on disk.
    ///
    /// @return the previous file, which the caller must close
    Disk.OpenFile switchTo(Disk.OpenFile next) {
        if (hasUnsynced() || hasUnwritten()) {
            throw Invariant.broken("the file before is not on disk");
        }
        Disk.OpenFile before = file;
        file = next;
        checksum = new AofChecksum();
        writeBackPosition = 0;
        syncedPosition = 0;
        writtenPosition = 0;
        return before;
    }

    /// Drops what is not written, and closes the file.
    @Override
    public void close() throws IOException {
        drop(unsynced);
        drop(unwritten);
        file.close();
    }

    private static void drop(ArrayDeque<AofBatch> batches) {
        batches.forEach(AofBatch::release);
        batches.clear();
    }
}
