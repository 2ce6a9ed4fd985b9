// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.ScoreTree;
import org.jspecify.annotations.Nullable;

/// A sorted set that has no key yet: the result of a union, a range or a search.
///
/// It is collected in a table outside the Java heap, and put in order at the end. Then it either becomes the value of a key
/// (without being copied, if it is large), or is read and discarded.
///
/// Thread: owned by the node's loop. Each result needs an object of its own, which must be ended with [#store] or [#discard].
public final class SortedSetBuilder {
    /// Receives the elements in order.
    @FunctionalInterface
    public interface Visitor {
        void visit(long member, int bytes, double score);
    }

    private final Keyspace keyspace;
    private final HashIndex index;
    private final ScoreTree trees;
    private final Allocator allocator;
    private final int table;
    private int tree = Allocator.NULL;
    private int longest;

    /// The limits of a small set, as long as all elements so far would fit into one; null when they do not, or when it does not
    /// matter.
    private @Nullable SortedSetValue small;

    public SortedSetBuilder(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.index = keyspace.index();
        this.trees = keyspace.scores();
        this.allocator = keyspace.allocator();
        this.table = index.create();
    }

    /// Treats scores as if each element was added to a set that begins small. There -0 becomes 0, and stays 0 when the set grows.
    ///
    /// @param limits decides what is small
    public void beginSmall(SortedSetValue limits) {
        small = limits;
    }

    public int count() {
        return index.size(table);
    }

    /// {@return the element with this member, or [Allocator#NULL]}
    public int find(long member, int bytes) {
        return index.find(table, member, bytes, index.hash(member, bytes));
    }

    /// Adds an element, whose member must not be there yet.
    public void add(long member, int bytes, double score) {
        boolean isSmall = small != null && small.packs(count() + 1, bytes);
        small = isSmall ? small : null;
        int element = allocator.allocate(Entry.bytes(bytes, Double.BYTES, false));
        long entry = allocator.address(element);
        Entry.initialize(entry, ValueKind.STRING, bytes, Double.BYTES, false, 0);
        Entry.mark(entry, keyspace.currentMark());
        Memory.copy(member, Entry.key(entry), bytes);
        // -0 + 0 is 0.
        score(element, isSmall ? score + 0.0 : score);
        index.insert(table, element, index.hash(Entry.key(entry), bytes));
        longest = Math.max(longest, bytes);
    }

    public double score(int element) {
        return Double.longBitsToDouble(Memory.getLong(Entry.value(allocator.address(element))));
    }

    /// Changes the score of an element; only before the set has been put in order.
    public void score(int element, double score) {
        Memory.putLong(Entry.value(allocator.address(element)), Double.doubleToRawLongBits(score));
    }

    /// Shows all elements in order.
    public void forEach(Visitor visitor) {
        order();
        for (long at = trees.first(tree); at != OrderedTree.NONE; at = trees.next(at)) {
            int element = trees.payload(at);
            long entry = allocator.address(element);
            visitor.visit(Entry.key(entry), Entry.keyBytes(entry), score(element));
        }
    }

    /// Makes the result the value of a key. The key must not be there yet, and there must be at least one element.
    ///
    /// @param value the flyweight that creates the value; its limits decide the layout
    public void store(
            SortedSetValue value, Database database, int slot, long key, int keyBytes, long hash) {
        value.create(database, slot, key, keyBytes, hash, Database.NO_EXPIRY);
        if (value.packs(count(), longest)) {
            forEach((member, bytes, score) -> value.put(member, bytes, score));
            discard();
        } else {
            order();
            value.setRoots(table, tree);
        }
    }

    /// Frees everything, in slices.
    public void discard() {
        keyspace.dispose(table, allocator::free);
        if (tree != Allocator.NULL) {
            keyspace.dropScores(tree);
            tree = Allocator.NULL;
        }
    }

    private void order() {
        if (tree != Allocator.NULL) {
            return;
        }
        tree = trees.create();
        index.forEach(
                table,
                element -> {
                    long entry = allocator.address(element);
                    trees.seeking(Entry.key(entry), Entry.keyBytes(entry))
                            .insert(tree, ScoreTree.key(score(element)), 0, element);
                });
    }
}
