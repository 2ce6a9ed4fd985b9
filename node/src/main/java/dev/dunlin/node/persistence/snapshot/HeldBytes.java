// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;

/// Encoded data that has to wait before it can become part of the file.
///
/// It is kept in chunks, so that growing never copies much, and a chunk becomes part of the file without a copy. What is written
/// between two calls of [#out] stays in one chunk.
///
/// Thread: owned by the node's loop.
final class HeldBytes {
    private static final int CHUNK_BYTES = 64 * 1024;

    /// Many hashes may have just a few pairs waiting, so a chunk starts small.
    private static final int FIRST_BYTES = 256;

    private final ArrayDeque<ByteBuf> chunks = new ArrayDeque<>();

    /// {@return the chunk to write to; it is empty when it is new}
    ByteBuf out() {
        ByteBuf last = chunks.peekLast();
        if (last == null || last.readableBytes() >= CHUNK_BYTES) {
            last = PooledByteBufAllocator.DEFAULT.directBuffer(FIRST_BYTES);
            chunks.add(last);
        }
        return last;
    }

    /// {@return a new chunk that takes a value of any length without growing; see [MappedBuffer]}
    ByteBuf outForLongValue() {
        chunks.add(MappedBuffer.longest());
        return chunks.getLast();
    }

    boolean isEmpty() {
        return chunks.isEmpty();
    }

    /// {@return the oldest chunk, which the caller owns from now on; there must be one}
    ByteBuf take() {
        return chunks.remove();
    }

    void release() {
        chunks.forEach(ByteBuf::release);
        chunks.clear();
    }
}
