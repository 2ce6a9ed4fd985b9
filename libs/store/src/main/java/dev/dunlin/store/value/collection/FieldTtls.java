// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.ExpiryHeap;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.Pack;

/// Field TTLs of hashes: where the expiry times are stored, and how the earliest one is found.
///
/// A small hash has a third element for each pair. Finding the earliest expiry time means reading
/// all of them, so that is done only when the earliest one has gone. A large hash stores the expiry time in the element,
/// which has the form of an [Entry]. Its [ExpiryHeap] returns the earliest one in constant time, so
/// that expired fields are found without going through the others.
///
/// Thread: owned by the node's loop.
final class FieldTtls {
    /// Elements that belong together in the pack of a small hash: field, value, expiry time.
    static final int GROUP = 3;

    private final HashIndex index;
    private final Allocator allocator;
    private final ExpiryHeap heaps;
    private final ElementTables tables;
    private final ListpackElement none = new ListpackElement().ofInteger(HashValue.NO_TIME);

    FieldTtls(Keyspace keyspace, ElementTables tables) {
        this.index = keyspace.index();
        this.allocator = keyspace.allocator();
        this.heaps = keyspace.fieldHeaps();
        this.tables = tables;
    }

    /// {@return the pack element for a field that does not expire}
    ListpackElement none() {
        return none;
    }

    /// {@return bytes of a small hash's value once its fields may expire}
    long smallBytes(long pack) {
        long pairs = Pack.count(pack) / 2;
        return TimedHash.SMALL_HEADER_BYTES + Pack.bytes(pack) + pairs * none.encodedBytes();
    }

    /// Adds expiry times to the fields of a small hash.
    ///
    /// @return the entry's reference, which may have changed
    int beginSmall(Database database, int slot, int ref, long keyHash) {
        long pack = Entry.value(allocator.address(ref));
        int bytes = Pack.bytes(pack);
        int timedBytes = (int) smallBytes(pack);
        int copy = allocator.allocate(bytes);
        Memory.copy(pack, allocator.address(copy), bytes);
        int timed = database.resizeValue(slot, ref, keyHash, timedBytes);
        long entry = allocator.address(timed);
        Pack.weave(
                allocator.address(copy),
                2,
                none,
                Entry.value(entry) + TimedHash.SMALL_HEADER_BYTES);
        allocator.free(copy);
        Entry.kind(entry, ValueKind.HASH_LISTPACK_TIMED);
        database.addTimed(timed, TimedHash.NEVER);
        return timed;
    }

    /// Adds a heap to a large hash.
    ///
    /// @return the entry's reference, which may have changed
    int beginLarge(Database database, int slot, int ref, long keyHash) {
        int timed = database.resizeValue(slot, ref, keyHash, TimedHash.LARGE_BYTES);
        long entry = allocator.address(timed);
        Entry.kind(entry, ValueKind.HASH_TABLE_TIMED);
        TimedHash.heap(entry, heaps.create());
        database.addTimed(timed, TimedHash.NEVER);
        return timed;
    }

    /// Replaces the value of a small hash whose fields may expire with a table and a heap.
    ///
    /// @return the entry's reference, which may have changed
    int becomeLarge(Database database, int slot, int ref, long keyHash, int root) {
        int large = database.resizeValue(slot, ref, keyHash, TimedHash.LARGE_BYTES);
        TimedHash.becomeLarge(allocator.address(large), root, heapOf(root));
        return large;
    }

    /// {@return a new heap of those elements of a table that expire}
    int heapOf(int root) {
        int heap = heaps.create();
        index.forEach(
                root,
                element -> {
                    if (Entry.expires(allocator.address(element))) {
                        heaps.add(heap, element);
                    }
                });
        return heap;
    }

    /// Replaces an element in the heap with another one for the same field. The caller frees the old one.
    void replace(int heap, int old, int element) {
        boolean expired = Entry.expires(allocator.address(old));
        boolean expires = Entry.expires(allocator.address(element));
        if (expired && expires) {
            int position = Entry.expiryPosition(allocator.address(old));
            heaps.replace(heap, position, element);
            heaps.changed(heap, position);
        } else if (expired) {
            heaps.remove(heap, Entry.expiryPosition(allocator.address(old)));
        } else if (expires) {
            heaps.add(heap, element);
        }
    }

    /// Removes an element that is about to be freed from the heap.
    void remove(int heap, int element) {
        long entry = allocator.address(element);
        if (Entry.expires(entry)) {
            heaps.remove(heap, Entry.expiryPosition(entry));
        }
    }

    /// Changes the time of an element that expires.
    void change(int heap, int element, long timeMs) {
        long entry = allocator.address(element);
        Entry.expireAtMs(entry, timeMs);
        heaps.changed(heap, Entry.expiryPosition(entry));
    }

    /// {@return the element that expires first, or [Allocator#NULL]}
    int first(int heap) {
        return heaps.first(heap);
    }

    /// {@return a copy of an element, with `timeMs` as its time or without one}
    int copy(int element, long timeMs) {
        long entry = allocator.address(element);
        int keyBytes = Entry.keyBytes(entry);
        int valueBytes = Entry.valueBytes(entry);
        boolean expires = timeMs != HashValue.NO_TIME;
        int copy = tables.allocate(keyBytes, valueBytes, expires);
        long target = allocator.address(copy);
        Memory.copy(Entry.key(entry), Entry.key(target), (long) keyBytes + valueBytes);
        if (expires) {
            Entry.expireAtMs(target, timeMs);
        }
        return copy;
    }

    /// {@return when the first field of a hash expires, or [TimedHash#NEVER]}
    ///
    /// @param earliestMs no field expires before this
    long dueMs(long entry, long earliestMs) {
        if (Entry.kind(entry) == ValueKind.HASH_TABLE_TIMED) {
            int first = heaps.first(TimedHash.heap(entry));
            return first == Allocator.NULL
                    ? TimedHash.NEVER
                    : Entry.expireAtMs(allocator.address(first));
        }
        long pack = Entry.value(entry) + TimedHash.SMALL_HEADER_BYTES;
        long due = TimedHash.NEVER;
        int at = Pack.first(pack);
        while (!Pack.isEnd(pack, at) && due != earliestMs) {
            int time = Pack.next(pack, Pack.next(pack, at));
            long timeMs = Pack.integer(pack, time);
            if (timeMs != HashValue.NO_TIME) {
                due = Math.min(due, timeMs);
            }
            at = Pack.next(pack, time);
        }
        return due;
    }
}
