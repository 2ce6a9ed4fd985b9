// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.FieldTtlTrailer.FieldTtl;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.ListpackEncoding;
import dev.dunlin.store.value.encoding.Pack;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds a small hash or set from a file or a payload in one pass. Adding its elements one by one would search and resize the pack for each.
///
/// Thread: owned by the node's loop.
public final class PackLoader {
    private static final int TIME_BYTES_MAX = 1 + Long.BYTES;

    /// What a slice contains for each member or field.
    public enum Shape {
        MEMBERS,
        PAIRS,
        /// The expiry times are skipped; see [PackLoader#expireInOrder].
        TIMED_PAIRS
    }

    private final Allocator allocator;
    private final HashIndex index;
    private final ListpackElement element = new ListpackElement();

    public PackLoader(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.index = keyspace.index();
    }

    /// Writes all elements as a pack. The caller has checked that they are within the limits of one.
    ///
    /// @param room returns the address for a pack of the size that it is given
    /// @return false if nothing was written, because a member or field may come twice, or because a set begins with an integer, and so
    ///     as an intset
    public boolean load(LoadedElements elements, Shape shape, IntToLongFunction room) {
        // The header of an element is at most one byte longer in a pack.
        long bytesMax = Pack.EMPTY_BYTES + elements.run().bytes() + (long) elements.run().count();
        if (bytesMax > Pack.BYTES_MAX || !elements.run().longStrings().isEmpty()) {
            return false;
        }
        int block = allocator.allocate(bytesMax);
        try {
            long pack = allocator.address(block);
            if (!write(elements, shape, pack)
                    || (shape == Shape.MEMBERS && Pack.isInteger(pack, Pack.first(pack)))) {
                return false;
            }
            Memory.copy(pack, room.applyAsLong(Pack.bytes(pack)), Pack.bytes(pack));
            return true;
        } finally {
            allocator.free(block);
            elements.rewind();
        }
    }

    /// {@return false if two members or fields have the same hash}
    private boolean write(LoadedElements elements, Shape shape, long pack) {
        int count = elements.run().count();
        long[] hashes =
                new long[4 * Integer.highestOneBit(shape == Shape.MEMBERS ? count : count / 2)];
        Pack.writeEmpty(pack);
        long to = pack + Pack.first(pack);
        int written = 0;
        for (; elements.hasNext(); written++) {
            long name = elements.next();
            if (!addNew(hashes, index.hash(name, elements.bytes()))) {
                return false;
            }
            to = element.ofMemory(name, elements.bytes()).encodeTo(to);
            if (shape != Shape.MEMBERS) {
                to = element.ofMemory(elements.next(), elements.bytes()).encodeTo(to);
                written++;
            }
            if (shape == Shape.TIMED_PAIRS) {
                elements.next();
            }
        }
        Pack.endAt(pack, to, written);
        return true;
    }

    /// @param table at most half full; 0 marks a free slot
    private static boolean addNew(long[] table, long hash) {
        long stored = hash | 1;
        int slot = (int) (hash >>> Integer.SIZE) & (table.length - 1);
        for (; table[slot] != 0; slot = (slot + 1) & (table.length - 1)) {
            if (table[slot] == stored) {
                return false;
            }
        }
        table[slot] = stored;
        return true;
    }

    /// Gives the fields of a small hash their first TTLs, as far as these come in the order of the fields.
    ///
    /// @param hash open for changes
    /// @return the first TTL that was taken from `times` but not set, or null if there are no more
    public @Nullable FieldTtl expireInOrder(HashValue hash, Supplier<@Nullable FieldTtl> times) {
        FieldTtl time = times.get();
        if (time == null || hash.kind() != ValueKind.HASH_LISTPACK) {
            return time;
        }
        long pack = Entry.value(allocator.address(hash.ref()));
        int pairs = hash.count();
        long bytesMax = Pack.bytes(pack) + (long) TIME_BYTES_MAX * pairs;
        if (TimedHash.SMALL_HEADER_BYTES + bytesMax > Pack.BYTES_MAX) {
            return time;
        }
        int block = allocator.allocate(bytesMax);
        long timed = allocator.address(block);
        Pack.writeEmpty(timed);
        long to = timed + Pack.first(timed);
        long dueMs = TimedHash.NEVER;
        for (int field = Pack.first(pack); !Pack.isEnd(pack, field); ) {
            long timeMs = HashValue.NO_TIME;
            if (time != null
                    && Pack.matches(
                            pack, field, element.ofMemory(time.field(), time.fieldBytes()))) {
                timeMs = time.timeMs();
                dueMs = Math.min(dueMs, timeMs);
                time = times.get();
            }
            int bytes = Pack.skip(pack, field, 2) - field;
            Memory.copy(pack + field, to, bytes);
            to = ListpackEncoding.writeInteger(to + bytes, timeMs);
            field += bytes;
        }
        Pack.endAt(timed, to, FieldTtls.GROUP * pairs);
        if (dueMs != TimedHash.NEVER) {
            becomeTimed(hash, timed, dueMs);
        }
        allocator.free(block);
        return time;
    }

    private void becomeTimed(HashValue hash, long pack, long dueMs) {
        int bytes = Pack.bytes(pack);
        hash.database.beforeChange(hash.ref);
        hash.ref =
                hash.database.resizeValue(
                        hash.slot, hash.ref, hash.keyHash, TimedHash.SMALL_HEADER_BYTES + bytes);
        long entry = allocator.address(hash.ref);
        Memory.copy(pack, Entry.value(entry) + TimedHash.SMALL_HEADER_BYTES, bytes);
        Entry.kind(entry, ValueKind.HASH_LISTPACK_TIMED);
        hash.database.addTimed(hash.ref, dueMs);
        // It must forget the places of the old layout.
        hash.open(hash.ref);
    }
}
