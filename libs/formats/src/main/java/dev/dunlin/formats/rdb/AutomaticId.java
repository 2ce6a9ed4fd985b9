// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.dunlin.formats.memory.Memory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The idempotent id that XADD IDMPAUTO computes from the fields of an entry. Files and replication streams contain it, so it is the same as in Redis.
///
/// Each pair is hashed with XXH3: the field, its length as 8 bytes, and the value. The hashes are combined in a way that ignores their order.
///
/// Thread: one. After [#finish] it is ready for the next entry.
public final class AutomaticId {
    public static final int BYTES = 16;

    private final HashStream128 pair = Hashing.xxh3_128().hashStream();
    private final byte[] chunk = new byte[1024];
    private long sumLow;
    private long sumHigh;
    private long xorLow;
    private long xorHigh;

    public void add(byte[] field, byte[] value) {
        pair.reset().putBytes(field).putLong(field.length).putBytes(value);
        combine();
    }

    /// Adds a pair that is in native memory.
    public void add(long field, int fieldBytes, long value, int valueBytes) {
        pair.reset();
        put(field, fieldBytes);
        pair.putLong(fieldBytes);
        put(value, valueBytes);
        combine();
    }

    private void put(long address, int bytes) {
        for (long at = 0; at < bytes; at += chunk.length) {
            int step = (int) Math.min(chunk.length, bytes - at);
            Memory.copyOut(address + at, chunk, 0, step);
            pair.putBytes(chunk, 0, step);
        }
    }

    private void combine() {
        HashValue128 hash = pair.get();
        sumLow += hash.getLeastSignificantBits();
        sumHigh += hash.getMostSignificantBits();
        xorLow ^= hash.getLeastSignificantBits();
        xorHigh ^= hash.getMostSignificantBits();
    }

    /// {@return the id of the pairs that were added}
    public byte[] finish() {
        ByteBuffer id = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        id.putLong(sumLow ^ Long.rotateLeft(xorHigh, 1))
                .putLong(sumHigh ^ Long.rotateLeft(xorLow, 1));
        sumLow = 0;
        sumHigh = 0;
        xorLow = 0;
        xorHigh = 0;
        return id.array();
    }
}
