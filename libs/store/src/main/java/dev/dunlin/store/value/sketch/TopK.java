// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.formats.sketch.TopKLayout.CELLS;
import static dev.dunlin.formats.sketch.TopKLayout.CELLS_BYTES;
import static dev.dunlin.formats.sketch.TopKLayout.CELL_BYTES;
import static dev.dunlin.formats.sketch.TopKLayout.CELL_COUNT;
import static dev.dunlin.formats.sketch.TopKLayout.COUNT;
import static dev.dunlin.formats.sketch.TopKLayout.DECAY;
import static dev.dunlin.formats.sketch.TopKLayout.DEPTH;
import static dev.dunlin.formats.sketch.TopKLayout.K;
import static dev.dunlin.formats.sketch.TopKLayout.LEADER_BYTES;
import static dev.dunlin.formats.sketch.TopKLayout.NAME_BYTES;
import static dev.dunlin.formats.sketch.TopKLayout.RANDOM;
import static dev.dunlin.formats.sketch.TopKLayout.WIDTH;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `k` items that come most often, by the HeavyKeeper algorithm.
///
/// An item has one cell in each row of a table. If the cell belongs to another item, that one's count may decay, the less likely
/// the higher it is, and at 0 the cell changes hands. The leaders are a heap, the item with the lowest count first.
///
/// [TopKLayout] describes the fields.
///
/// Chance comes from the value itself, so that a replica which runs the same commands has the same value. RedisBloom has a
/// pointer in the place of `random`, which it ignores when it reads a file.
///
/// Thread: owned by the node's loop. Memory: names that change places are copied to the heap.
public final class TopK extends SketchValue {
    private static final long U32 = 0xFFFF_FFFFL;
    private static final int FINGERPRINT_SEED = 1919;
    private static final int NONE = -1;

    public TopK(Keyspace keyspace) {
        super(keyspace, SketchType.TOP_K);
    }

    /// An item with its estimated count.
    @SuppressWarnings("ArrayRecordComponent") // The array is handed over.
    public record Leader(byte[] name, long count) {}

    /// Prepares a value that was created with [TopKLayout#bytesFor] bytes.
    public void initialize(long k, long width, long depth, double decay) {
        field(K, k);
        field(WIDTH, width);
        field(DEPTH, depth);
        field(DECAY, Double.doubleToRawLongBits(decay));
        field(CELLS_BYTES, width * depth * CELL_BYTES);
        Memory.putLong(leader(0) - 8, k * LEADER_BYTES);
        long name = value() + names();
        for (int i = 0; i < (int) k; i++) {
            Memory.putByte(name + 9L * i, (byte) 1);
        }
    }

    public int k() {
        return (int) field(K);
    }

    public long width() {
        return field(WIDTH);
    }

    public long depth() {
        return field(DEPTH);
    }

    public double decay() {
        return Double.longBitsToDouble(field(DECAY));
    }

    private long leader(int index) {
        return value() + CELLS + field(CELLS_BYTES) + 8 + (long) index * LEADER_BYTES;
    }

    private long count(int leader) {
        return countAt(leader(0), leader);
    }

    private static long countAt(long leaders, int index) {
        return Memory.getInt(leaders + (long) index * LEADER_BYTES + COUNT) & U32;
    }

    /// {@return how many bytes the names of all leaders take, with their lengths}
    public int nameBytes() {
        return bytes() - names();
    }

    /// {@return whether the value stays within [SketchType#BYTES_MAX] with further names of so many bytes}
    public boolean hasRoomForNames(long itemBytes) {
        return bytes() + itemBytes <= SketchType.BYTES_MAX;
    }

    /// {@return offset of the first name}
    private int names() {
        return (int) (leader(k()) - value());
    }

    /// {@return the address of an item's cell in a row of the value at an address}
    private static long cell(long value, int width, long item, int itemBytes, int row) {
        int column = Integer.remainderUnsigned(MurmurHash.short32(item, itemBytes, row), width);
        return value + CELLS + ((long) row * width + column) * CELL_BYTES;
    }

    /// Counts an item.
    ///
    /// @return the leader whose place it has taken, or null if it has taken none
    public byte @Nullable [] add(long item, int itemBytes, int increment) {
        beforeChange(leader(0), Integer.MAX_VALUE);
        int fingerprint = MurmurHash.short32(item, itemBytes, FINGERPRINT_SEED);
        long highest = 0;
        long value = value();
        int width = (int) width();
        for (int row = 0, depth = (int) depth(); row < depth; row++) {
            long cell = cell(value, width, item, itemBytes, row);
            highest = Math.max(highest, addTo(cell, fingerprint, increment));
        }
        if (highest < count(0)) {
            return null;
        }
        long found = find(item, itemBytes, fingerprint);
        if (found != NONE) {
            int index = (int) (found >>> 32);
            Memory.putInt(leader(index) + COUNT, (int) highest);
            sink(index, value + (int) found);
            return null;
        }
        byte[] expelled = copy(value + names() + 8, size(value + names()) - 9);
        renameFirst(item, itemBytes);
        Memory.putInt(leader(0), fingerprint);
        Memory.putInt(leader(0) + NAME_BYTES, itemBytes);
        Memory.putInt(leader(0) + COUNT, (int) highest);
        sink(0, value() + names());
        return expelled.length == 0 ? null : expelled;
    }

    private void renameFirst(long item, int itemBytes) {
        int start = names();
        int rest = start + size(value() + start);
        int restBytes = bytes() - rest;
        int growth = start + 9 + itemBytes - rest;
        if (growth > 0) {
            resize(bytes() + growth);
        }
        long value = value();
        if (growth != 0) {
            Memory.copy(value + rest, value + rest + growth, restBytes);
        }
        Memory.putLong(value + start, itemBytes + 1L);
        Memory.copy(item, value + start + 8, itemBytes);
        Memory.putByte(value + start + 8 + itemBytes, (byte) 0);
        if (growth < 0) {
            resize(bytes() + growth);
        }
    }

    /// {@return the item's count in this cell, 0 if the cell is another one's}
    private long addTo(long cell, int fingerprint, int increment) {
        beforeChange(cell, CELL_BYTES);
        long count = Memory.getInt(cell + CELL_COUNT) & U32;
        if (count == 0 || Memory.getInt(cell) == fingerprint) {
            Memory.putInt(cell, fingerprint);
            long sum = Math.min(count + increment, U32);
            Memory.putInt(cell + CELL_COUNT, (int) sum);
            return sum;
        }
        double chance = Math.pow(decay(), (double) count);
        for (int left = increment; left > 0; left--) {
            if (random() < chance) {
                count--;
                if (count == 0) {
                    Memory.putInt(cell, fingerprint);
                    Memory.putInt(cell + CELL_COUNT, left);
                    return left;
                }
                chance = Math.pow(decay(), (double) count);
            }
        }
        Memory.putInt(cell + CELL_COUNT, (int) count);
        return 0;
    }

    /// {@return a number from 0 to 1, exclusive, by the SplitMix64 generator}
    private double random() {
        long state = Memory.getLong(leader(0) + RANDOM) + 0x9e3779b97f4a7c15L;
        Memory.putLong(leader(0) + RANDOM, state);
        long mixed = (state ^ state >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return ((mixed ^ mixed >>> 31) >>> 11) * 0x1p-53;
    }

    /// Moves a leader down the heap until none below it has a lower count. Its first step may also pass an equal one.
    ///
    /// @param name the address of its name's length
    private void sink(int from, long name) {
        long leaders = leader(0);
        int k = k();
        long random = Memory.getLong(leaders + RANDOM);
        long passed = countAt(leaders, from);
        long nameAt = name;
        for (int at = from, child = lower(leaders, at, k);
                child != NONE && countAt(leaders, child) <= passed - (at == from ? 0 : 1);
                at = child, child = lower(leaders, at, k)) {
            long upper = leaders + (long) at * LEADER_BYTES;
            nameAt = swapNames(nameAt, skip(upper, nameAt, child - at));
            swap(upper, leaders + (long) child * LEADER_BYTES, LEADER_BYTES);
        }
        Memory.putLong(leaders + RANDOM, random);
    }

    /// {@return the one with the lower count of the two leaders below this one}
    private static int lower(long leaders, int index, int k) {
        int child = 2 * index + 1;
        if (child >= k) {
            return NONE;
        }
        return child + 1 < k && countAt(leaders, child) > countAt(leaders, child + 1)
                ? child + 1
                : child;
    }

    /// {@return how much Java heap it takes at most to add items with so many bytes}
    public long heapBytesToAdd(long itemBytes) {
        return 4 * (bytes() - names() + itemBytes);
    }

    /// {@return where the first name is afterwards}
    private static long swapNames(long first, long second) {
        int firstSize = size(first);
        int secondSize = size(second);
        if (firstSize == secondSize) {
            swap(first, second, firstSize);
            return second;
        }
        byte[] ofFirst = copy(first, firstSize);
        byte[] ofSecond = copy(second, secondSize);
        long moved = second + secondSize - firstSize;
        Memory.copy(first + firstSize, first + secondSize, second - first - firstSize);
        Memory.copyIn(ofSecond, 0, first, secondSize);
        Memory.copyIn(ofFirst, 0, moved, firstSize);
        return moved;
    }

    /// Exchanges two ranges of at least a word, which do not overlap.
    private static void swap(long left, long right, int bytes) {
        int last = bytes - Long.BYTES;
        long lastOfLeft = Memory.getLong(left + last);
        long lastOfRight = Memory.getLong(right + last);
        for (int at = 0; at < last; at += Long.BYTES) {
            long word = Memory.getLong(left + at);
            Memory.putLong(left + at, Memory.getLong(right + at));
            Memory.putLong(right + at, word);
        }
        Memory.putLong(left + last, lastOfRight);
        Memory.putLong(right + last, lastOfLeft);
    }

    /// {@return how many bytes a name takes, with its length before it and its zero behind it}
    private static int size(long name) {
        return 8 + Memory.getInt(name);
    }

    /// {@return the name that comes so many places after that of a leader}
    private static long skip(long leader, long name, int places) {
        long at = name;
        int i = 0;
        // With the lengths that the leaders have, a step need not wait for the last one. But those
        // from a file are not checked.
        for (; i < places; i++) {
            int size = 9 + Memory.getInt(leader + (long) i * LEADER_BYTES + NAME_BYTES);
            if (size != size(at)) {
                break;
            }
            at += size;
        }
        for (; i < places; i++) {
            at += size(at);
        }
        return at;
    }

    private static byte[] copy(long address, int bytes) {
        byte[] copy = new byte[bytes];
        Memory.copyOut(address, copy, 0, bytes);
        return copy;
    }

    /// {@return the item's place among the leaders in the upper half, and the offset of its name in the lower one; or [#NONE]}
    private long find(long item, int itemBytes, int fingerprint) {
        long leaders = leader(0);
        int k = k();
        for (int i = k - 1; i >= 0; i--) {
            if (Memory.getInt(leaders + (long) i * LEADER_BYTES) == fingerprint) {
                long name = skip(leaders, leaders + (long) k * LEADER_BYTES, i);
                if (size(name) == itemBytes + 9 && Memory.equal(name + 8, item, itemBytes)) {
                    return (long) i << 32 | (name - value());
                }
            }
        }
        return NONE;
    }

    public boolean isLeader(long item, int itemBytes) {
        return find(item, itemBytes, MurmurHash.short32(item, itemBytes, FINGERPRINT_SEED)) != NONE;
    }

    /// {@return the estimated count, which is often too low}
    public long count(long item, int itemBytes) {
        int fingerprint = MurmurHash.short32(item, itemBytes, FINGERPRINT_SEED);
        long highest = 0;
        long value = value();
        int width = (int) width();
        for (int row = 0, depth = (int) depth(); row < depth; row++) {
            long cell = cell(value, width, item, itemBytes, row);
            if (Memory.getInt(cell) == fingerprint) {
                highest = Math.max(highest, Memory.getInt(cell + CELL_COUNT) & U32);
            }
        }
        // For a leader, cells below the count of the lowest leader do not count.
        return highest > 0 && highest < count(0) && find(item, itemBytes, fingerprint) != NONE
                ? 0
                : highest;
    }

    /// {@return the leaders, the highest count first}
    public List<Leader> leaders() {
        List<Leader> leaders = new ArrayList<>();
        long name = value() + names();
        for (int i = 0; i < k(); i++) {
            int bytes = (int) Memory.getLong(name);
            if (count(i) > 0) {
                leaders.add(new Leader(copy(name + 8, bytes - 1), count(i)));
            }
            name += 8 + bytes;
        }
        leaders.sort(Comparator.comparingLong(Leader::count).reversed());
        return leaders;
    }
}
