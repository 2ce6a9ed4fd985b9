// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.codec;

import dev.dunlin.formats.memory.Memory;
import io.netty.buffer.ByteBuf;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// The CRC-64 that ends every RDB file and DUMP payload (the "Jones" polynomial).
///
/// Reflected in and out, no initial value, no final xor, so that `update` may be called piece by piece: the checksum of a
/// concatenation is the checksum of the second part started from the first. Eight bytes are folded per step. Each step waits
/// for the one before, so long inputs are summed in three lanes side by side, whose checksums are then joined.
///
/// Thread: stateless.
public final class Crc64 {
    /// Where every checksum starts.
    public static final long START = 0;

    /// Bytes a checksum takes in a file, little-endian.
    public static final int BYTES = 8;

    /// 0xad93d23594c935a9 with its bits reversed, as a right-shifting step needs it.
    private static final long POLYNOMIAL_REFLECTED = 0x95ac9329ac4bc9b5L;

    private static final int ROW = 256;
    private static final int SCRATCH_BYTES = 4096;
    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// Eight rows of 256: row k says what a byte does to the checksum when k more bytes follow it.
    private static final long[] TABLE = table();

    private static final int LANE_BYTES = 4096;

    /// What a checksum is multiplied by when a lane follows: the polynomial 1, continued over that many zeros.
    private static final long LANE_FACTOR =
            update(Long.MIN_VALUE, new byte[LANE_BYTES], 0, LANE_BYTES);

    private Crc64() {}

    private static long[] table() {
        long[] table = new long[8 * ROW];
        for (int i = 0; i < ROW; i++) {
            long crc = i;
            for (int bit = 0; bit < 8; bit++) {
                crc = shift(crc);
            }
            table[i] = crc;
        }
        for (int i = ROW; i < table.length; i++) {
            long shorter = table[i - ROW];
            table[i] = table[(int) (shorter & 0xff)] ^ (shorter >>> 8);
        }
        return table;
    }

    /// {@return the checksum `crc` continued over `count` bytes of an array}
    public static long update(long crc, byte[] bytes, int offset, int count) {
        int index = offset;
        int end = offset + count;
        for (; end - index >= 3 * LANE_BYTES; index += 3 * LANE_BYTES) {
            long second = START;
            long third = START;
            for (int i = index; i < index + LANE_BYTES; i += 8) {
                crc = fold(crc ^ (long) I64.get(bytes, i));
                second = fold(second ^ (long) I64.get(bytes, i + LANE_BYTES));
                third = fold(third ^ (long) I64.get(bytes, i + 2 * LANE_BYTES));
            }
            crc = join(join(crc, second), third);
        }
        for (; index + 8 <= end; index += 8) {
            crc = fold(crc ^ (long) I64.get(bytes, index));
        }
        for (; index < end; index++) {
            crc = step(crc, bytes[index]);
        }
        return crc;
    }

    /// {@return the checksum `crc` continued over `bytes` bytes of native memory}
    public static long update(long crc, long address, long bytes) {
        long at = address;
        long end = address + bytes;
        for (; end - at >= 3 * LANE_BYTES; at += 3 * LANE_BYTES) {
            long second = START;
            long third = START;
            for (int i = 0; i < LANE_BYTES; i += 8) {
                crc = fold(crc ^ Memory.getLong(at + i));
                second = fold(second ^ Memory.getLong(at + i + LANE_BYTES));
                third = fold(third ^ Memory.getLong(at + i + 2 * LANE_BYTES));
            }
            crc = join(join(crc, second), third);
        }
        for (; at + 8 <= end; at += 8) {
            crc = fold(crc ^ Memory.getLong(at));
        }
        for (; at < end; at++) {
            crc = step(crc, Memory.getByte(at));
        }
        return crc;
    }

    /// {@return the checksum `crc` continued over `count` bytes of a buffer from `index` on; its indexes stay as they are}
    public static long update(long crc, ByteBuf buffer, int index, int count) {
        if (buffer.hasMemoryAddress()) {
            return update(crc, buffer.memoryAddress() + index, count);
        }
        if (buffer.hasArray()) {
            return update(crc, buffer.array(), buffer.arrayOffset() + index, count);
        }
        byte[] scratch = new byte[Math.min(count, SCRATCH_BYTES)];
        for (int done = 0; done < count; ) {
            int piece = Math.min(scratch.length, count - done);
            buffer.getBytes(index + done, scratch, 0, piece);
            crc = update(crc, scratch, 0, piece);
            done += piece;
        }
        return crc;
    }

    /// {@return the checksum `crc` continued over a lane whose own checksum is `lane`}
    private static long join(long crc, long lane) {
        long product = 0;
        for (int bit = 0; bit < Long.SIZE; bit++) {
            product = shift(product) ^ (crc & -((LANE_FACTOR >>> bit) & 1));
        }
        return product ^ lane;
    }

    /// {@return the checksum `crc` continued over one bit that is 0}
    private static long shift(long crc) {
        return (crc >>> 1) ^ (POLYNOMIAL_REFLECTED & -(crc & 1));
    }

    /// In two halves, because the JIT would not inline one method of that size.
    private static long fold(long x) {
        return fold((int) x, 4 * ROW) ^ fold((int) (x >>> Integer.SIZE), 0);
    }

    /// @param row the start of the row for the last of the four bytes
    private static long fold(int x, int row) {
        return TABLE[(x & 0xff) + row + 3 * ROW]
                ^ TABLE[((x >>> 8) & 0xff) + row + 2 * ROW]
                ^ TABLE[((x >>> 16) & 0xff) + row + ROW]
                ^ TABLE[(x >>> 24) + row];
    }

    private static long step(long crc, byte value) {
        return TABLE[(int) ((crc ^ value) & 0xff)] ^ (crc >>> 8);
    }
}
