// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.jspecify.annotations.Nullable;

/// Writes the payload of one slice of a long value: operations without their key. [SliceRunner] reads it.
///
/// ```
/// operation   | u32 words | word ...          the first word names the SliceOperation
/// word        | u32 bytes | bytes ...         little-endian
/// ```
///
/// Thread: owned by the node's loop.
final class Slice {
    /// The work of a full slice, counted in bytes.
    static final int WORK_BYTES = KeyBatch.BYTES;

    /// Each word is as much work as so many further bytes.
    static final int WORD_BYTES = 24;

    private static final int EXTENDED_WORDS_MAX = 512;

    /// A longer payload does not take the buffer memory that clients need.
    private static final int POOLED_BYTES_MAX = 4 * WORK_BYTES;

    private ByteBuf out = PooledByteBufAllocator.DEFAULT.directBuffer(4096);
    private boolean pooled = true;
    private @Nullable SliceOperation last;
    private int lastStart;
    private int words;
    private long work;

    /// {@return the payload, which the caller must release in any case}
    ByteBuf payload() {
        return out;
    }

    boolean isFull() {
        return work >= WORK_BYTES;
    }

    /// Begins an operation.
    ///
    /// @param arguments arrays of bytes, or anything whose text is the word
    void add(SliceOperation operation, Object... arguments) {
        last = operation;
        lastStart = out.writerIndex();
        words = 0;
        out.writeIntLE(0);
        word(operation);
        for (Object argument : arguments) {
            word(argument);
        }
    }

    /// Goes on with the last operation if that is the same one, and begins a new one otherwise.
    void extend(SliceOperation operation) {
        if (last != operation || words >= EXTENDED_WORDS_MAX) {
            add(operation);
        }
    }

    void word(Object word) {
        byte[] bytes = word instanceof byte[] given ? given : word.toString().getBytes(US_ASCII);
        Memory.copyIn(bytes, 0, reserve(bytes.length), bytes.length);
    }

    void word(long address, int bytes) {
        Memory.copy(address, reserve(bytes), bytes);
    }

    /// {@return where the bytes of a new word go}
    private long reserve(int bytes) {
        if (pooled && bytes > POOLED_BYTES_MAX - out.writerIndex()) {
            ByteBuf small = out;
            out = MappedBuffer.longest().writeBytes(small);
            small.release();
            pooled = false;
        }
        out.setIntLE(lastStart, ++words).writeIntLE(bytes).ensureWritable(bytes);
        out.writerIndex(out.writerIndex() + bytes);
        work += (long) WORD_BYTES + bytes;
        return out.memoryAddress() + out.writerIndex() - bytes;
    }
}
