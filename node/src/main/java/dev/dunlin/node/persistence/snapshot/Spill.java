// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the chunks of all [DeferredBytes] of one snapshot: in memory, and in a [OldValuesFile] when there are many.
///
/// ```
/// chunks in memory, as a part of the limit
/// above 1/4    the oldest go to the file
/// above 1/2    the disk is behind: writes may add half of what it takes
/// above 3/4    new chunks are outside buffer memory, because one command may change any amount of data
/// above 1      the snapshot fails if the file cannot be used; its longest value does not count
/// ```
///
/// Thread: owned by the node's loop.
public final class Spill {
    private static final Logger LOG = LoggerFactory.getLogger(Spill.class);

    private static final int TRANSFER_BYTES_MAX = 2 << 20;
    private static final int TRANSFER_CHUNKS_MAX = 1024;

    /// A longer chunk is not read back into buffer memory.
    private static final int POOLED_BYTES_MAX = 256 << 10;

    /// Each chunk in the file takes up to 64 bytes of the Java heap.
    private static final long FILE_CHUNKS_MAX = HeapBudget.queueBytesMax() / 64;

    /// Some encoded bytes.
    static final class Chunk {
        /// Null while the bytes are only in the file, and after the chunk was taken.
        private @Nullable ByteBuf buffer;

        /// Negative until it goes to the file. From then on it cannot grow.
        private long position = -1;

        private int bytes;
        private int countedBytes;
        private boolean loading;

        /// {@return the buffer, if more may be appended to it}
        @Nullable ByteBuf open() {
            return position < 0 ? buffer : null;
        }

        boolean isInMemory() {
            return buffer != null && !loading;
        }
    }

    private final long memoryBytesMax;
    private final @Nullable OldValuesFile file;
    private final Runnable onProgress;
    private Runnable onTransfer = () -> {};

    /// The chunks that have not gone to the file, the oldest first.
    private final LinkedHashSet<Chunk> unwritten = new LinkedHashSet<>();

    /// The chunks that the snapshot waits for, from the first on.
    private @Nullable Iterable<Chunk> wanted;

    private long memoryBytes;
    private long pooledBytes;
    private long longestValueBytes;
    private long behindAboveBytes;
    private long fileBytes;
    private long fileChunks;
    private long transfers;
    private boolean transferring;
    private boolean stalled;
    private boolean closed;
    private @Nullable String writeProblem;
    private @Nullable String readProblem;

    /// @param memoryBytesMax the limit
    /// @param file null to keep everything in memory
    /// @param onProgress called after each transfer
    public Spill(long memoryBytesMax, @Nullable OldValuesFile file, Runnable onProgress) {
        this.memoryBytesMax = memoryBytesMax;
        this.file = file;
        this.onProgress = onProgress;
        this.behindAboveBytes = memoryBytesMax / 2;
        this.writeProblem = file == null ? "there is no file" : null;
    }

    /// Sets what is called when a chunk may have come back, or there may be a [#failure].
    void onTransfer(Runnable callback) {
        onTransfer = callback;
    }

    public long memoryBytes() {
        return memoryBytes;
    }

    /// {@return whether old values arrive faster than a working disk takes them}
    public boolean isBehind() {
        return memoryBytes > behindAboveBytes && transferring && writeProblem == null && !stalled;
    }

    /// {@return whether more can be added without making writes wait}
    boolean hasRoom() {
        return memoryBytes < memoryBytesMax / 8 * 3 && writeProblem == null;
    }

    boolean hasBufferMemory() {
        return pooledBytes < memoryBytesMax / 4 * 3;
    }

    /// {@return how many transfers have ended}
    public long transfers() {
        return transfers;
    }

    /// The disk counts as failed until the running transfer ends.
    public void stall() {
        stalled = true;
    }

    /// One command may change all of a value of this length.
    void expectValue(long bytes) {
        longestValueBytes = Math.max(longestValueBytes, bytes);
    }

    /// {@return why the snapshot cannot continue and what helps, or null}
    @Nullable String failure() {
        if (readProblem != null) {
            return "old values cannot be read back from disk ("
                    + readProblem
                    + "); check the disk of dir";
        }
        if (fileChunks > FILE_CHUNKS_MAX) {
            return "more than "
                    + FILE_CHUNKS_MAX
                    + " chunks of old values wait on disk; raise DUNLIN_HEAP";
        }
        String problem = stalled ? "it does not respond" : writeProblem;
        if (problem != null && memoryBytes - longestValueBytes > memoryBytesMax) {
            return "more than "
                    + memoryBytesMax
                    + " bytes of old values wait, and the disk takes no more ("
                    + problem
                    + "); give dir a working disk with more free space";
        }
        return pooledBytes - POOLED_BYTES_MAX > memoryBytesMax
                ? "more than "
                        + memoryBytesMax
                        + " bytes of old values wait in buffer memory; raise the memory limit (DUNLIN_DIRECT, if set), or give dir a faster disk"
                : null;
    }

    // Chunks

    /// {@return an empty buffer for exactly so many bytes}
    ByteBuf allocate(int bytes) {
        return bytes <= POOLED_BYTES_MAX && hasBufferMemory()
                ? PooledByteBufAllocator.DEFAULT.directBuffer(bytes)
                : MappedBuffer.allocate(bytes);
    }

    /// {@return a chunk that owns the buffer} The caller fills it, and calls [#grown].
    Chunk add(ByteBuf buffer) {
        var chunk = new Chunk();
        chunk.buffer = buffer;
        unwritten.add(chunk);
        return chunk;
    }

    void grown(Chunk chunk) {
        chunk.bytes = requireNonNull(chunk.buffer).readableBytes();
        count(chunk);
        startWrite();
    }

    /// {@return the bytes of a chunk that is in memory, for the caller to release}
    ByteBuf take(Chunk chunk) {
        unwritten.remove(chunk);
        fileChunks -= chunk.position < 0 ? 0 : 1;
        return detach(chunk);
    }

    /// Frees a chunk, because the snapshot has stopped.
    void discard(Chunk chunk) {
        if (chunk.buffer != null) {
            take(chunk).release();
        }
    }

    private ByteBuf detach(Chunk chunk) {
        ByteBuf buffer = requireNonNull(chunk.buffer);
        count(chunk, 0);
        chunk.buffer = null;
        return buffer;
    }

    private void count(Chunk chunk) {
        count(
                chunk,
                chunk.buffer instanceof MappedBuffer
                        ? chunk.bytes
                        : requireNonNull(chunk.buffer).capacity());
    }

    private void count(Chunk chunk, int bytes) {
        memoryBytes += bytes - chunk.countedBytes;
        pooledBytes += chunk.buffer instanceof MappedBuffer ? 0 : bytes - chunk.countedBytes;
        chunk.countedBytes = bytes;
    }

    // Transfers. Reads and writes take turns.

    /// Begins to read the first of these chunks back, and some of those that follow.
    void load(Iterable<Chunk> chunks) {
        wanted = chunks;
        startRead();
    }

    private boolean isFull(List<Chunk> batch, long bytes) {
        return batch.size() == TRANSFER_CHUNKS_MAX
                || bytes > Math.min(TRANSFER_BYTES_MAX, memoryBytesMax / 16);
    }

    private void startWrite() {
        if (memoryBytes <= memoryBytesMax / 4
                || transferring
                || writeProblem != null
                || unwritten.isEmpty()) {
            return;
        }
        fileBytes = fileChunks == 0 ? 0 : fileBytes;
        long start = fileBytes;
        List<Chunk> batch = new ArrayList<>();
        while (!unwritten.isEmpty() && !isFull(batch, fileBytes - start)) {
            Chunk chunk = unwritten.removeFirst();
            chunk.position = fileBytes;
            fileBytes += chunk.bytes;
            fileChunks++;
            batch.add(chunk);
        }
        requireNonNull(file).write(extents(batch), problem -> written(batch, problem));
        transferring = true;
    }

    private void written(List<Chunk> batch, @Nullable String problem) {
        if (!endTransfer()) {
            return;
        }
        long before = memoryBytes;
        writeProblem = problem;
        if (problem == null) {
            batch.stream().filter(Chunk::isInMemory).forEach(chunk -> detach(chunk).release());
        } else {
            LOG.warn("old values of a snapshot stay in memory reason=\"{}\"", problem);
        }
        behindAboveBytes = Math.max(memoryBytesMax / 2, (before + memoryBytes) / 2);
        startRead();
        startWrite();
        onTransfer.run();
        onProgress.run();
    }

    private void startRead() {
        if (transferring || wanted == null) {
            return;
        }
        List<Chunk> batch = new ArrayList<>();
        long bytes = 0;
        try {
            for (Chunk chunk : wanted) {
                if (chunk.buffer != null || isFull(batch, bytes)) {
                    break;
                }
                chunk.buffer = allocate(chunk.bytes).writerIndex(chunk.bytes);
                chunk.loading = true;
                count(chunk);
                bytes += chunk.bytes;
                batch.add(chunk);
            }
        } catch (OutOfMemoryError e) {
            readProblem = batch.isEmpty() ? e.toString() : null;
        }
        wanted = null;
        if (!batch.isEmpty()) {
            requireNonNull(file).read(extents(batch), problem -> read(batch, problem));
            transferring = true;
        }
    }

    private void read(List<Chunk> batch, @Nullable String problem) {
        if (!endTransfer()) {
            return;
        }
        readProblem = problem;
        if (problem == null) {
            batch.forEach(chunk -> chunk.loading = false);
            startWrite();
            startRead();
        }
        onTransfer.run();
        onProgress.run();
    }

    private static List<OldValuesFile.Extent> extents(List<Chunk> batch) {
        return batch.stream()
                .map(chunk ->
                        new OldValuesFile.Extent(
                                chunk.position, requireNonNull(chunk.buffer).retainedDuplicate()))
                .toList();
    }

    /// {@return whether the snapshot still needs the result}
    private boolean endTransfer() {
        transfers++;
        transferring = false;
        stalled = false;
        if (closed) {
            close();
        }
        return !closed;
    }

    /// Closes the file, after a running transfer. The owners of the chunks discard them.
    void close() {
        closed = true;
        if (file != null && !transferring) {
            file.close();
        }
    }
}
