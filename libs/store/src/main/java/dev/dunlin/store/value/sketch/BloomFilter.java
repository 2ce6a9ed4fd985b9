// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.formats.sketch.BloomFilterLayout.BITS;
import static dev.dunlin.formats.sketch.BloomFilterLayout.BITS_LOG2;
import static dev.dunlin.formats.sketch.BloomFilterLayout.BITS_PER_ITEM;
import static dev.dunlin.formats.sketch.BloomFilterLayout.BYTES;
import static dev.dunlin.formats.sketch.BloomFilterLayout.CAPACITY;
import static dev.dunlin.formats.sketch.BloomFilterLayout.DATA;
import static dev.dunlin.formats.sketch.BloomFilterLayout.ERROR_RATE;
import static dev.dunlin.formats.sketch.BloomFilterLayout.EXACT_SIZE;
import static dev.dunlin.formats.sketch.BloomFilterLayout.FILTERS;
import static dev.dunlin.formats.sketch.BloomFilterLayout.FILTER_BYTES;
import static dev.dunlin.formats.sketch.BloomFilterLayout.GROWTH;
import static dev.dunlin.formats.sketch.BloomFilterLayout.HASHES;
import static dev.dunlin.formats.sketch.BloomFilterLayout.HEADER_BYTES;
import static dev.dunlin.formats.sketch.BloomFilterLayout.ITEMS;
import static dev.dunlin.formats.sketch.BloomFilterLayout.LONG_HASHES;
import static dev.dunlin.formats.sketch.BloomFilterLayout.NOT_SCALING;
import static dev.dunlin.formats.sketch.BloomFilterLayout.OPTIONS;
import static dev.dunlin.formats.sketch.BloomFilterLayout.hashes;
import static dev.dunlin.formats.sketch.BloomFilterLayout.isValid;
import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.Keyspace;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scaling Bloom filter: a set whose membership test can have false positives.
///
/// It is a chain of plain filters. When the last one is full, another one is added that is `growth` times as large and has half
/// the error rate, so the error rates of all filters together stay below what was asked for.
///
/// [BloomFilterLayout] describes the fields.
///
/// Sizes, hash functions and bit positions are those of RedisBloom, so that each can load and
/// extend the other's filters.
///
/// Limits: [SketchType#BYTES_MAX] for the whole chain.
///
/// Thread: owned by the node's loop.
public final class BloomFilter extends SketchValue {
    /// What [#add] returns.
    public static final int THERE = 0;

    public static final int ADDED = 1;
    public static final int FULL = 2;
    public static final int TOO_LARGE = 3;

    private static final long SEED = 0xc6a4a7935bd1e995L;
    private static final double LN_2_SQUARED = 0.480453013918201;
    private static final double TIGHTENING = 0.5;

    // As BF.SCANDUMP lays them out, without gaps.
    private static final int DUMPED_HEADER_BYTES = 20;
    private static final int DUMPED_FILTER_BYTES = 53;

    /// What the structures of RedisBloom take besides the bits, which BF.INFO counts.
    private static final int REPORTED_HEADER_BYTES = 32;

    private static final int REPORTED_FILTER_BYTES = 64;

    public BloomFilter(Keyspace keyspace) {
        super(keyspace, SketchType.BLOOM_FILTER);
    }

    /// {@return how long a new value with this filter is; may be more than is allowed}
    ///
    /// @param errorRate above 0, below 1
    public static long bytesFor(long capacity, double errorRate, boolean scaling) {
        return HEADER_BYTES
                + FILTER_BYTES
                + dataBytes(capacity, bitsPerItem(scaling ? errorRate * TIGHTENING : errorRate));
    }

    /// Prepares a value that was created with [#bytesFor] bytes.
    public void initialize(long capacity, double errorRate, long growth, boolean scaling) {
        field(FILTERS, 1);
        field(OPTIONS, EXACT_SIZE | LONG_HASHES | (scaling ? 0 : NOT_SCALING));
        field(GROWTH, growth);
        writeFilter(value() + HEADER_BYTES, capacity, scaling ? errorRate * TIGHTENING : errorRate);
    }

    private static double bitsPerItem(double errorRate) {
        return Math.abs(Math.log(errorRate) / LN_2_SQUARED);
    }

    /// {@return a multiple of 8; more than a value may have if there is no such long}
    private static long dataBytes(long capacity, double bitsPerItem) {
        double bits = Math.max(1, capacity * bitsPerItem);
        return bits > 8.0 * BYTES_MAX ? BYTES_MAX : ((long) bits + 63) / 64 * 8;
    }

    private static void writeFilter(long filter, long capacity, double errorRate) {
        double bitsPerItem = bitsPerItem(errorRate);
        long bytes = dataBytes(capacity, bitsPerItem);
        Memory.putLong(filter + CAPACITY, capacity);
        Memory.putLong(filter + ERROR_RATE, Double.doubleToRawLongBits(errorRate));
        Memory.putLong(filter + HASHES, hashes(bitsPerItem));
        Memory.putLong(filter + BITS_PER_ITEM, Double.doubleToRawLongBits(bitsPerItem));
        Memory.putLong(filter + BITS, bytes * 8);
        Memory.putLong(filter + BYTES, bytes);
    }

    public long items() {
        return field(ITEMS);
    }

    public int filters() {
        return (int) field(FILTERS);
    }

    public boolean isScaling() {
        return (field(OPTIONS) & NOT_SCALING) == 0;
    }

    public long growth() {
        return field(GROWTH);
    }

    /// {@return how many items the filters are made for}
    public long capacity() {
        long capacity = 0;
        long filter = first();
        for (int i = filters(); i > 0; i--, filter = next(filter)) {
            capacity += Memory.getLong(filter + CAPACITY);
        }
        return capacity;
    }

    /// One filter of the chain.
    ///
    /// @param bytes size of the bits
    /// @param items how many were added to this filter
    /// @param errorRate above 0, below 1
    public record Part(
            long bytes, long bits, long hashes, long capacity, long items, double errorRate) {}

    /// {@return all filters, the oldest first}
    public List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        long filter = first();
        for (int i = filters(); i > 0; i--, filter = next(filter)) {
            parts.add(
                    new Part(
                            Memory.getLong(filter + BYTES),
                            Memory.getLong(filter + BITS),
                            Memory.getLong(filter + HASHES),
                            Memory.getLong(filter + CAPACITY),
                            Memory.getLong(itemsOf(filter)),
                            Double.longBitsToDouble(Memory.getLong(filter + ERROR_RATE))));
        }
        return parts;
    }

    /// {@return the size in bytes that RedisBloom reports for such a filter}
    public long reportedBytes() {
        return REPORTED_HEADER_BYTES + (long) REPORTED_FILTER_BYTES * filters() + dataBytes();
    }

    private long dataBytes() {
        return bytes() - HEADER_BYTES - (long) FILTER_BYTES * filters();
    }

    private long first() {
        return value() + HEADER_BYTES;
    }

    private static long next(long filter) {
        return itemsOf(filter) + 8;
    }

    /// {@return the address of a filter's own number of items}
    private static long itemsOf(long filter) {
        return filter + DATA + Memory.getLong(filter + BYTES);
    }

    public boolean contains(long item, int itemBytes) {
        long hash = MurmurHash.of(item, itemBytes, SEED);
        long step = MurmurHash.of(item, itemBytes, hash);
        long filter = first();
        for (int i = filters(); i > 0; i--, filter = next(filter)) {
            if (hasBits(filter, hash, step)) {
                return true;
            }
        }
        return false;
    }

    /// {@return [#ADDED] or [#THERE]; [#FULL] if a filter that does not scale has no room, [#TOO_LARGE] if one that scales
    /// cannot grow any more}
    public int add(long item, int itemBytes) {
        long hash = MurmurHash.of(item, itemBytes, SEED);
        long step = MurmurHash.of(item, itemBytes, hash);
        long last = 0;
        long filter = first();
        for (int i = filters(); i > 0; i--, filter = next(filter)) {
            if (hasBits(filter, hash, step)) {
                return THERE;
            }
            last = filter;
        }
        if (Memory.getLong(itemsOf(last)) >= Memory.getLong(last + CAPACITY)) {
            if (!isScaling()) {
                return FULL;
            }
            last = grow(last);
            if (last == 0) {
                return TOO_LARGE;
            }
        } else {
            beforeChange(last, 0);
        }
        setBits(last, hash, step);
        Memory.putLong(itemsOf(last), Memory.getLong(itemsOf(last)) + 1);
        field(ITEMS, items() + 1);
        return ADDED;
    }

    /// {@return the address of a new filter, or 0 if the value would be too long}
    private long grow(long last) {
        long before = Memory.getLong(last + CAPACITY);
        long capacity = before * growth();
        double errorRate = Double.longBitsToDouble(Memory.getLong(last + ERROR_RATE)) * TIGHTENING;
        long data = dataBytes(capacity, bitsPerItem(errorRate));
        int oldBytes = bytes();
        if (Math.multiplyHigh(before, growth()) != 0
                || capacity <= 0
                || oldBytes + FILTER_BYTES + data > BYTES_MAX) {
            return 0;
        }
        resize((int) (oldBytes + FILTER_BYTES + data));
        field(FILTERS, filters() + 1L);
        long added = value() + oldBytes;
        writeFilter(added, capacity, errorRate);
        return added;
    }

    /// {@return by how many bits the positions of an item are spread; filters of old versions have a power of two}
    private static long range(long filter) {
        long log2 = Memory.getLong(filter + BITS_LOG2);
        return log2 > 0 ? 1L << log2 : Memory.getLong(filter + BITS);
    }

    private static boolean hasBits(long filter, long hash, long step) {
        long range = range(filter);
        long position = hash;
        for (long i = Memory.getLong(filter + HASHES); i > 0; i--, position += step) {
            long bit = Long.remainderUnsigned(position, range);
            if ((Memory.getByte(filter + DATA + (bit >>> 3)) >>> (bit & 7) & 1) == 0) {
                return false;
            }
        }
        return true;
    }

    private void setBits(long filter, long hash, long step) {
        long range = range(filter);
        long position = hash;
        for (long i = Memory.getLong(filter + HASHES); i > 0; i--, position += step) {
            long bit = Long.remainderUnsigned(position, range);
            long at = filter + DATA + (bit >>> 3);
            putByte(at, (byte) (Memory.getByte(at) | 1 << (bit & 7)));
        }
    }

    /// {@return everything except the bits, as BF.SCANDUMP sends it first}
    public byte[] dumpedHeader() {
        ByteBuffer out =
                ByteBuffer.allocate(DUMPED_HEADER_BYTES + DUMPED_FILTER_BYTES * filters())
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(items()).putInt(filters()).putInt((int) field(OPTIONS)).putInt((int) growth());
        long filter = first();
        for (int i = filters(); i > 0; i--, filter = next(filter)) {
            out.putLong(Memory.getLong(filter + BYTES));
            out.putLong(Memory.getLong(filter + BITS));
            out.putLong(Memory.getLong(itemsOf(filter)));
            out.putLong(Memory.getLong(filter + ERROR_RATE));
            out.putLong(Memory.getLong(filter + BITS_PER_ITEM));
            out.putInt((int) Memory.getLong(filter + HASHES));
            out.putLong(Memory.getLong(filter + CAPACITY));
            out.put((byte) Memory.getLong(filter + BITS_LOG2));
        }
        return out.array();
    }

    /// {@return a whole value whose bits are all zero, made from a [#dumpedHeader], or null if that is not valid} The caller must release it.
    public static @Nullable ByteBuf fromDumpedHeader(byte[] header) {
        ByteBuffer in = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
        if (header.length < DUMPED_HEADER_BYTES) {
            return null;
        }
        long items = in.getLong();
        int filters = in.getInt();
        if (header.length != DUMPED_HEADER_BYTES + (long) DUMPED_FILTER_BYTES * filters) {
            return null;
        }
        long bytes = HEADER_BYTES + (long) FILTER_BYTES * filters;
        for (int i = 0; i < filters; i++) {
            long data = in.getLong(DUMPED_HEADER_BYTES + i * DUMPED_FILTER_BYTES);
            if (data < 0 || data > BYTES_MAX - bytes) {
                return null;
            }
            bytes += data;
        }
        ByteBuf value = MappedBuffer.allocate((int) bytes).writerIndex((int) bytes);
        ByteBuffer out = Blob.of(value).view();
        out.put((byte) SketchType.BLOOM_FILTER.code()).putLong(items).putLong(filters);
        out.putLong(in.getInt()).putLong(in.getInt());
        for (int i = 0; i < filters; i++) {
            int filter = out.position();
            long data = in.getLong();
            out.putLong(filter + BYTES, data);
            out.putLong(filter + BITS, in.getLong());
            out.putLong(filter + DATA + (int) data, in.getLong());
            out.putLong(filter + ERROR_RATE, in.getLong());
            out.putLong(filter + BITS_PER_ITEM, in.getLong());
            out.putLong(filter + HASHES, in.getInt());
            out.putLong(filter + CAPACITY, in.getLong());
            out.putLong(filter + BITS_LOG2, in.get());
            out.position(filter + FILTER_BYTES + (int) data);
        }
        return validOrReleased(value, isValid(Blob.of(value).view()));
    }

    /// Called for each run of bits in a dump.
    @FunctionalInterface
    public interface Chunk {
        void at(long address, int bytes);
    }

    /// Passes on the bits from `offset`, counted through all filters, to the end of that filter, but at most `bytesMax`.
    ///
    /// @return whether there are any
    public boolean chunk(long offset, int bytesMax, Chunk use) {
        long before = 0;
        long filter = first();
        for (int i = filters(); i > 0 && offset >= 0; i--, filter = next(filter)) {
            long data = Memory.getLong(filter + BYTES);
            if (offset < before + data) {
                long from = offset - before;
                use.at(filter + DATA + from, (int) Math.min(bytesMax, data - from));
                return true;
            }
            before += data;
        }
        return false;
    }

    /// Replaces bits that [#chunk] has passed on.
    public void load(long address, long from, int bytes) {
        beforeChange(address, bytes);
        Memory.copy(from, address, bytes);
    }
}
