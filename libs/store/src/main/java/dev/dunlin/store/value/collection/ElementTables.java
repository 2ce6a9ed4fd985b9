// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/// The tables inside large values: what hashes and sets have in common.
///
/// ```
/// entry of the keyspace | ... | key | u32 root -> table of elements
/// element               | header | field or member | value, empty in a set
/// ```
///
/// An element has the form of an [Entry], with a snapshot mark of its own. A new element is marked, as new entries are, because a
/// running snapshot does not have to write it.
///
/// Thread: owned by the node's loop.
public final class ElementTables {
    /// Bytes of a value that is a table.
    static final int ROOT_BYTES = Integer.BYTES;

    /// Drawing one random element takes as long as walking past this many.
    static final int DRAW_COST = 100;

    /// A table gets buckets in advance for at most so many elements. A count in a file may be wrong, and clearing buckets takes time.
    private static final int EXPECTED_MAX = 1 << 18;

    private final Keyspace keyspace;
    private final HashIndex index;
    private final Allocator allocator;

    public ElementTables(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.index = keyspace.index();
        this.allocator = keyspace.allocator();
    }

    /// {@return a new table with the buckets that it would have after growing to so many elements, so that none has to be split}
    int create(long elements) {
        int root = index.create();
        expect(root, elements);
        return root;
    }

    /// Same as [#create], for an empty table that exists.
    void expect(int root, long elements) {
        if (elements > 0) {
            index.expect(root, Math.min(elements, EXPECTED_MAX) - 1);
        }
    }

    /// {@return the table that is the value of an entry}
    int root(int ref) {
        return Memory.getInt(Entry.value(allocator.address(ref)));
    }

    /// Replaces the packed value of an entry with a table.
    ///
    /// @return the entry's reference, which may have changed
    int become(Database database, int slot, int ref, long hashOfKey, int kind, int root) {
        int resized = database.resizeValue(slot, ref, hashOfKey, ROOT_BYTES);
        set(resized, kind, root);
        return resized;
    }

    /// Writes a table into an entry that has room for a root.
    void set(int ref, int kind, int root) {
        long entry = allocator.address(ref);
        Entry.kind(entry, kind);
        Memory.putInt(Entry.value(entry), root);
    }

    /// {@return a new element that is in no table yet, for the caller to fill in}
    public int allocate(int keyBytes, int valueBytes) {
        return allocate(keyBytes, valueBytes, false);
    }

    /// {@return a new element that is in no table yet, for the caller to fill in, including its time if it `expires`}
    int allocate(int keyBytes, int valueBytes, boolean expires) {
        int element = allocator.allocate(Entry.bytes(keyBytes, valueBytes, expires));
        long entry = allocator.address(element);
        Entry.initialize(entry, ValueKind.STRING, keyBytes, valueBytes, expires, 0);
        Entry.mark(entry, keyspace.currentMark());
        return element;
    }

    /// Adds an element, whose field or member must not be there yet.
    ///
    /// @param timeMs when it expires, or [HashValue#NO_TIME]
    void add(int root, long key, int keyBytes, long value, int valueBytes, long timeMs) {
        boolean expires = timeMs != HashValue.NO_TIME;
        int element = allocate(keyBytes, valueBytes, expires);
        long entry = allocator.address(element);
        if (expires) {
            Entry.expireAtMs(entry, timeMs);
        }
        Memory.copy(key, Entry.key(entry), keyBytes);
        Memory.copy(value, Entry.value(entry), valueBytes);
        index.insert(root, element, index.hash(key, keyBytes));
    }

    /// {@return a new element of a sorted set that is in no table yet}
    int allocateScored(long member, int bytes, double score) {
        int element = allocate(bytes, Double.BYTES);
        long key = Entry.key(allocator.address(element));
        Memory.copy(member, key, bytes);
        Memory.putLong(key + bytes, Double.doubleToRawLongBits(score));
        return element;
    }

    /// Adds an element without a value, whose member must not be there yet.
    void add(int root, SetMember member) {
        int element = allocate(member.bytes(), 0);
        Memory.copy(member.address(), Entry.key(allocator.address(element)), member.bytes());
        index.insert(root, element, member.hash());
    }

    /// {@return the root of a copy of a table, elements included}
    int copy(int root) {
        int copy = create(index.size(root));
        index.forEach(
                root,
                element -> {
                    long entry = allocator.address(element);
                    long bytes = Entry.bytes(entry);
                    int copied = allocator.allocate(bytes);
                    long target = allocator.address(copied);
                    Memory.copy(entry, target, bytes);
                    Entry.mark(target, keyspace.currentMark());
                    index.insert(
                            copy, copied, index.hash(Entry.key(target), Entry.keyBytes(target)));
                });
        return copy;
    }

    /// Visits `wanted` different random elements; the visitor must not change the table.
    ///
    /// @param wanted not more than there are
    public void forEachRandom(int root, int wanted, RandomGenerator random, IntConsumer to) {
        if (!draw(root, wanted, random, _ -> true, to)) {
            var sample = new RandomSample(index.size(root), wanted, random);
            index.forEach(
                    root,
                    element -> {
                        if (sample.takesNext()) {
                            to.accept(element);
                        }
                    });
        }
    }

    /// Visits `wanted` different random elements that pass a test, unless drawing them takes longer than a walk through the table.
    ///
    /// @return false if it does; none has been visited then
    boolean draw(int root, int wanted, RandomGenerator random, IntPredicate test, IntConsumer to) {
        int draws = index.size(root) / DRAW_COST;
        if (wanted >= draws || !RandomSample.mayDraw(wanted)) {
            return false;
        }
        Set<Integer> drawn = LinkedHashSet.newLinkedHashSet(wanted);
        for (int left = 2 * draws; drawn.size() < wanted; left--) {
            if (left == 0) {
                return false;
            }
            int element = index.random(root, random);
            if (test.test(element)) {
                drawn.add(element);
            }
        }
        drawn.forEach(to::accept);
        return true;
    }
}
