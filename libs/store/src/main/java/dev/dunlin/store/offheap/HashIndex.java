// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.function.IntConsumer;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;

/// Tables that map keys to [Entry] references, by linear hashing: a table grows by one bucket at a time, so it never doubles,
/// never rehashes everything and never pauses.
///
/// ```
/// root    0      4             8           12                  16
///         | size | bucketCount | directory | directoryCapacity | segments 0 to 10 |           60 bytes
///
/// bucket  0            12                            60
///         | 12 tags u8 | 12 references u32           | overflow u32 |                         64 bytes, one cache line
///           0 = empty                                  another bucket, or 0
///
/// buckets grow one at a time:   0 1 2 3 | 4 5        n = 6: buckets 0 and 1 are split (3 hash bits), 2 and 3 are not (2 bits)
///                               ^split next: 2 -> 2 and 6
/// ```
///
/// Why linear hashing: a table that doubles needs two tables for a while (Redis keeps both and pays for it at each access), and
/// twice the memory at the worst moment. Here one bucket of about ten entries is split after every few inserts, which takes well
/// under a microsecond. A tag is 8 more bits of the hash, so that a miss touches one cache line and a hit two.
///
/// Buckets lie in segments. The size of a segment doubles up to 1,024 buckets, so that a small table takes little memory and a
/// large one never has to be moved. A table is identified by the reference of its root block and lies entirely outside the Java
/// heap: a million tables cost the garbage collector nothing. This object contains only what all tables of a node share.
///
/// Thread: owned by the node's loop.
public final class HashIndex {
    private static final int BUCKET_BYTES = 64;
    private static final int BUCKET_SLOTS = 12;
    private static final int REFS_OFFSET = 12;
    private static final int OVERFLOW_OFFSET = 60;
    private static final int SEGMENT_SHIFT = 10;
    private static final int SEGMENT_BUCKETS = 1 << SEGMENT_SHIFT;

    /// Entries per bucket, in tenths: at the first number a table grows (80 % of the slots), below the second it shrinks.
    private static final int GROW_TENTHS = 96;

    private static final int SHRINK_TENTHS = 30;

    /// [#random] draws from this many places per chain. Longer chains are too rare to matter.
    private static final int RANDOM_PLACES = 48;

    /// How many buckets [#sample] looks into at most.
    private static final int SAMPLED_BUCKETS_MAX = 16;

    private static final long LOW_BITS = 0x7F7F_7F7F_7F7F_7F7FL;
    private static final long ONES = 0x0101_0101_0101_0101L;

    private static final int SIZE_OFFSET = 0;
    private static final int BUCKET_COUNT_OFFSET = 4;
    private static final int DIRECTORY_OFFSET = 8;
    private static final int DIRECTORY_CAPACITY_OFFSET = 12;
    private static final int ROOT_SEGMENTS_OFFSET = 16;
    private static final int ROOT_SEGMENTS = SEGMENT_SHIFT + 1;
    private static final int ROOT_BYTES = ROOT_SEGMENTS_OFFSET + 4 * ROOT_SEGMENTS;

    private final Allocator allocator;
    private final long seed;
    private int[] scratch = new int[256];
    private final long[] drawn = new long[6];

    /// Where the last `locate` found the entry: its bucket, and the slot in it.
    private long locatedBucket;

    private int locatedSlot;

    @SuppressWarnings("UnusedVariable") // Written, so that the loads are not optimised away.
    private int loaded;

    /// @param seed of the hash of keys; random in production, so that clients cannot construct keys that collide
    public HashIndex(Allocator allocator, long seed) {
        this.allocator = allocator;
        this.seed = seed;
    }

    public Allocator allocator() {
        return allocator;
    }

    /// {@return the hash that all tables use for these bytes}
    public long hash(long address, int bytes) {
        return KeyHash.hash(address, bytes, seed);
    }

    /// {@return the root of a new, empty table}
    public int create() {
        int root = allocator.allocate(ROOT_BYTES);
        Memory.fill(allocator.address(root), ROOT_BYTES, (byte) 0);
        return root;
    }

    /// Frees an empty table.
    public void destroy(int rootRef) {
        long root = allocator.address(rootRef);
        if (size(rootRef) != 0) {
            throw Invariant.broken("table is not empty");
        }
        while (bucketCount(root) > 0) {
            freeOverflow(bucketAddress(root, bucketCount(root) - 1));
            dropLastBucket(root);
        }
        if (Memory.getInt(root + DIRECTORY_OFFSET) != Allocator.NULL) {
            allocator.free(Memory.getInt(root + DIRECTORY_OFFSET));
        }
        allocator.free(rootRef);
    }

    public int size(int root) {
        return Memory.getInt(allocator.address(root) + SIZE_OFFSET);
    }

    /// {@return bytes of native memory that the table's buckets take; entries and overflow buckets are not counted}
    public long tableBytes(int root) {
        return (long) bucketCount(allocator.address(root)) * BUCKET_BYTES;
    }

    /// {@return the address of the first bucket that a key of this hash may be in, or 0 when the table has no buckets}
    public long bucket(int rootRef, long hash) {
        long root = allocator.address(rootRef);
        return bucketCount(root) == 0 ? 0 : bucketOf(root, hash);
    }

    /// Loads the buckets of so many hashes into the CPU cache. The table must not be empty.
    public void prefetch(int rootRef, long[] hashes, int count) {
        long root = allocator.address(rootRef);
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Memory.prefetch(bucketOf(root, hashes[i]));
        }
        loaded += sum;
    }

    /// {@return the address of the bucket that continues a full one, or 0}
    public long overflow(long bucket) {
        int next = Memory.getInt(bucket + OVERFLOW_OFFSET);
        return next == Allocator.NULL ? 0 : allocator.address(next);
    }

    /// {@return the address of the first entry in this bucket that may have a key of this hash, or 0}
    public long candidate(long bucket, long hash) {
        long matches = matches(bucket, tagOf(hash));
        return matches == 0 ? 0 : allocator.address(refAt(bucket, lowestSlot(matches)));
    }

    /// {@return the entry with this key, or [Allocator#NULL]}
    ///
    /// @param hash of the key by [#hash]
    public int find(int rootRef, long keyAddress, int keyBytes, long hash) {
        long root = allocator.address(rootRef);
        if (bucketCount(root) == 0) {
            return Allocator.NULL;
        }
        long bucket = bucketOf(root, hash);
        long tag = tagOf(hash);
        while (true) {
            for (long matches = matches(bucket, tag); matches != 0; matches &= matches - 1) {
                int ref = refAt(bucket, lowestSlot(matches));
                if (Entry.keyEquals(allocator.address(ref), keyAddress, keyBytes)) {
                    return ref;
                }
            }
            int overflow = Memory.getInt(bucket + OVERFLOW_OFFSET);
            if (overflow == Allocator.NULL) {
                return Allocator.NULL;
            }
            bucket = allocator.address(overflow);
        }
    }

    /// Replaces the entry `ref` with another one that has the same key.
    public void replace(int rootRef, int ref, long hash, int newRef) {
        if (!locate(bucketOf(allocator.address(rootRef), hash), ref, hash)) {
            throw Invariant.broken("entry is not in the table");
        }
        Memory.putInt(locatedBucket + REFS_OFFSET + 4L * locatedSlot, newRef);
    }

    /// Removes the entry `ref` from the table; the entry itself is not freed.
    ///
    /// @return whether it was there
    public boolean remove(int rootRef, int ref, long hash) {
        long root = allocator.address(rootRef);
        if (bucketCount(root) == 0) {
            return false;
        }
        long chain = bucketOf(root, hash);
        if (!locate(chain, ref, hash)) {
            return false;
        }
        // Chains stay dense: the last entry of the chain moves
        // into the hole, so that no overflow bucket is ever empty.
        long previous = 0;
        long last = chain;
        for (int next = Memory.getInt(last + OVERFLOW_OFFSET);
                next != Allocator.NULL;
                next = Memory.getInt(last + OVERFLOW_OFFSET)) {
            previous = last;
            last = allocator.address(next);
        }
        int slot = used(last) - 1;
        put(locatedBucket, locatedSlot, Memory.getByte(last + slot), refAt(last, slot));
        Memory.putByte(last + slot, (byte) 0);
        if (previous != 0 && slot == 0) {
            Memory.putInt(previous + OVERFLOW_OFFSET, Allocator.NULL);
            allocator.free(allocator.ref(last));
        }
        int size = Memory.getInt(root + SIZE_OFFSET) - 1;
        Memory.putInt(root + SIZE_OFFSET, size);
        int buckets = bucketCount(root);
        if (buckets > 1 && size * 10L < (long) buckets * SHRINK_TENTHS) {
            shrink(root);
        }
        return true;
    }

    /// Adds an entry. The table must not contain its key yet.
    public void insert(int rootRef, int ref, long hash) {
        long root = allocator.address(rootRef);
        int size = Memory.getInt(root + SIZE_OFFSET);
        if (size * 10L >= (long) bucketCount(root) * GROW_TENTHS) {
            grow(root);
        }
        place(bucketOf(root, hash), tagOf(hash), ref);
        Memory.putInt(root + SIZE_OFFSET, size + 1);
    }

    /// Gives an empty table the buckets that it will need for `entries` entries, so that none has to be split later.
    public void expect(int rootRef, long entries) {
        long root = allocator.address(rootRef);
        if (Memory.getInt(root + SIZE_OFFSET) == 0) {
            long buckets = Math.min(Integer.MAX_VALUE / 2, entries * 10 / GROW_TENTHS + 1);
            while (bucketCount(root) < buckets) {
                grow(root);
            }
        }
    }

    /// Takes back the buckets that [#expect] has added for entries that did not come.
    public void trim(int rootRef) {
        long root = allocator.address(rootRef);
        long buckets = Math.max(0, size(rootRef) - 1) * 10L / GROW_TENTHS + 1;
        while (bucketCount(root) > buckets) {
            shrink(root);
        }
    }

    /// Visits a part of the table, as SCAN does. The first call passes 0, each later one the cursor that the previous call
    /// returned; when 0 is returned, the whole table has been visited.
    ///
    /// An entry that is in the table from start to end of an iteration is visited at least once, however the table grows or
    /// shrinks in the meantime. The cursor counts in reversed hash bits, so that the two halves of a bucket that is split come
    /// one after the other. (The idea is from Redis's `dictScan`; here a bucket that is not split yet simply stands for both
    /// halves.)
    public long scan(int rootRef, long cursor, IntConsumer visitor) {
        long root = allocator.address(rootRef);
        int bucketCount = bucketCount(root);
        if (bucketCount == 0) {
            return 0;
        }
        int bits = coveredBits(bucketCount, cursor);
        long chain = bucketAddress(root, (int) cursor & bits);
        long next = cursorBehind(cursor, bits);
        loaded += Memory.prefetch(bucketAddress(root, (int) next & coveredBits(bucketCount, next)));
        loadEntries(collect(chain));
        forEachInChain(chain, visitor);
        return next;
    }

    /// {@return the sum of `measure` over all entries, estimated from at least `samples` of them} It is exact if there are no more.
    public long estimateSum(int rootRef, long samples, IntToLongFunction measure) {
        var sampled = new LongSummaryStatistics();
        IntConsumer visitor = entry -> sampled.accept(measure.applyAsLong(entry));
        long cursor = 0;
        do {
            cursor = scan(rootRef, cursor, visitor);
        } while (cursor != 0 && sampled.getCount() < samples);
        return Math.round(sampled.getAverage() * size(rootRef));
    }

    /// Prefetches the entries that [#collect] has found into the CPU cache, so that the CPU waits
    /// once for all of them.
    private void loadEntries(int count) {
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Memory.prefetch(allocator.address(scratch[i]));
        }
        for (int i = 0; i < count; i++) {
            sum += Entry.loadRest(allocator.address(scratch[i]));
        }
        loaded += sum;
    }

    /// {@return a mask of the cursor's bits that choose the bucket}
    private static int coveredBits(int bucketCount, long cursor) {
        int mask = mask(bucketCount);
        int half = (mask + 1) >>> 1;
        int index = (int) cursor & mask;
        // A bucket that is not split yet stands for both values of the top bit.
        boolean unsplit = index >= bucketCount || (index < half && (index | half) >= bucketCount);
        return unsplit ? mask >>> 1 : mask;
    }

    private static long cursorBehind(long cursor, int bits) {
        // Increment the reversed cursor above the bits that this bucket covers.
        return Long.reverse(Long.reverse(cursor | ~(long) bits) + 1);
    }

    /// Visits a part of the table as [#scan] does, and lets `mover` move each entry. Blocks of the table itself are moved too if
    /// they lie in slabs that are being emptied.
    ///
    /// @param mover returns the entry's reference, which may be a new one; must not change this table
    public long relocate(int rootRef, long cursor, IntUnaryOperator mover) {
        long root = allocator.address(rootRef);
        int bucketCount = bucketCount(root);
        if (bucketCount == 0) {
            return 0;
        }
        if (cursor == 0) {
            relocateSegments(root, bucketCount);
        }
        int bits = coveredBits(bucketCount, cursor);
        relocateChain(bucketAddress(root, (int) cursor & bits), mover);
        return cursorBehind(cursor, bits);
    }

    private void relocateChain(long chain, IntUnaryOperator mover) {
        long bucket = chain;
        while (true) {
            for (int slot = 0; slot < BUCKET_SLOTS; slot++) {
                if (Memory.getByte(bucket + slot) != 0) {
                    int ref = refAt(bucket, slot);
                    int moved = mover.applyAsInt(ref);
                    if (moved != ref) {
                        Memory.putInt(bucket + REFS_OFFSET + 4L * slot, moved);
                    }
                }
            }
            int overflow = Memory.getInt(bucket + OVERFLOW_OFFSET);
            if (overflow == Allocator.NULL) {
                return;
            }
            bucket = allocator.address(moveIfLeaving(bucket + OVERFLOW_OFFSET));
        }
    }

    private void relocateSegments(long root, int buckets) {
        if (Memory.getInt(root + DIRECTORY_OFFSET) != Allocator.NULL) {
            moveIfLeaving(root + DIRECTORY_OFFSET);
        }
        // Larger segments do not lie in slabs, so they never have to move.
        int last = Math.min(segmentOf(buckets - 1), SEGMENT_SHIFT);
        for (int segment = 0; segment <= last; segment++) {
            moveIfLeaving(segmentPointer(root, segment));
        }
    }

    /// {@return the block whose reference is stored at `pointer`, after moving it if necessary}
    private int moveIfLeaving(long pointer) {
        int ref = Memory.getInt(pointer);
        if (allocator.isLeaving(ref)) {
            ref = allocator.move(ref);
            Memory.putInt(pointer, ref);
        }
        return ref;
    }

    /// {@return a random entry, or [Allocator#NULL] when the table is empty}
    ///
    /// Every entry is equally likely, although some buckets contain twice as many as others. The place in the bucket is drawn
    /// from the same number of places for all of them; when there is no entry at it, bucket and place are drawn again.
    public int random(int rootRef, RandomGenerator random) {
        if (size(rootRef) == 0) {
            return Allocator.NULL;
        }
        long root = allocator.address(rootRef);
        int buckets = bucketCount(root);
        int places = buckets == 1 ? size(rootRef) : RANDOM_PLACES;
        for (int tries = 0; ; tries++) {
            if (tries % drawn.length == 0) {
                drawBuckets(root, random);
            }
            long chain = drawn[tries % drawn.length];
            int count = length(chain);
            int place = random.nextInt(Math.max(places, count));
            if (place < count) {
                for (; place >= BUCKET_SLOTS; place -= BUCKET_SLOTS) {
                    chain = overflow(chain);
                }
                return refAt(chain, place);
            }
        }
    }

    /// Draws as many buckets as [#random] usually needs, so that the CPU waits once for all of
    /// them.
    private void drawBuckets(long root, RandomGenerator random) {
        for (int i = 0; i < drawn.length; i++) {
            drawn[i] = bucketAddress(root, random.nextInt(bucketCount(root)));
        }
        for (long bucket : drawn) {
            loaded += Memory.prefetch(bucket);
        }
    }

    /// {@return how many entries a chain has} Only its last bucket has empty slots, and they are the last ones.
    private int length(long chain) {
        int slots = BUCKET_SLOTS;
        long last = chain;
        for (long next = overflow(last); next != 0; next = overflow(last)) {
            last = next;
            slots += BUCKET_SLOTS;
        }
        return slots - Long.bitCount(matches(last, 0));
    }

    /// Copies references from a few random buckets into `into`. The buckets are random, and entries of the same bucket have
    /// nothing else in common.
    ///
    /// This is much cheaper than as many calls of [#random], because one cache line refers to ten entries. Entries of some
    /// buckets are twice as likely as those of others, and an entry may appear twice.
    ///
    /// @return the index after the last reference that was written, at most `to`
    public int sample(int rootRef, RandomGenerator random, int[] into, int from, int to) {
        long root = allocator.address(rootRef);
        int buckets = bucketCount(root);
        int filled = from;
        // Not more than there are, or the same entries would be drawn repeatedly.
        int end = Math.min(to, from + Memory.getInt(root + SIZE_OFFSET));
        for (int tries = 0; tries < SAMPLED_BUCKETS_MAX && filled < end; tries++) {
            int count = collect(bucketAddress(root, random.nextInt(buckets)));
            int first = count == 0 ? 0 : random.nextInt(count);
            for (int i = 0; i < count && filled < end; i++) {
                into[filled++] = scratch[(first + i) % count];
            }
        }
        return filled;
    }

    /// {@return whether the table contains exactly this entry, and not just one with the same key}
    public boolean contains(int rootRef, int ref, long hash) {
        long root = allocator.address(rootRef);
        return bucketCount(root) > 0 && locate(bucketOf(root, hash), ref, hash);
    }

    /// Visits every entry; the visitor must not change the table.
    public void forEach(int rootRef, IntConsumer visitor) {
        long root = allocator.address(rootRef);
        for (int i = 0; i < bucketCount(root); i++) {
            forEachInChain(bucketAddress(root, i), visitor);
        }
    }

    /// {@return all entries of a table, in any order}
    public int[] toArray(int root) {
        int[] refs = new int[size(root)];
        int[] count = {0};
        forEach(root, ref -> refs[count[0]++] = ref);
        return refs;
    }

    /// Empties a large table in slices: removes up to about `entriesMax` entries and passes each to `visitor`, which may free it.
    ///
    /// @return whether the table is empty now
    public boolean drain(int rootRef, int entriesMax, IntConsumer visitor) {
        long root = allocator.address(rootRef);
        int left = entriesMax;
        while (bucketCount(root) > 0 && left > 0) {
            long bucket = bucketAddress(root, bucketCount(root) - 1);
            int count = forEachInChain(bucket, visitor);
            Memory.putInt(root + SIZE_OFFSET, Memory.getInt(root + SIZE_OFFSET) - count);
            freeOverflow(bucket);
            dropLastBucket(root);
            left -= Math.max(1, count);
        }
        return bucketCount(root) == 0;
    }

    private static int bucketCount(long root) {
        return Memory.getInt(root + BUCKET_COUNT_OFFSET);
    }

    /// {@return the smallest 2^n - 1 that covers all bucket numbers}
    private static int mask(int bucketCount) {
        return (int) ((1L << (32 - Integer.numberOfLeadingZeros(bucketCount - 1))) - 1);
    }

    /// {@return the address of the first bucket of the chain for this hash; the table must have buckets}
    private long bucketOf(long root, long hash) {
        int count = bucketCount(root);
        int mask = mask(count);
        int bucket = (int) hash & mask;
        // A bucket that does not exist yet loses its top bit. A branch would be mispredicted for
        // every other key.
        int missing = (count - 1 - bucket) >> 31;
        return bucketAddress(root, bucket & ~(missing & ~(mask >>> 1)));
    }

    private static long tagOf(long hash) {
        long tag = hash >>> 56;
        return tag == 0 ? 1 : tag;
    }

    /// {@return one bit for each slot of the bucket that has this tag} Slots 0 to 7 have bit 3 of
    /// the byte with their number, slots 8 to 11 bit 7 of bytes 0 to 3. So no branch depends on
    /// where in its bucket a key is, which the CPU cannot predict.
    private static long matches(long bucket, long tag) {
        long pattern = tag * ONES;
        return zeroBytes(Memory.getLong(bucket) ^ pattern) >>> 4
                | (zeroBytes(Memory.getInt(bucket + 8) ^ pattern) & 0xFFFF_FFFFL);
    }

    /// {@return the slot of the lowest bit of [#matches]}
    private static int lowestSlot(long matches) {
        int bit = Long.numberOfTrailingZeros(matches);
        return bit >>> 3 | (bit & 4) << 1;
    }

    /// {@return 0x80 in each byte that is zero in `word`, 0 in the others}
    private static long zeroBytes(long word) {
        return ~(((word & LOW_BITS) + LOW_BITS) | word | LOW_BITS);
    }

    private int refAt(long bucket, int slot) {
        return Memory.getInt(bucket + REFS_OFFSET + 4L * slot);
    }

    private static void put(long bucket, int slot, byte tag, int ref) {
        Memory.putByte(bucket + slot, tag);
        Memory.putInt(bucket + REFS_OFFSET + 4L * slot, ref);
    }

    private static int segmentOf(int bucket) {
        return bucket < SEGMENT_BUCKETS
                ? 32 - Integer.numberOfLeadingZeros(bucket)
                : SEGMENT_SHIFT + (bucket >>> SEGMENT_SHIFT);
    }

    private static int segmentStart(int bucket) {
        return bucket < SEGMENT_BUCKETS ? Integer.highestOneBit(bucket) : bucket & -SEGMENT_BUCKETS;
    }

    private static int segmentBuckets(int segment) {
        return segment == 0 ? 1 : 1 << Math.min(segment - 1, SEGMENT_SHIFT);
    }

    private long bucketAddress(long root, int bucket) {
        return allocator.address(Memory.getInt(segmentPointer(root, segmentOf(bucket))))
                + (long) (bucket - segmentStart(bucket)) * BUCKET_BYTES;
    }

    /// {@return the address at which the reference of a segment is stored: in the root, or in the directory of a large table}
    private long segmentPointer(long root, int segment) {
        return segment < ROOT_SEGMENTS
                ? root + ROOT_SEGMENTS_OFFSET + 4L * segment
                : allocator.address(Memory.getInt(root + DIRECTORY_OFFSET))
                        + 4L * (segment - ROOT_SEGMENTS);
    }

    private void place(long chain, long tag, int ref) {
        long bucket = chain;
        while (true) {
            int slot = used(bucket);
            if (slot < BUCKET_SLOTS) {
                put(bucket, slot, (byte) tag, ref);
                return;
            }
            int overflow = Memory.getInt(bucket + OVERFLOW_OFFSET);
            if (overflow == Allocator.NULL) {
                overflow = allocator.allocate(BUCKET_BYTES);
                Memory.fill(allocator.address(overflow), BUCKET_BYTES, (byte) 0);
                Memory.putInt(bucket + OVERFLOW_OFFSET, overflow);
            }
            bucket = allocator.address(overflow);
        }
    }

    private void grow(long root) {
        int fresh = bucketCount(root);
        if (fresh == segmentStart(fresh)) {
            addSegment(root, segmentOf(fresh));
        }
        long target = bucketAddress(root, fresh);
        Memory.fill(target, BUCKET_BYTES, (byte) 0);
        Memory.putInt(root + BUCKET_COUNT_OFFSET, fresh + 1);
        if (fresh == 0) {
            return;
        }
        int half = Integer.highestOneBit(fresh);
        long source = bucketAddress(root, fresh - half);
        int count = collect(source);
        loadEntries(count);
        freeOverflow(source);
        Memory.fill(source, BUCKET_BYTES, (byte) 0);
        for (int i = 0; i < count; i++) {
            int ref = scratch[i];
            long entry = allocator.address(ref);
            long hash = hash(Entry.key(entry), Entry.keyBytes(entry));
            place((hash & half) == 0 ? source : target, tagOf(hash), ref);
        }
    }

    private void addSegment(long root, int segment) {
        if (segment >= ROOT_SEGMENTS) {
            int capacity = Memory.getInt(root + DIRECTORY_CAPACITY_OFFSET);
            if (segment - ROOT_SEGMENTS == capacity) {
                growDirectory(root, capacity);
            }
        }
        Memory.putInt(
                segmentPointer(root, segment),
                allocator.allocate((long) segmentBuckets(segment) * BUCKET_BYTES));
    }

    private void growDirectory(long root, int capacity) {
        int grown = Math.max(16, capacity * 2);
        int directory = allocator.allocate(4L * grown);
        int old = Memory.getInt(root + DIRECTORY_OFFSET);
        if (old != Allocator.NULL) {
            Memory.copy(allocator.address(old), allocator.address(directory), 4L * capacity);
            allocator.free(old);
        }
        Memory.putInt(root + DIRECTORY_OFFSET, directory);
        Memory.putInt(root + DIRECTORY_CAPACITY_OFFSET, grown);
    }

    private void shrink(long root) {
        int last = bucketCount(root) - 1;
        long source = bucketAddress(root, last);
        long target = bucketAddress(root, last - Integer.highestOneBit(last));
        long bucket = source;
        while (true) {
            for (int slot = 0; slot < BUCKET_SLOTS; slot++) {
                int tag = Memory.getByte(bucket + slot);
                if (tag != 0) {
                    place(target, tag, refAt(bucket, slot));
                }
            }
            int overflow = Memory.getInt(bucket + OVERFLOW_OFFSET);
            if (overflow == Allocator.NULL) {
                break;
            }
            bucket = allocator.address(overflow);
        }
        freeOverflow(source);
        dropLastBucket(root);
    }

    private void dropLastBucket(long root) {
        int last = bucketCount(root) - 1;
        Memory.putInt(root + BUCKET_COUNT_OFFSET, last);
        if (last == segmentStart(last)) {
            allocator.free(Memory.getInt(segmentPointer(root, segmentOf(last))));
        }
    }

    private void freeOverflow(long chain) {
        int overflow = Memory.getInt(chain + OVERFLOW_OFFSET);
        while (overflow != Allocator.NULL) {
            int next = Memory.getInt(allocator.address(overflow) + OVERFLOW_OFFSET);
            allocator.free(overflow);
            overflow = next;
        }
    }

    /// Puts all references of a chain into the scratch array.
    ///
    /// @return how many
    private int collect(long chain) {
        int count = 0;
        long bucket = chain;
        while (true) {
            if (count + BUCKET_SLOTS > scratch.length) {
                scratch = Arrays.copyOf(scratch, scratch.length * 2);
            }
            for (int slot = 0; slot < BUCKET_SLOTS; slot++) {
                if (Memory.getByte(bucket + slot) != 0) {
                    scratch[count++] = refAt(bucket, slot);
                }
            }
            int overflow = Memory.getInt(bucket + OVERFLOW_OFFSET);
            if (overflow == Allocator.NULL) {
                return count;
            }
            bucket = allocator.address(overflow);
        }
    }

    /// {@return how many entries the chain has}
    private int forEachInChain(long chain, IntConsumer visitor) {
        int count = 0;
        for (long bucket = chain; bucket != 0; bucket = overflow(bucket)) {
            int used = used(bucket);
            loadHeaders(bucket, used);
            for (int slot = 0; slot < used; slot++) {
                visitor.accept(refAt(bucket, slot));
            }
            count += used;
        }
        return count;
    }

    /// Prefetches the entries of a bucket into the CPU cache, so that the CPU waits once for all of them.
    private void loadHeaders(long bucket, int used) {
        int sum = 0;
        // Always all slots, because the CPU would mispredict the end of a shorter loop.
        for (int slot = 0; slot < BUCKET_SLOTS && used > 0; slot++) {
            sum += Memory.prefetch(allocator.address(refAt(bucket, Math.min(slot, used - 1))));
        }
        loaded += sum;
    }

    /// {@return how many slots of a bucket are in use} They are the first ones.
    private static int used(long bucket) {
        return BUCKET_SLOTS - Long.bitCount(matches(bucket, 0));
    }

    private boolean locate(long chain, int ref, long hash) {
        for (long bucket = chain; bucket != 0; bucket = overflow(bucket)) {
            for (long matches = matches(bucket, tagOf(hash));
                    matches != 0;
                    matches &= matches - 1) {
                int slot = lowestSlot(matches);
                if (refAt(bucket, slot) == ref) {
                    locatedBucket = bucket;
                    locatedSlot = slot;
                    return true;
                }
            }
        }
        return false;
    }
}
