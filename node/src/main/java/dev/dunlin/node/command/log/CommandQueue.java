// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.Args;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/// Commands in native memory, so that any number of them takes next to nothing of the Java heap.
///
/// ```
/// a command in a chunk:   tag | number of arguments | length of each | bytes of all
/// ```
///
/// Thread: owned by the node's loop.
public final class CommandQueue {
    private static final int FIRST_CHUNK_BYTES = 1024;

    /// Chunks double up to this size, and then grow with the queue.
    private static final int DOUBLED_BYTES_MAX = 64 * 1024;

    private static final int CHUNK_BYTES_MAX = 1 << 20;

    /// Beyond this size, a queue maps its chunks, so that it does not take the buffers of connections.
    private static final int POOLED_BYTES_MAX = 1 << 20;

    /// A new chunk is this part of a long queue, and this part of a chunk may stay empty. So little of a transaction's memory is unused.
    private static final int UNUSED_PART = 8;

    private final List<ByteBuf> chunks = new ArrayList<>(0);
    private int size;
    private long memoryBytes;
    private long usedBytes;

    public int size() {
        return size;
    }

    /// {@return how much native memory it takes}
    public long memoryBytes() {
        return memoryBytes;
    }

    /// {@return the part of [#memoryBytes] that holds commands}
    public long usedBytes() {
        return usedBytes;
    }

    /// Copies a command to the end.
    ///
    /// @param tag any number that the reader needs with it
    /// @return bytes of its arguments
    public long add(int tag, Args args) {
        int count = args.count();
        long bytes = argumentBytes(args);
        long lengths = begin(tag, count, bytes);
        long at = lengths + (long) Integer.BYTES * count;
        for (int i = 0; i < count; i++) {
            Memory.putInt(lengths + (long) Integer.BYTES * i, args.bytes(i));
            Memory.copy(args.address(i), at, args.bytes(i));
            at += args.bytes(i);
        }
        return bytes;
    }

    private static long argumentBytes(Args args) {
        long bytes = 0;
        for (int i = 0; i < args.count(); i++) {
            bytes += args.bytes(i);
        }
        return bytes;
    }

    /// {@return by how much a command raises [#usedBytes]}
    public static int commandBytes(Args args) {
        return commandBytes(args.count(), argumentBytes(args));
    }

    private static int commandBytes(int count, long argumentBytes) {
        return Math.toIntExact(Integer.BYTES * (2L + count) + argumentBytes);
    }

    /// {@return the memory that is allocated for a command of so many [#commandBytes]; 0 if the last chunk has room}
    public int growthBytes(int bytes) {
        if (!chunks.isEmpty() && chunks.getLast().writableBytes() >= bytes) {
            return 0;
        }
        int doubledBytes = Math.clamp(memoryBytes, FIRST_CHUNK_BYTES, DOUBLED_BYTES_MAX);
        int usualBytes = Math.clamp(memoryBytes / UNUSED_PART, doubledBytes, CHUNK_BYTES_MAX);
        // Long commands that shared a chunk would leave a long gap at its end.
        return isLongGap(bytes, usualBytes) ? bytes : Math.max(bytes, usualBytes);
    }

    private static boolean isLongGap(int bytes, int chunkBytes) {
        return bytes > Math.max(DOUBLED_BYTES_MAX, chunkBytes) / UNUSED_PART;
    }

    /// Same as [#add(int, Args)], for a command in the Java heap.
    public void add(int tag, byte[][] words) {
        long bytes = 0;
        for (byte[] word : words) {
            bytes += word.length;
        }
        long lengths = begin(tag, words.length, bytes);
        long at = lengths + (long) Integer.BYTES * words.length;
        for (int i = 0; i < words.length; i++) {
            Memory.putInt(lengths + (long) Integer.BYTES * i, words[i].length);
            Memory.copyIn(words[i], 0, at, words[i].length);
            at += words[i].length;
        }
    }

    /// {@return the address for the lengths of a new command}
    private long begin(int tag, int count, long argumentBytes) {
        int bytes = commandBytes(count, argumentBytes);
        int capacity = growthBytes(bytes);
        if (capacity > 0) {
            trimLastChunk();
            chunks.add(allocate(capacity));
            memoryBytes += capacity;
        }
        ByteBuf chunk = chunks.getLast();
        long at = chunk.memoryAddress() + chunk.writerIndex();
        chunk.writerIndex(chunk.writerIndex() + bytes);
        Memory.putInt(at, tag);
        Memory.putInt(at + Integer.BYTES, count);
        size++;
        usedBytes += bytes;
        return at + 2 * Integer.BYTES;
    }

    /// Frees the gap that remains when a long command follows short ones.
    private void trimLastChunk() {
        ByteBuf last = chunks.isEmpty() ? null : chunks.getLast();
        if (last != null && isLongGap(last.writableBytes(), last.capacity())) {
            ByteBuf trimmed = allocate(last.writerIndex());
            Memory.copy(last.memoryAddress(), trimmed.memoryAddress(), last.writerIndex());
            chunks.set(chunks.size() - 1, trimmed.writerIndex(last.writerIndex()));
            memoryBytes -= last.writableBytes();
            last.release();
        }
    }

    private ByteBuf allocate(int bytes) {
        return memoryBytes + bytes <= POOLED_BYTES_MAX
                ? PooledByteBufAllocator.DEFAULT.directBuffer(bytes, bytes)
                : MappedBuffer.allocate(bytes);
    }

    /// Removes all commands and frees their memory.
    public void clear() {
        if (size > 0) {
            chunks.forEach(ByteBuf::release);
            chunks.clear();
            size = 0;
            memoryBytes = 0;
            usedBytes = 0;
        }
    }

    /// {@return a position before the first command}
    public Cursor cursor() {
        return new Cursor();
    }

    /// Reads the commands in order. The queue must not change meanwhile.
    public final class Cursor {
        private int chunk;
        private int offset;
        private int tag;

        /// Binds `args` to the next command. Its arguments stay valid until the queue is cleared.
        ///
        /// @return false when there is none
        public boolean next(Args args) {
            if (chunk == chunks.size()) {
                return false;
            }
            ByteBuf memory = chunks.get(chunk);
            long start = memory.memoryAddress() + offset;
            tag = Memory.getInt(start);
            int count = Memory.getInt(start + Integer.BYTES);
            long[] addresses = new long[count];
            int[] lengths = new int[count];
            long at = start + Integer.BYTES * (2L + count);
            for (int i = 0; i < count; i++) {
                addresses[i] = at;
                lengths[i] = Memory.getInt(start + Integer.BYTES * (2L + i));
                at += lengths[i];
            }
            args.bind(addresses, lengths, 0, count);
            offset += (int) (at - start);
            if (offset == memory.writerIndex()) {
                chunk++;
                offset = 0;
            }
            return true;
        }

        /// {@return the tag of the current command}
        public int tag() {
            return tag;
        }
    }
}
