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
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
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
/// Thread: owned by the node's loop. Memory: a change in the order of leaders copies their names.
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
        for (long i = 0; i < k; i++, name += 9) {
            Memory.putLong(name, 1);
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
        return Memory.getInt(leader(leader) + COUNT) & U32;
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

    private long cell(long item, int itemBytes, int row) {
        long column = (MurmurHash.short32(item, itemBytes, row) & U32) % width();
        return value() + CELLS + (row * width() + column) * CELL_BYTES;
    }

    /// Counts an item.
    ///
    /// @return the leader whose place it has taken, or null if it has taken none
    public byte @Nullable [] add(long item, int itemBytes, int increment) {
        beforeChange(leader(0), Integer.MAX_VALUE);
        int fingerprint = MurmurHash.short32(item, itemBytes, FINGERPRINT_SEED);
        long highest = 0;
        for (int row = 0; row < depth(); row++) {
            highest = Math.max(highest, addTo(cell(item, itemBytes, row), fingerprint, increment));
        }
        if (highest < count(0)) {
            return null;
        }
        int index = find(item, itemBytes, fingerprint);
        if (index != NONE) {
            Memory.putInt(leader(index) + COUNT, (int) highest);
            int[] order = sink(index);
            if (order.length > 0) {
                arrange(order, null);
            }
            return null;
        }
        long random = Memory.getLong(leader(0) + RANDOM);
        byte[] expelled = name(0);
        byte[] name = new byte[itemBytes];
        Memory.copyOut(item, name, 0, itemBytes);
        Memory.putInt(leader(0), fingerprint);
        Memory.putInt(leader(0) + NAME_BYTES, itemBytes);
        Memory.putInt(leader(0) + COUNT, (int) highest);
        int[] order = sink(0);
        arrange(order.length > 0 ? order : inOrder(), name);
        Memory.putLong(leader(0) + RANDOM, random);
        return expelled.length == 0 ? null : expelled;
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

    private int[] inOrder() {
        int[] order = new int[k()];
        Arrays.setAll(order, i -> i);
        return order;
    }

    /// Moves a leader down the heap until none below it has a lower count.
    ///
    /// @return the former positions of all leaders, or nothing if none has moved
    private int[] sink(int from) {
        int k = k();
        int child = lower(from, k);
        if (child == NONE || count(child) > count(from)) {
            return new int[0];
        }
        int[] order = inOrder();
        byte[] top = new byte[LEADER_BYTES];
        Memory.copyOut(leader(from), top, 0, LEADER_BYTES);
        long random = Memory.getLong(leader(0) + RANDOM);
        long count = count(from);
        int at = from;
        do {
            Memory.copy(leader(child), leader(at), LEADER_BYTES);
            order[at] = child;
            at = child;
            child = lower(at, k);
        } while (child != NONE && count(child) < count);
        Memory.copyIn(top, 0, leader(at), LEADER_BYTES);
        order[at] = from;
        Memory.putLong(leader(0) + RANDOM, random);
        return order;
    }

    /// {@return the one with the lower count of the two leaders below this one}
    private int lower(int index, int k) {
        int child = 2 * index + 1;
        if (child >= k) {
            return NONE;
        }
        return child + 1 < k && count(child) > count(child + 1) ? child + 1 : child;
    }

    /// {@return how much Java heap it takes at most to add items with so many bytes} The names of all leaders are rearranged there.
    public long heapBytesToAdd(long itemBytes) {
        return 4 * (bytes() - names() + itemBytes);
    }

    /// Puts the names into the order of the leaders.
    ///
    /// @param order the former position of each leader
    /// @param first the new name of the one that was first, or null if it keeps its own
    private void arrange(int[] order, byte @Nullable [] first) {
        int start = names();
        byte[] before = new byte[bytes() - start];
        Memory.copyOut(value() + start, before, 0, before.length);
        ByteBuffer in = ByteBuffer.wrap(before).order(ByteOrder.LITTLE_ENDIAN);
        int[] offsets = new int[order.length];
        for (int i = 1; i < offsets.length; i++) {
            offsets[i] = offsets[i - 1] + 8 + (int) in.getLong(offsets[i - 1]);
        }
        int added = first == null ? 0 : first.length + 1 - (int) in.getLong(0);
        ByteBuffer out = ByteBuffer.allocate(before.length + added).order(ByteOrder.LITTLE_ENDIAN);
        for (int old : order) {
            if (old == 0 && first != null) {
                out.putLong(first.length + 1L).put(first).put((byte) 0);
            } else {
                out.put(before, offsets[old], 8 + (int) in.getLong(offsets[old]));
            }
        }
        resize(start + out.capacity());
        Memory.copyIn(out.array(), 0, value() + start, out.capacity());
    }

    /// {@return the address of a leader's name, behind its length}
    private long nameAddress(int index) {
        long name = value() + names();
        for (int i = 0; i < index; i++) {
            name += 8 + Memory.getLong(name);
        }
        return name + 8;
    }

    private byte[] name(int index) {
        long address = nameAddress(index);
        byte[] name = new byte[(int) Memory.getLong(address - 8) - 1];
        Memory.copyOut(address, name, 0, name.length);
        return name;
    }

    private int find(long item, int itemBytes, int fingerprint) {
        for (int i = k() - 1; i >= 0; i--) {
            if (Memory.getInt(leader(i)) == fingerprint) {
                long name = nameAddress(i);
                if (Memory.getLong(name - 8) == itemBytes + 1L
                        && Memory.equal(name, item, itemBytes)) {
                    return i;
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
        long countMin = find(item, itemBytes, fingerprint) == NONE ? 0 : count(0);
        long highest = 0;
        for (int row = 0; row < depth(); row++) {
            long cell = cell(item, itemBytes, row);
            long count = Memory.getInt(cell + CELL_COUNT) & U32;
            if (Memory.getInt(cell) == fingerprint && count >= countMin) {
                highest = Math.max(highest, count);
            }
        }
        return highest;
    }

    /// {@return the leaders, the highest count first}
    public List<Leader> leaders() {
        List<Leader> leaders = new ArrayList<>();
        long name = value() + names();
        for (int i = 0; i < k(); i++) {
            int bytes = (int) Memory.getLong(name);
            if (count(i) > 0) {
                byte[] copy = new byte[bytes - 1];
                Memory.copyOut(name + 8, copy, 0, copy.length);
                leaders.add(new Leader(copy, count(i)));
            }
            name += 8 + bytes;
        }
        leaders.sort(Comparator.comparingLong(Leader::count).reversed());
        return leaders;
    }
}
