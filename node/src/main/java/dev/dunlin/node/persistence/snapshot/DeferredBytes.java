// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Encoded data that has to wait before it can become part of the file.
///
/// It is kept in chunks, which a [Spill] may move to disk. What is written between [#out] and [#written] stays in one chunk.
///
/// Thread: owned by the node's loop.
final class DeferredBytes {
    /// The value that fills a chunk then usually fits into a buffer of 64 KiB.
    private static final int CHUNK_BYTES = 56 << 10;

    private static final int MAPPED_CHUNK_BYTES = 1 << 20;

    /// Many hashes may have just a few pairs waiting, so a chunk starts small.
    private static final int FIRST_BYTES = 256;

    private final Spill spill;
    private final ArrayDeque<Spill.Chunk> chunks = new ArrayDeque<>(1);

    DeferredBytes(Spill spill) {
        this.spill = spill;
    }

    /// {@return the chunk to write to; it is empty when it is new}
    ///
    /// @param isLong whether the value should not go into buffer memory; see [MappedBuffer]
    ByteBuf out(boolean isLong) {
        ByteBuf last = chunks.isEmpty() ? null : chunks.getLast().open();
        if (last != null
                && !isLong
                && last.readableBytes()
                        < (last instanceof MappedBuffer ? MAPPED_CHUNK_BYTES : CHUNK_BYTES)) {
            return last;
        }
        // A process has too few mappings to give one to each of many short queues.
        boolean mapped = isLong || (last != null && !spill.hasBufferMemory());
        return add(
                mapped
                        ? MappedBuffer.longest()
                        : PooledByteBufAllocator.DEFAULT.directBuffer(FIRST_BYTES));
    }

    /// {@return a new chunk for exactly so many bytes, after which nothing more may be written}
    ByteBuf outForLast(int bytes) {
        return add(spill.allocate(bytes));
    }

    private ByteBuf add(ByteBuf buffer) {
        chunks.add(spill.add(buffer));
        return buffer;
    }

    /// Ends the writing to the last chunk.
    void written() {
        spill.grown(chunks.getLast());
    }

    /// Appends a copy of the readable bytes, which may be split between chunks.
    void append(ByteBuf bytes) {
        while (bytes.isReadable()) {
            ByteBuf out = out(false);
            out.writeBytes(
                    bytes,
                    Math.min(
                            bytes.readableBytes(),
                            CHUNK_BYTES - out.readableBytes() % CHUNK_BYTES));
            written();
        }
    }

    boolean isEmpty() {
        return chunks.isEmpty();
    }

    /// {@return the oldest chunk, which the caller owns from now on; null while it is read from disk} There must be one.
    @Nullable ByteBuf take() {
        if (chunks.element().isInMemory()) {
            return spill.take(chunks.remove());
        }
        spill.load(chunks);
        return null;
    }

    void release() {
        chunks.forEach(spill::discard);
        chunks.clear();
    }
}
