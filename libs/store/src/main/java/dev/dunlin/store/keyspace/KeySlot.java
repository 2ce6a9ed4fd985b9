// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;

/// The hash slot of a key in native memory: CRC16 of its hash tag, or of all of it (cluster specification, Key distribution model).
///
/// Thread: stateless.
public final class KeySlot {
    /// Number of hash slots.
    public static final int COUNT = 16384;

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long TOP_BITS = 0x8080_8080_8080_8080L;

    /// At `256 * n + b`: the CRC of the byte `b` and `n` zeros after it.
    private static final char[] CRC16 = table();

    private KeySlot() {}

    /// {@return 0 to 16,383}
    public static int of(long address, int bytes) {
        int open = indexOf('{', address, 0, bytes);
        int close = indexOf('}', address, open + 1, bytes);
        return close < bytes && close > open + 1
                ? crc16(address + open + 1, close - open - 1)
                : crc16(address, bytes);
    }

    /// {@return the first position of `wanted` from `from` on; `bytes` or more if there is none}
    private static int indexOf(char wanted, long address, int from, int bytes) {
        int at = from;
        for (; at <= bytes - Long.BYTES; at += Long.BYTES) {
            long word = Memory.getLong(address + at) ^ (wanted * ONES);
            long zeros = (word - ONES) & ~word & TOP_BITS;
            if (zeros != 0) {
                return at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
            }
        }
        while (at < bytes && Memory.getByte(address + at) != wanted) {
            at++;
        }
        return at;
    }

    /// Takes eight bytes in a step, because their lookups need not wait for each other.
    private static int crc16(long address, int bytes) {
        int crc = 0;
        int at = 0;
        for (; at <= bytes - Long.BYTES; at += Long.BYTES) {
            long word = Long.reverseBytes(Memory.getLong(address + at)) ^ (long) crc << 48;
            crc = 0;
            for (int zeros = 0; zeros < Long.BYTES; zeros++) {
                crc ^= CRC16[zeros << 8 | ((int) (word >>> (Byte.SIZE * zeros)) & 0xFF)];
            }
        }
        for (; at < bytes; at++) {
            crc =
                    ((crc << 8) ^ CRC16[((crc >>> 8) ^ Memory.getByte(address + at)) & 0xFF])
                            & 0xFFFF;
        }
        return crc & (COUNT - 1);
    }

    private static char[] table() {
        char[] table = new char[Long.BYTES << 8];
        for (int i = 0; i < table.length; i++) {
            int crc = i < 256 ? i << 8 : table[i - 256];
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) != 0 ? crc << 1 ^ 0x1021 : crc << 1;
            }
            table[i] = (char) crc;
        }
        return table;
    }
}
