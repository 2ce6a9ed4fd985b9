// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import dev.dunlin.base.Invariant;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Bytes that were read from a file or a payload. Short ones are in an array. Long ones are in native memory, so that their size does not
/// depend on the Java heap; they are valid only as long as their reader says.
///
/// Thread: immutable.
public final class Blob {
    /// From this length on, readers keep a string in native memory.
    public static final int LONG_BYTES = 1 << 20;

    private static final byte[] NO_BYTES = {};

    public static final Blob EMPTY = of(NO_BYTES);

    private final byte[] array;
    private final @Nullable ByteBuf memory;
    private final int index;
    private final int bytes;

    private Blob(byte[] array, @Nullable ByteBuf memory, int index, int bytes) {
        this.array = array;
        this.memory = memory;
        this.index = index;
        this.bytes = bytes;
    }

    /// Takes ownership of an array.
    public static Blob of(byte[] array) {
        return new Blob(array, null, 0, array.length);
    }

    /// Takes ownership of an array, of which only the first `bytes` bytes count.
    public static Blob ofStart(byte[] array, int bytes) {
        return new Blob(array, null, 0, bytes);
    }

    /// Refers to the readable bytes of a buffer in native memory, which the caller releases. A heap buffer is copied.
    public static Blob of(ByteBuf buffer) {
        if (buffer.hasMemoryAddress()) {
            return new Blob(NO_BYTES, buffer, buffer.readerIndex(), buffer.readableBytes());
        }
        byte[] copy = new byte[buffer.readableBytes()];
        buffer.getBytes(buffer.readerIndex(), copy);
        return of(copy);
    }

    public int bytes() {
        return bytes;
    }

    public boolean isNative() {
        return memory != null;
    }

    /// {@return where the bytes are, if they are [#isNative]}
    public long address() {
        if (memory == null || memory.refCnt() == 0) {
            throw Invariant.broken("the bytes are not in native memory, or were freed");
        }
        return memory.memoryAddress() + index;
    }

    /// {@return the bytes on the Java heap, which must not be changed; long ones are copied there}
    public byte[] array() {
        if (memory == null) {
            return bytes == array.length ? array : Arrays.copyOf(array, bytes);
        }
        byte[] copy = new byte[bytes];
        Memory.copyOut(address(), copy, 0, bytes);
        return copy;
    }

    /// {@return a little-endian view of the bytes}
    public ByteBuffer view() {
        return (memory == null ? ByteBuffer.wrap(array, 0, bytes) : Memory.buffer(address(), bytes))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    /// {@return a part of the bytes; a short part is a copy that stays valid}
    public Blob slice(int from, int count) {
        if (memory == null) {
            return of(Arrays.copyOfRange(array, from, from + count));
        }
        var part = new Blob(NO_BYTES, memory, index + from, count);
        return count < LONG_BYTES ? of(part.array()) : part;
    }

    public void copyTo(long target) {
        if (memory == null) {
            Memory.copyIn(array, 0, target, bytes);
        } else {
            Memory.copy(address(), target, bytes);
        }
    }
}
