// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.log;

import dev.dunlin.base.Invariant;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A piece of the log in native memory, linked to the next piece.
///
/// Two counts keep it alive, for different reasons. `pins` counts the readers that are positioned in this chunk: while there are
/// any, it and all later chunks stay in the log. The buffer's reference count also covers slices that a socket is still sending:
/// they keep the memory even after the log has dropped the chunk.
final class LogChunk {
    final ByteBuf bytes;
    final long address;

    /// Stream offset before the first byte of this chunk.
    long base;

    int pins;
    @Nullable LogChunk next;

    /// @param memory all of which the chunk uses
    LogChunk(ByteBuf memory) {
        bytes = memory.writerIndex(memory.capacity());
        if (!bytes.hasMemoryAddress()) {
            throw Invariant.broken("direct buffers without an address");
        }
        address = bytes.memoryAddress();
    }

    int capacity() {
        return bytes.capacity();
    }

    /// Stream offset after the last byte this chunk can hold.
    long end() {
        return base + bytes.capacity();
    }

    /// {@return whether no slice of the chunk is in use, so that it may be overwritten}
    boolean reusable() {
        return bytes.refCnt() == 1;
    }
}
