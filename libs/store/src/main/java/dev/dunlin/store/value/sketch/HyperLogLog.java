// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;

/// A HyperLogLog in the keyspace: a string in Redis's HyperLogLog format, byte for byte.
///
/// ```
/// | HYLL | encoding u8 | 3 unused | count u64, highest bit set while it is out of date | registers |
///   encoding 0: DenseRegisters, 12,288 bytes          1: SparseRegisters
/// ```
///
/// A flyweight: `open` one, use it, open the next; no Java objects are allocated. Any client can write such a string with SET, so
/// its content is checked on every read. Every change goes through the [Database], so that a running snapshot sees the old state
/// first.
///
/// Thread: owned by the node's loop.
public final class HyperLogLog {
    /// 2^14: the standard error is 0.81 %.
    public static final int REGISTERS = 1 << 14;

    /// What [#add] returns.
    public static final int UNCHANGED = SparseRegisters.UNCHANGED;

    public static final int CHANGED = SparseRegisters.CHANGED;
    public static final int CORRUPT = SparseRegisters.CORRUPT;

    /// Only dense registers can take the change.
    private static final int NO_ROOM = -2;

    static final int HEADER_BYTES = 16;

    /// Bits of a hash that do not choose the register.
    static final int HASH_BITS = 50;

    private static final int REGISTER_MASK = REGISTERS - 1;
    private static final int REGISTER_BITS = 14;
    private static final long SEED = 0xadc83b19L;
    private static final int MAGIC = 'H' | 'Y' << 8 | 'L' << 16 | 'L' << 24;
    private static final int ENCODING_AT = 4;
    private static final int COUNT_AT = 8;
    private static final int STALE_AT = 15;
    private static final int STALE = 0x80;
    private static final int DENSE = 0;
    private static final int SPARSE = 1;
    private static final int DENSE_BYTES = HEADER_BYTES + DenseRegisters.BYTES;

    /// One run of 16,384 zeros.
    private static final int EMPTY_RUN = 0xFF7F;

    private static final int EMPTY_BYTES = HEADER_BYTES + 2;

    private final Allocator allocator;
    private final SparseRegisters sparse = new SparseRegisters();

    /// What was merged since [#startUnion].
    private final RegisterUnion union = new RegisterUnion();

    private long sparseBytesMax = 3000;

    private Database database;
    private int slot;
    private long keyHash;
    private int ref;

    public HyperLogLog(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.database = keyspace.database(0);
        keyspace.onClose(union::close);
    }

    /// @param bytes length of the longest string with sparse registers, header included
    public void sparseBytesMax(long bytes) {
        sparseBytesMax = bytes;
    }

    /// {@return whether a string is a HyperLogLog, as far as can be told without looking at its registers}
    public static boolean isOne(long value, int bytes) {
        if (bytes < HEADER_BYTES || Memory.getInt(value) != MAGIC) {
            return false;
        }
        int encoding = Memory.getByte(value + ENCODING_AT);
        return encoding == SPARSE || (encoding == DENSE && bytes == DENSE_BYTES);
    }

    /// Creates an empty HyperLogLog and opens it. The key must not be there yet.
    public HyperLogLog create(Database in, int keySlot, long key, int keyBytes, long hash) {
        int made =
                in.insert(
                        keySlot,
                        key,
                        keyBytes,
                        hash,
                        ValueKind.STRING_RAW,
                        EMPTY_BYTES,
                        Database.NO_EXPIRY);
        open(in, keySlot, made, hash);
        long value = value();
        Memory.putInt(value, MAGIC);
        Memory.putInt(value + ENCODING_AT, SPARSE);
        Memory.putLong(value + COUNT_AT, 0);
        Memory.putShort(value + HEADER_BYTES, (short) EMPTY_RUN);
        return this;
    }

    /// Opens a string that is a HyperLogLog ([#isOne]).
    public HyperLogLog open(Database in, int keySlot, int entry, long hash) {
        database = in;
        slot = keySlot;
        ref = entry;
        keyHash = hash;
        return this;
    }

    /// Marks the string as changed in place, so that OBJECT ENCODING reports `raw`. Redis does this whenever a command might have
    /// changed it.
    public void markChangedInPlace() {
        Entry.kind(allocator.address(ref), ValueKind.STRING_RAW);
    }

    private long value() {
        return Entry.value(allocator.address(ref));
    }

    private int bytes() {
        return Entry.valueBytes(allocator.address(ref));
    }

    private void resize(int bytes) {
        ref = database.resizeValue(slot, ref, keyHash, bytes);
    }

    public boolean isDense() {
        return Memory.getByte(value() + ENCODING_AT) == DENSE;
    }

    /// {@return the value of a register; only when the registers are dense}
    public int register(int number) {
        return DenseRegisters.get(value() + HEADER_BYTES, number);
    }

    /// {@return the runs of registers as text; only when the registers are sparse}
    public String runs() {
        return SparseRegisters.text(value(), bytes());
    }

    /// Adds an element.
    ///
    /// @return [#CHANGED], [#UNCHANGED] or [#CORRUPT]
    public int add(long element, int elementBytes) {
        return add(element, elementBytes, sparseBytesMax);
    }

    /// Same as [#add], but a sparse value may grow beyond its limit.
    public int addWithoutLimit(long element, int elementBytes) {
        return add(element, elementBytes, Integer.MAX_VALUE);
    }

    private int add(long element, int elementBytes, long bytesMax) {
        long hash = hash(element, elementBytes);
        if (!isDense()) {
            sparse.rewind();
            int result = raiseSparse(registerOf(hash), countOf(hash), bytesMax);
            if (result != NO_ROOM) {
                return result;
            }
            if (!toDense()) {
                return CORRUPT;
            }
        }
        return raiseDense(registerOf(hash), countOf(hash));
    }

    static long hash(long element, int elementBytes) {
        return MurmurHash.of(element, elementBytes, SEED);
    }

    static int registerOf(long hash) {
        return (int) hash & REGISTER_MASK;
    }

    /// {@return the position, from 1, of the lowest 1 among the bits that do not choose the register}
    static int countOf(long hash) {
        return Long.numberOfTrailingZeros(hash >>> REGISTER_BITS | 1L << HASH_BITS) + 1;
    }

    /// {@return what [#add] returns, or [#NO_ROOM]}
    private int raiseSparse(int register, int count, long bytesMax) {
        if (count > SparseRegisters.VALUE_MAX) {
            return NO_ROOM;
        }
        int bytes = bytes();
        int found = sparse.locate(value(), bytes, register, count);
        if (found != CHANGED) {
            return found;
        }
        int growth = sparse.growth();
        if (growth > 0 && bytes + growth > bytesMax) {
            return NO_ROOM;
        }
        // This also notifies a running snapshot, so it is called even when there is no growth.
        resize(bytes + Math.max(0, growth));
        int after = sparse.apply(value(), bytes);
        if (after != bytes()) {
            resize(after);
        }
        invalidateCount();
        return CHANGED;
    }

    private int raiseDense(int register, int count) {
        long registers = value() + HEADER_BYTES;
        if (DenseRegisters.get(registers, register) >= count) {
            return UNCHANGED;
        }
        database.beforeChange(ref);
        DenseRegisters.set(registers, register, count);
        return CHANGED;
    }

    /// Converts sparse registers to dense ones, with six bits each, and ends the union.
    ///
    /// @return false when the registers are corrupt; then nothing has changed
    public boolean toDense() {
        if (isDense()) {
            return true;
        }
        startUnion();
        if (!addToUnion()) {
            return false;
        }
        takeDenseUnion();
        return true;
    }

    /// Begins an empty union.
    public void startUnion() {
        union.start();
    }

    /// Adds this HyperLogLog to the union.
    ///
    /// @return false when its registers are corrupt
    public boolean addToUnion() {
        if (isDense()) {
            union.addDense(value() + HEADER_BYTES);
            return true;
        }
        return union.addSparse(value(), bytes());
    }

    /// {@return how many elements the union has}
    public long unionCount() {
        return DenseRegisters.estimate(union.registers());
    }

    /// Replaces the registers with the union, which must already include this HyperLogLog.
    ///
    /// @param dense whether they become dense even if sparse ones could hold the union
    public void takeUnion(boolean dense) {
        if (dense || isDense() || !takeSparseUnion()) {
            takeDenseUnion();
        }
        invalidateCount();
    }

    /// {@return whether sparse registers could take all of the union}
    private boolean takeSparseUnion() {
        long registers = union.registers();
        sparse.rewind();
        int i = DenseRegisters.nextUsed(registers, 0);
        // A last run that is cut off can be read, but not split.
        while (i < REGISTERS
                && raiseSparse(i, DenseRegisters.get(registers, i), sparseBytesMax) >= 0) {
            i = DenseRegisters.nextUsed(registers, i + 1);
        }
        return i == REGISTERS;
    }

    private void takeDenseUnion() {
        long registers = union.registers();
        if (isDense()) {
            database.beforeChange(ref);
        } else {
            resize(DENSE_BYTES);
            Memory.putByte(value() + ENCODING_AT, (byte) DENSE);
        }
        Memory.copy(registers, value() + HEADER_BYTES, DenseRegisters.BYTES);
    }

    /// Marks the stored count as out of date, because elements were added.
    public void invalidateCount() {
        database.beforeChange(ref);
        long at = value() + STALE_AT;
        Memory.putByte(at, (byte) (Memory.getByte(at) | STALE));
    }

    public boolean hasCount() {
        return (Memory.getByte(value() + STALE_AT) & STALE) == 0;
    }

    /// {@return the stored count; only when [#hasCount]}
    public long count() {
        return Memory.getLong(value() + COUNT_AT);
    }

    /// Counts the elements and stores the count.
    ///
    /// @return false when the registers are corrupt
    public boolean recount() {
        long count;
        if (isDense()) {
            count = DenseRegisters.estimate(value() + HEADER_BYTES);
        } else {
            long weights = SparseRegisters.weights(value(), bytes());
            if (weights == CORRUPT) {
                return false;
            }
            count = CardinalityEstimate.ofWeights(weights);
        }
        database.beforeChange(ref);
        Memory.putLong(value() + COUNT_AT, count);
        return true;
    }
}
