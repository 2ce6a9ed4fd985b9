// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.codec.Lzf;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import io.netty.buffer.ByteBuf;
import java.util.function.LongConsumer;

/// Appends lengths, strings and values to a buffer, as RDB version 10 encodes them; for files and for DUMP payloads.
///
/// Strings come from an array or directly from native memory. As in Redis, a string that is an integer of up to 32 bits is stored
/// as an integer, and a string of more than 20 bytes is compressed when that saves at least four. Unlike in Redis, strings longer
/// than [#COMPRESS_BYTES_MAX] are not compressed, so that no string costs the loop more than a copy.
///
/// Thread: one; keeps scratch memory between calls.
public final class RdbEncoder {
    /// Longer strings are written raw: compressing one of this size takes well below a millisecond.
    public static final int COMPRESS_BYTES_MAX = 64 * 1024;

    private static final int COMPRESS_BYTES_MIN = 21;
    private static final int COMPRESS_SAVES_MIN = 4;
    private static final int INTEGER_TEXT_BYTES_MAX = 11;

    private final boolean compress;
    private final Lzf.Compressor compressor = new Lzf.Compressor();
    private final byte[] plain;
    private final byte[] packed;
    private final byte[] digits = new byte[IntegerText.TEXT_BYTES_MAX];

    /// @param compress whether long strings are compressed (`rdbcompression`)
    public RdbEncoder(boolean compress) {
        this.compress = compress;
        this.plain = new byte[compress ? COMPRESS_BYTES_MAX : 0];
        this.packed = new byte[compress ? COMPRESS_BYTES_MAX : 0];
    }

    public boolean compresses() {
        return compress;
    }

    /// Appends the type of a hash and the number of its pairs, at least one. Two strings for each pair must follow.
    public void hashHeader(ByteBuf out, long pairs) {
        out.writeByte(RdbType.HASH.code());
        length(out, pairs);
    }

    /// Appends a length in its shortest form.
    public void length(ByteBuf out, long length) {
        if (length >= 0 && length < 64) {
            out.writeByte((int) length);
        } else if (length >= 0 && length < 16384) {
            out.writeShort(0x4000 | (int) length);
        } else if (length >= 0 && length <= 0xffffffffL) {
            out.writeByte(0x80);
            out.writeInt((int) length);
        } else {
            out.writeByte(0x81);
            out.writeLong(length);
        }
    }

    /// Appends a string that is in native memory.
    public void string(ByteBuf out, long address, int bytes) {
        if (isPlain(address, bytes) && out.hasMemoryAddress()) {
            putPlain(append(out, 1 + bytes), address, bytes);
        } else {
            anyString(out, address, bytes);
        }
    }

    /// Appends two strings. Short ones are appended together, because the calls of the buffer cost more than copying them.
    ///
    /// @param out a buffer in native memory
    public void strings(ByteBuf out, long first, int firstBytes, long second, int secondBytes) {
        if (isPlain(first, firstBytes) && isPlain(second, secondBytes)) {
            long at = append(out, 2 + firstBytes + secondBytes);
            putPlain(putPlain(at, first, firstBytes), second, secondBytes);
        } else {
            string(out, first, firstBytes);
            string(out, second, secondBytes);
        }
    }

    /// Appends a string, and then a number as eight bytes, little-endian.
    ///
    /// @param out a buffer in native memory
    public void stringAndLong(ByteBuf out, long address, int bytes, long number) {
        if (isPlain(address, bytes)) {
            Memory.putLong(putPlain(append(out, 1 + bytes + Long.BYTES), address, bytes), number);
        } else {
            anyString(out, address, bytes);
            out.writeLongLE(number);
        }
    }

    /// {@return whether a string is too short to be compressed, and surely no integer}
    private static boolean isPlain(long address, int bytes) {
        return bytes < COMPRESS_BYTES_MIN
                && (bytes == 0 || bytes > INTEGER_TEXT_BYTES_MAX || Memory.getByte(address) > '9');
    }

    /// {@return the address after the string}
    private static long putPlain(long at, long address, int bytes) {
        Memory.putByte(at, (byte) bytes);
        Memory.copy(address, at + 1, bytes);
        return at + 1 + bytes;
    }

    private void anyString(ByteBuf out, long address, int bytes) {
        if (bytes <= INTEGER_TEXT_BYTES_MAX) {
            if (Decimal.isLong(address, bytes) && integer(out, Decimal.parseLong(address, bytes))) {
                return;
            }
        } else if (isCompressible(bytes)) {
            Memory.copyOut(address, plain, 0, bytes);
            if (compressed(out, plain, 0, bytes)) {
                return;
            }
        }
        length(out, bytes);
        raw(out, address, bytes);
    }

    /// Appends a string.
    public void string(ByteBuf out, byte[] text, int index, int bytes) {
        if (bytes <= INTEGER_TEXT_BYTES_MAX) {
            if (IntegerText.isCanonical(text, index, bytes)
                    && integer(out, IntegerText.parse(text, index, bytes))) {
                return;
            }
        } else if (isCompressible(bytes) && compressed(out, text, index, bytes)) {
            return;
        }
        length(out, bytes);
        out.writeBytes(text, index, bytes);
    }

    /// Appends a string that is not an integer, and that exists nowhere yet.
    ///
    /// @param out a buffer in native memory
    /// @param writer writes exactly `bytes` bytes to the address that it is given
    public void blob(ByteBuf out, int bytes, LongConsumer writer) {
        int start = out.writerIndex();
        length(out, bytes);
        long address = append(out, bytes);
        int end = out.writerIndex();
        writer.accept(address);
        if (isCompressible(bytes)) {
            Memory.copyOut(address, plain, 0, bytes);
            if (compressed(out.writerIndex(start), plain, 0, bytes)) {
                return;
            }
        }
        out.writerIndex(end);
    }

    /// Appends the decimal text of an integer.
    public void string(ByteBuf out, long value) {
        if (!integer(out, value)) {
            string(out, digits, 0, IntegerText.write(value, digits, 0));
        }
    }

    /// Appends bytes of native memory as they are: a piece of a long string whose length was appended before.
    public void raw(ByteBuf out, long address, int bytes) {
        if (out.hasMemoryAddress()) {
            Memory.copy(address, append(out, bytes), bytes);
        } else {
            out.writeBytes(Memory.buffer(address, bytes));
        }
    }

    /// {@return the address of so many new bytes at the end of a buffer in native memory}
    static long append(ByteBuf out, int bytes) {
        int index = out.ensureWritable(bytes).writerIndex();
        return out.writerIndex(index + bytes).memoryAddress() + index;
    }

    /// {@return whether the integer is short enough to be written as one}
    private static boolean integer(ByteBuf out, long value) {
        if (value == (byte) value) {
            out.writeShortLE(0xc0 | (int) value << Byte.SIZE);
        } else if (value == (short) value) {
            out.writeMediumLE(0xc1 | (int) value << Byte.SIZE);
        } else if (value == (int) value && out.hasMemoryAddress()) {
            long at = append(out, 1 + Integer.BYTES);
            Memory.putByte(at, (byte) 0xc2);
            Memory.putInt(at + 1, (int) value);
        } else if (value == (int) value) {
            out.writeByte(0xc2);
            out.writeIntLE((int) value);
        } else {
            return false;
        }
        return true;
    }

    private boolean isCompressible(int bytes) {
        return compress && bytes >= COMPRESS_BYTES_MIN && bytes <= COMPRESS_BYTES_MAX;
    }

    private boolean compressed(ByteBuf out, byte[] text, int index, int bytes) {
        int packedBytes =
                compressor.compress(text, index, bytes, packed, 0, bytes - COMPRESS_SAVES_MIN);
        if (packedBytes == 0) {
            return false;
        }
        out.writeByte(0xc3);
        length(out, packedBytes);
        length(out, bytes);
        out.writeBytes(packed, 0, packedBytes);
        return true;
    }
}
