// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.formats.sketch.CuckooFilterLayout.BUCKETS;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.BUCKET_SIZE;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.DATA;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.DELETED;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.EXPANSION;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.FILTERS;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.HEADER_BYTES;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.ITEMS;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.ITERATIONS;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.U16_MAX;
import static dev.dunlin.formats.sketch.CuckooFilterLayout.isValid;
import static dev.dunlin.formats.sketch.SketchType.BYTES_MAX;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.Keyspace;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// A cuckoo filter: a set whose membership test can have false positives, and from which items can
/// be deleted.
///
/// An item is a fingerprint of one byte in one of two buckets. The second follows from the first and the fingerprint, so when
/// both are full, another fingerprint can be moved to its other bucket without knowing its item. If that does not help either,
/// another filter is added to the chain.
///
/// [CuckooFilterLayout] describes the fields.
///
/// Hash functions and places are those of RedisBloom, so that either can go on with a filter of the other.
///
/// Thread: owned by the node's loop.
public final class CuckooFilter extends SketchValue {
    /// What [#add] returns.
    public static final int ADDED = 1;

    public static final int FULL = -1;
    public static final int TOO_LARGE = -2;

    /// Length of what [#dumpedHeader] returns.
    public static final int DUMPED_HEADER_BYTES = 38;

    private static final long ALTERNATE = 0x5bd1e995L;

    /// After this share of deletions, a chain tries to get shorter.
    private static final double COMPACT_SHARE = 0.1;

    /// What the structures of RedisBloom take besides the buckets, which CF.INFO counts.
    private static final int REPORTED_HEADER_BYTES = 40;

    private static final int REPORTED_FILTER_BYTES = 16;

    public CuckooFilter(Keyspace keyspace) {
        super(keyspace, SketchType.CUCKOO_FILTER);
    }

    private static long buckets(long capacity, int bucketSize) {
        return powerOfTwo(capacity / bucketSize);
    }

    /// {@return the next power of two, for up to 2^62}
    private static long powerOfTwo(long atLeast) {
        return atLeast <= 1 ? 1 : Long.highestOneBit(atLeast - 1) << 1;
    }

    /// {@return how long a new value is; may be more than is allowed}
    public static long bytesFor(long capacity, int bucketSize) {
        long buckets = buckets(capacity, bucketSize);
        return buckets < 0 || buckets > BYTES_MAX
                ? Long.MAX_VALUE
                : HEADER_BYTES + DATA + buckets * bucketSize;
    }

    /// Prepares a value that was created with [#bytesFor] bytes.
    public void initialize(long capacity, int bucketSize, int iterations, int expansion) {
        long buckets = buckets(capacity, bucketSize);
        field(FILTERS, 1);
        field(BUCKETS, buckets);
        field(BUCKET_SIZE, bucketSize);
        field(ITERATIONS, iterations);
        field(EXPANSION, expansion == 0 ? 0 : powerOfTwo(expansion));
        writeFilter(value() + HEADER_BYTES, buckets, bucketSize);
    }

    private static void writeFilter(long filter, long buckets, int bucketSize) {
        Memory.putLong(filter, buckets);
        Memory.putLong(filter + 8, buckets * bucketSize);
    }

    public int filters() {
        return (int) field(FILTERS);
    }

    /// {@return how many buckets the first filter has}
    public long buckets() {
        return field(BUCKETS);
    }

    public long items() {
        return field(ITEMS);
    }

    /// {@return how many items were deleted since the chain was last compacted}
    public long deleted() {
        return field(DELETED);
    }

    public int bucketSize() {
        return (int) field(BUCKET_SIZE);
    }

    public long iterations() {
        return field(ITERATIONS);
    }

    public long expansion() {
        return field(EXPANSION);
    }

    /// {@return the size in bytes that RedisBloom reports for such a filter}
    public long reportedBytes() {
        long data = bytes() - HEADER_BYTES - (long) DATA * filters();
        return REPORTED_HEADER_BYTES + (long) REPORTED_FILTER_BYTES * filters() + data;
    }

    private long filter(int index) {
        long filter = value() + HEADER_BYTES;
        for (int i = 0; i < index; i++) {
            filter += DATA + Memory.getLong(filter + 8);
        }
        return filter;
    }

    private static byte fingerprint(long hash) {
        return (byte) (Long.remainderUnsigned(hash, 255) + 1);
    }

    private static long other(byte fingerprint, long place) {
        return place ^ (fingerprint & 0xFF) * ALTERNATE;
    }

    private long bucket(long filter, long place) {
        return filter + DATA + (place & (Memory.getLong(filter) - 1)) * bucketSize();
    }

    /// {@return the address of the first such byte in a bucket, or 0}
    private long find(long bucket, byte wanted) {
        int size = bucketSize();
        for (int i = 0; i < size; i++) {
            if (Memory.getByte(bucket + i) == wanted) {
                return bucket + i;
            }
        }
        return 0;
    }

    /// {@return the address of the first such byte in the two buckets of a fingerprint, or 0}
    private long find(long filter, long place, byte fingerprint, byte wanted) {
        long found = find(bucket(filter, place), wanted);
        return found != 0 ? found : find(bucket(filter, other(fingerprint, place)), wanted);
    }

    /// {@return the address of such a byte in the newest filter that has one, or 0}
    private long findInNewest(long place, byte fingerprint, byte wanted) {
        long last = filter(filters() - 1);
        long newest = find(last, place, fingerprint, wanted);
        if (newest != 0) {
            return newest;
        }
        // Filters can be walked only forwards.
        for (long filter = filter(0); filter < last; filter += DATA + Memory.getLong(filter + 8)) {
            long found = find(filter, place, fingerprint, wanted);
            newest = found == 0 ? newest : found;
        }
        return newest;
    }

    private static long hash(long item, int itemBytes) {
        return MurmurHash.of(item, itemBytes, 0);
    }

    public boolean contains(long item, int itemBytes) {
        long hash = hash(item, itemBytes);
        byte fingerprint = fingerprint(hash);
        long filter = filter(0);
        for (int i = filters(); i > 0; i--, filter += DATA + Memory.getLong(filter + 8)) {
            if (find(filter, hash, fingerprint, fingerprint) != 0) {
                return true;
            }
        }
        return false;
    }

    /// {@return how often the item was added, perhaps too high}
    public long count(long item, int itemBytes) {
        long hash = hash(item, itemBytes);
        byte fingerprint = fingerprint(hash);
        long count = 0;
        long filter = filter(0);
        for (int i = filters(); i > 0; i--, filter += DATA + Memory.getLong(filter + 8)) {
            count += count(bucket(filter, hash), fingerprint);
            count += count(bucket(filter, other(fingerprint, hash)), fingerprint);
        }
        return count;
    }

    private int count(long bucket, byte fingerprint) {
        int count = 0;
        for (int i = 0; i < bucketSize(); i++) {
            count += Memory.getByte(bucket + i) == fingerprint ? 1 : 0;
        }
        return count;
    }

    /// Adds an item, even if it is there.
    ///
    /// @return [#ADDED]; [#FULL] if the chain may not grow, or [#TOO_LARGE] if it cannot
    public int add(long item, int itemBytes) {
        long hash = hash(item, itemBytes);
        byte fingerprint = fingerprint(hash);
        while (true) {
            long free = findInNewest(hash, fingerprint, (byte) 0);
            if (free != 0) {
                putByte(free, fingerprint);
                field(ITEMS, items() + 1);
                return ADDED;
            }
            if (displace(filter(filters() - 1), hash, fingerprint)) {
                field(ITEMS, items() + 1);
                return ADDED;
            }
            if (expansion() == 0) {
                return FULL;
            }
            if (!grow()) {
                return TOO_LARGE;
            }
        }
    }

    /// Puts a fingerprint in the place of another one, that one in the place of a third, and so on, until one finds room. If none
    /// does, all go back.
    private boolean displace(long filter, long hash, byte fingerprint) {
        int size = bucketSize();
        long mask = Memory.getLong(filter) - 1;
        long place = hash & mask;
        byte moving = fingerprint;
        int victim = 0;
        for (long i = iterations(); i > 0; i--) {
            moving = exchange(bucket(filter, place) + victim, moving);
            place = other(moving, place) & mask;
            long free = find(bucket(filter, place), (byte) 0);
            if (free != 0) {
                putByte(free, moving);
                return true;
            }
            victim = (victim + 1) % size;
        }
        for (long i = iterations(); i > 0; i--) {
            victim = (victim + size - 1) % size;
            place = other(moving, place) & mask;
            moving = exchange(bucket(filter, place) + victim, moving);
        }
        return false;
    }

    private byte exchange(long at, byte fingerprint) {
        byte before = Memory.getByte(at);
        putByte(at, fingerprint);
        return before;
    }

    private boolean grow() {
        double buckets = buckets() * Math.pow((double) expansion(), filters());
        int before = bytes();
        double after = before + DATA + buckets * bucketSize();
        if (after > BYTES_MAX || filters() == U16_MAX) {
            return false;
        }
        resize((int) after);
        writeFilter(value() + before, (long) buckets, bucketSize());
        field(FILTERS, filters() + 1L);
        return true;
    }

    /// {@return whether the item was there}
    public boolean delete(long item, int itemBytes) {
        long hash = hash(item, itemBytes);
        byte fingerprint = fingerprint(hash);
        long found = findInNewest(hash, fingerprint, fingerprint);
        if (found == 0) {
            return false;
        }
        putByte(found, (byte) 0);
        field(ITEMS, items() - 1);
        field(DELETED, deleted() + 1);
        if (filters() > 1 && deleted() > items() * COMPACT_SHARE) {
            compact(false);
        }
        return true;
    }

    /// Moves fingerprints into older filters, and removes the newest ones if they are empty then.
    ///
    /// @param all whether to go on with older filters when one stays
    public void compact(boolean all) {
        beforeChange(value(), 0);
        for (int i = filters() - 1; i > 0; i--) {
            boolean empty = moveToOlder(i);
            if (empty && i == filters() - 1) {
                int end = (int) (filter(i) - value());
                field(FILTERS, i);
                resize(end);
            }
            if (!empty && !all) {
                break;
            }
        }
        field(DELETED, 0);
    }

    /// {@return whether the filter is empty now}
    private boolean moveToOlder(int index) {
        long filter = filter(index);
        long data = Memory.getLong(filter + 8);
        boolean empty = true;
        for (long at = 0; at < data; at++) {
            byte fingerprint = Memory.getByte(filter + DATA + at);
            if (fingerprint != 0) {
                long free = findOlder(filter, at / bucketSize(), fingerprint);
                if (free == 0) {
                    empty = false;
                } else {
                    putByte(free, fingerprint);
                    putByte(filter + DATA + at, (byte) 0);
                }
            }
        }
        return empty;
    }

    /// The number of a bucket gives the place in an older filter only if it has all bits that count there.
    /// That always holds if the sizes are powers of two.
    private long findOlder(long newer, long place, byte fingerprint) {
        long unknownBits = ~(Memory.getLong(newer) - 1);
        for (long filter = filter(0); filter < newer; filter += DATA + Memory.getLong(filter + 8)) {
            long free = find(filter, place, fingerprint, (byte) 0);
            if (free != 0 && ((Memory.getLong(filter) - 1) & unknownBits) == 0) {
                return free;
            }
        }
        return 0;
    }

    /// {@return everything except the buckets, as CF.SCANDUMP sends it first}
    public byte[] dumpedHeader() {
        return ByteBuffer.allocate(DUMPED_HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(items())
                .putLong(buckets())
                .putLong(deleted())
                .putLong(filters())
                .putShort((short) bucketSize())
                .putShort((short) iterations())
                .putShort((short) expansion())
                .array();
    }

    /// {@return a whole value whose buckets are empty, made from a [#dumpedHeader], or null if that is not valid} The caller must release it.
    public static @Nullable ByteBuf fromDumpedHeader(byte[] header) {
        ByteBuffer in = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
        long items = in.getLong();
        long buckets = in.getLong();
        long deleted = in.getLong();
        long filters = in.getLong();
        int bucketSize = in.getShort() & 0xFFFF;
        int iterations = in.getShort() & 0xFFFF;
        int expansion = in.getShort() & 0xFFFF;
        if (filters < 1 || filters > U16_MAX || buckets < 1 || bucketSize < 1) {
            return null;
        }
        double bytes = HEADER_BYTES;
        for (int i = 0; i < filters && bytes <= BYTES_MAX; i++) {
            bytes += DATA + buckets * Math.pow(expansion, i) * bucketSize;
        }
        if (bytes > BYTES_MAX) {
            return null;
        }
        ByteBuf value = MappedBuffer.allocate((int) bytes).writerIndex((int) bytes);
        ByteBuffer out = Blob.of(value).view();
        out.put((byte) SketchType.CUCKOO_FILTER.code()).putLong(filters).putLong(buckets);
        out.putLong(items).putLong(deleted).putLong(bucketSize);
        out.putLong(iterations).putLong(expansion);
        for (int i = 0; i < filters; i++) {
            long own = (long) (buckets * Math.pow(expansion, i));
            out.putLong(own).putLong(own * bucketSize);
            out.position(out.position() + (int) own * bucketSize);
        }
        return validOrReleased(value, isValid(Blob.of(value).view()));
    }

    /// Passes on buckets from `offset` on, counted in bytes through all filters. A filter of up to `bytesMax` bytes comes as a
    /// whole, wherever in it the offset is, as in RedisBloom.
    ///
    /// @return whether there are any
    public boolean chunk(long offset, int bytesMax, BloomFilter.Chunk use) {
        long before = 0;
        long filter = filter(0);
        for (int i = filters(); i > 0 && offset >= 0; i--) {
            long data = Memory.getLong(filter + 8);
            if (offset < before + data) {
                long from = data <= bytesMax ? 0 : offset - before;
                use.at(filter + DATA + from, (int) Math.min(bytesMax, data - from));
                return true;
            }
            before += data;
            filter += DATA + data;
        }
        return false;
    }

    /// Replaces buckets from `offset` on, counted like those of [#chunk].
    ///
    /// @return false if they do not all lie in one filter
    public boolean load(long offset, long from, int bytes) {
        long before = 0;
        long filter = filter(0);
        for (int i = filters(); i > 0 && offset >= 0; i--) {
            long data = Memory.getLong(filter + 8);
            if (offset < before + data) {
                if (offset + bytes > before + data) {
                    return false;
                }
                beforeChange(filter + DATA + offset - before, bytes);
                Memory.copy(from, filter + DATA + offset - before, bytes);
                return true;
            }
            before += data;
            filter += DATA + data;
        }
        return false;
    }
}
