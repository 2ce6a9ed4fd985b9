// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;

/// Hashes of bytes in native memory, read as little-endian: MurmurHash64A, which Redis uses for HyperLogLogs, and the 32-bit
/// MurmurHash2, which RedisBloom uses for counters.
///
/// Thread: stateless.
final class MurmurHash {
    private static final long FACTOR = 0xc6a4a7935bd1e995L;
    private static final int SHIFT = 47;

    private static final int FACTOR_32 = 0x5bd1e995;
    private static final int SHIFT_32 = 24;

    private MurmurHash() {}

    /// {@return MurmurHash2}
    static int short32(long address, int bytes, int seed) {
        int hash = seed ^ bytes;
        int i = 0;
        for (; i + 4 <= bytes; i += 4) {
            int word = Memory.getInt(address + i) * FACTOR_32;
            word = (word ^ word >>> SHIFT_32) * FACTOR_32;
            hash = hash * FACTOR_32 ^ word;
        }
        if (i < bytes) {
            int rest = 0;
            for (int at = bytes - 1; at >= i; at--) {
                rest = rest << 8 | (Memory.getByte(address + at) & 0xFF);
            }
            hash = (hash ^ rest) * FACTOR_32;
        }
        hash = (hash ^ hash >>> 13) * FACTOR_32;
        return hash ^ hash >>> 15;
    }

    static long of(long address, int bytes, long seed) {
        long hash = seed ^ bytes * FACTOR;
        int i = 0;
        for (; i + 8 <= bytes; i += 8) {
            long word = Memory.getLong(address + i) * FACTOR;
            word = (word ^ word >>> SHIFT) * FACTOR;
            hash = (hash ^ word) * FACTOR;
        }
        if (i < bytes) {
            long rest = 0;
            for (int at = bytes - 1; at >= i; at--) {
                rest = rest << 8 | (Memory.getByte(address + at) & 0xFF);
            }
            hash = (hash ^ rest) * FACTOR;
        }
        hash = (hash ^ hash >>> SHIFT) * FACTOR;
        return hash ^ hash >>> SHIFT;
    }
}
