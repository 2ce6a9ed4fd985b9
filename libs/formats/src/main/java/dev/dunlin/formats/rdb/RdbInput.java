// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.Crc64;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads bytes and integers from an [RdbSource], and computes their number and checksum.
///
/// A length in the input never decides how much memory is allocated: the array for a string grows with the bytes that arrive,
/// unless the source knows that they are there.
///
/// Thread: one reader.
final class RdbInput {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int GROWTH_START_BYTES = 64 * 1024;
    private static final byte[] NO_BYTES = {};
    private static final VarHandle I16 =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle I32 =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// Null when the buffer contains the whole input.
    private final @Nullable RdbSource source;

    private final byte[] buffer;
    private int position;
    private int limit;

    /// Bytes that were read before those in the buffer, so that offset = this + position.
    private long offsetOfBuffer;

    private final boolean summing;
    private long crc = Crc64.START;

    /// The checksum includes the buffer up to here.
    private int summedTo;

    /// Gets all bytes that are read, at the same moments as the checksum.
    private @Nullable ByteBuf copy;

    RdbInput(RdbSource source, boolean summing) {
        this.source = source;
        this.buffer = new byte[BUFFER_BYTES];
        this.summing = summing;
    }

    /// Reads a range of an array in place, without a checksum.
    RdbInput(byte[] bytes, int index, int count) {
        this.source = null;
        this.buffer = bytes;
        this.position = index;
        this.limit = index + count;
        this.offsetOfBuffer = -index;
        this.summing = false;
    }

    RdbFormatException corrupt(String reason) {
        return new RdbFormatException(offset(), reason);
    }

    /// {@return how many bytes were read}
    long offset() {
        return offsetOfBuffer + position;
    }

    /// {@return how many bytes can follow at most}
    long remainingMax() {
        int buffered = limit - position;
        if (source == null) {
            return buffered;
        }
        long behind = source.remaining();
        return behind == RdbSource.UNKNOWN ? behind : buffered + behind;
    }

    /// {@return the checksum of all bytes read}
    long checksum() {
        sum();
        return crc;
    }

    /// Appends what is read from now on to `target`, which is complete after the next call. Null ends the copying.

    void copyTo(@Nullable ByteBuf target) {
        sum();
        copy = target;
    }

    /// Removes the bytes after the current position from the buffer and returns them. They were read from the source, but
    /// do not belong to the file.
    byte[] takeBuffered() {
        byte[] rest = Arrays.copyOfRange(buffer, position, limit);
        limit = position;
        return rest;
    }

    int readByte() throws IOException {
        require(1);
        return buffer[position++] & 0xff;
    }

    /// {@return the next byte, which is not passed}
    int peekByte() throws IOException {
        require(1);
        return buffer[position] & 0xff;
    }

    /// Passes one byte, and adds the `count` bytes after it to a run, if they are in the buffer.
    ///
    /// @return false if they are not; nothing is passed then
    boolean addAfterByte(int count, ElementRun run) {
        if (count >= limit - position) {
            return false;
        }
        run.add(buffer, position + 1, count);
        position += 1 + count;
        return true;
    }

    int readShort() throws IOException {
        require(2);
        short value = (short) I16.get(buffer, position);
        position += 2;
        return value;
    }

    int readInt() throws IOException {
        require(4);
        int value = (int) I32.get(buffer, position);
        position += 4;
        return value;
    }

    long readLong() throws IOException {
        require(8);
        long value = (long) I64.get(buffer, position);
        position += 8;
        return value;
    }

    /// Refuses a length that the input cannot hold.
    void expect(int count) throws RdbFormatException {
        if (count > limit - position && count > remainingMax()) {
            throw corrupt(count + " bytes announced, " + remainingMax() + " left");
        }
    }

    /// Reads `count` bytes; the caller has checked that its limits allow that many.
    byte[] readBytes(int count) throws IOException {
        if (count > limit - position) {
            return readBeyondBuffer(count);
        }
        position += count;
        return count == 0 ? NO_BYTES : Arrays.copyOfRange(buffer, position - count, position);
    }

    private byte[] readBeyondBuffer(int count) throws IOException {
        expect(count);
        boolean certain = remainingMax() != RdbSource.UNKNOWN;
        byte[] bytes = new byte[certain ? count : Math.min(count, GROWTH_START_BYTES)];
        int filled = 0;
        while (true) {
            filled += take(bytes, filled, bytes.length - filled);
            if (filled == count) {
                return bytes;
            }
            if (filled == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(count, 2L * filled));
            }
        }
    }

    /// {@return the next `count` bytes, which are valid until more is read} They are copied only if they are not all in the buffer.
    ByteBuffer borrowBytes(int count) throws IOException {
        if (count > limit - position) {
            return ByteBuffer.wrap(readBeyondBuffer(count));
        }
        position += count;
        return ByteBuffer.wrap(buffer, position - count, count);
    }

    /// Skips `count` bytes.
    void skip(long count) throws IOException {
        long left = count;
        while (left > 0) {
            require(1);
            int step = (int) Math.min(left, limit - position);
            position += step;
            left -= step;
        }
    }

    /// Reads between 1 and `count` bytes. Large reads bypass the buffer, but are no longer: the JDK takes direct memory for each.
    private int take(byte[] target, int index, int count) throws IOException {
        if (position == limit && source != null && count >= BUFFER_BYTES) {
            sum();
            int read = source.read(target, index, BUFFER_BYTES);
            if (read <= 0) {
                throw corrupt("unexpected end of input");
            }
            passed(target, index, read);
            offsetOfBuffer += read;
            return read;
        }
        require(1);
        int step = Math.min(count, limit - position);
        System.arraycopy(buffer, position, target, index, step);
        position += step;
        return step;
    }

    private void require(int count) throws IOException {
        while (limit - position < count) {
            fill();
        }
    }

    private void fill() throws IOException {
        if (source == null) {
            throw corrupt("unexpected end of input");
        }
        if (limit == buffer.length || position == limit) {
            sum();
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            offsetOfBuffer += position;
            limit -= position;
            position = 0;
            summedTo = 0;
        }
        int read = source.read(buffer, limit, buffer.length - limit);
        if (read <= 0) {
            throw corrupt("unexpected end of input");
        }
        limit += read;
    }

    private void sum() {
        passed(buffer, summedTo, position - summedTo);
        summedTo = position;
    }

    private void passed(byte[] bytes, int index, int count) {
        if (summing) {
            crc = Crc64.update(crc, bytes, index, count);
        }
        if (copy != null) {
            copy.writeBytes(bytes, index, Math.min(count, copy.maxWritableBytes()));
        }
    }
}
