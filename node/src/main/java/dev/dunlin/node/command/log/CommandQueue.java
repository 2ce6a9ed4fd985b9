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

    /// Chunks double up to this size. From here on they are mapped, so that a long queue does not take the buffers of connections.
    private static final int CHUNK_BYTES_MAX = 1 << 20;

    private final List<ByteBuf> chunks = new ArrayList<>(0);
    private int size;
    private long memoryBytes;

    public int size() {
        return size;
    }

    /// {@return how much native memory it takes}
    public long memoryBytes() {
        return memoryBytes;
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

    /// {@return the memory that [#add(int, Args)] would allocate}
    public long growthBytes(Args args) {
        return newChunkBytes(commandBytes(args.count(), argumentBytes(args)));
    }

    private static int commandBytes(int count, long argumentBytes) {
        return Math.toIntExact(Integer.BYTES * (2L + count) + argumentBytes);
    }

    /// {@return 0 if the last chunk has room for so many bytes}
    private int newChunkBytes(int bytes) {
        return chunks.isEmpty() || chunks.getLast().writableBytes() < bytes
                ? Math.max(bytes, Math.clamp(memoryBytes, FIRST_CHUNK_BYTES, CHUNK_BYTES_MAX))
                : 0;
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
        int capacity = newChunkBytes(bytes);
        if (capacity > 0) {
            chunks.add(
                    capacity < CHUNK_BYTES_MAX
                            ? PooledByteBufAllocator.DEFAULT.directBuffer(capacity, capacity)
                            : MappedBuffer.allocate(capacity));
            memoryBytes += capacity;
        }
        ByteBuf chunk = chunks.getLast();
        long at = chunk.memoryAddress() + chunk.writerIndex();
        chunk.writerIndex(chunk.writerIndex() + bytes);
        Memory.putInt(at, tag);
        Memory.putInt(at + Integer.BYTES, count);
        size++;
        return at + 2 * Integer.BYTES;
    }

    /// Removes all commands and frees their memory.
    public void clear() {
        if (size > 0) {
            chunks.forEach(ByteBuf::release);
            chunks.clear();
            size = 0;
            memoryBytes = 0;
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
