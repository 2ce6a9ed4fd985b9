// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.RefList;
import dev.dunlin.store.offheap.ScoreTree;
import org.jspecify.annotations.Nullable;

/// A sorted set that has no key yet: the result of a union, a range or a search.
///
/// It is collected in a list outside the Java heap, and sorted at the end unless the elements came in order. Then it either becomes
/// the value of a key (without being copied, if it is large), or is read and discarded. A table and a tree are built only when
/// they are needed.
///
/// Thread: owned by the node's loop. Each result needs an object of its own, which must be ended with [#store] or [#discard].
public final class SortedSetBuilder {
    /// Sorting may take this part of the free memory. A result that needs more is put in order by its tree, which is slower.
    private static final int SORT_MEMORY_PART = 16;

    private static final long SORT_BYTES_MAX = 128 << 20;

    /// A larger result is freed in slices.
    private static final int FREED_AT_ONCE_MAX = 1024;

    /// Receives the elements in order.
    @FunctionalInterface
    public interface Visitor {
        void visit(long member, int bytes, double score);
    }

    private final Keyspace keyspace;
    private final HashIndex index;
    private final ScoreTree trees;
    private final Allocator allocator;
    private final ElementTables tables;
    private final ScoreSort sorter;
    private final RefList elements;
    private int table = Allocator.NULL;
    private int tree = Allocator.NULL;
    private boolean inOrder = true;
    private int longest;
    private long textBytes;

    /// The limits of a small set, as long as all elements so far would fit into one; null when they do not, or when it does not
    /// matter.
    private @Nullable SortedSetValue small;

    public SortedSetBuilder(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.index = keyspace.index();
        this.trees = keyspace.scores();
        this.allocator = keyspace.allocator();
        this.tables = new ElementTables(keyspace);
        this.sorter = new ScoreSort(allocator);
        this.elements = new RefList(allocator);
    }

    /// Treats scores as if each element was added to a set that begins small. There -0 becomes 0, and stays 0 when the set grows.
    ///
    /// @param limits decides what is small
    public void beginSmall(SortedSetValue limits) {
        small = limits;
    }

    /// Allows [#find]. Call this before the first element is added.
    ///
    /// @param expected how many elements the result may have; the buckets for those that do not come are given back
    public void beginSearchable(long expected) {
        table = tables.create(expected);
    }

    public int count() {
        return elements.size();
    }

    /// {@return the element with this member, or [Allocator#NULL]}
    public int find(long member, int bytes) {
        return index.find(table, member, bytes, index.hash(member, bytes));
    }

    /// Adds an element, whose member must not be there yet.
    public void add(long member, int bytes, double score) {
        boolean isSmall = small != null && small.packs(count() + 1, bytes);
        small = isSmall ? small : null;
        // -0 + 0 is 0.
        int element = tables.allocateScored(member, bytes, isSmall ? score + 0.0 : score);
        if (table != Allocator.NULL) {
            index.insert(table, element, index.hash(member, bytes));
        }
        if (inOrder && count() > 0) {
            int last = elements.get(count() - 1);
            inOrder =
                    score(last) < score
                            || (score(last) == score && sorter.compareMembers(last, element) < 0);
        }
        elements.add(element);
        longest = Math.max(longest, bytes);
        textBytes += bytes;
    }

    public double score(int element) {
        return Double.longBitsToDouble(Memory.getLong(Entry.value(allocator.address(element))));
    }

    /// Changes the score of an element; only before the set has been put in order.
    public void score(int element, double score) {
        Memory.putLong(Entry.value(allocator.address(element)), Double.doubleToRawLongBits(score));
        inOrder = false;
    }

    /// Shows all elements in order. It can be called once.
    public void forEach(Visitor visitor) {
        sortIfRoom();
        if (inOrder) {
            for (int i = 0; i < count(); i++) {
                show(elements.get(i), visitor);
            }
            return;
        }
        buildTree();
        for (long at = trees.first(tree); at != OrderedTree.NONE; at = trees.next(at)) {
            show(trees.payload(at), visitor);
        }
    }

    private void show(int element, Visitor visitor) {
        long entry = allocator.address(element);
        visitor.visit(Entry.key(entry), Entry.keyBytes(entry), score(element));
    }

    /// Makes the result the value of a key. The key must not be there yet, and there must be at least one element.
    ///
    /// @param value the flyweight that creates the value; its limits decide the layout
    public void store(
            SortedSetValue value, Database database, int slot, long key, int keyBytes, long hash) {
        value.create(database, slot, key, keyBytes, hash, Database.NO_EXPIRY);
        if (value.setPacked(this, longest, textBytes)) {
            discard();
            return;
        }
        buildTable();
        sortIfRoom();
        buildTree();
        elements.clear();
        value.setRoots(table, tree);
    }

    /// Frees everything; a large result is freed later, in slices.
    public void discard() {
        if (tree != Allocator.NULL) {
            keyspace.dropScores(tree);
            tree = Allocator.NULL;
        }
        if (count() <= FREED_AT_ONCE_MAX) {
            free(Integer.MAX_VALUE);
        } else {
            keyspace.dispose(this::free);
        }
    }

    /// {@return whether everything is freed}
    private boolean free(int elementsMax) {
        if (table != Allocator.NULL) {
            elements.clear();
            if (!index.drain(table, elementsMax, allocator::free)) {
                return false;
            }
            index.destroy(table);
            return true;
        }
        for (int i = 0; i < elementsMax && count() > 0; i++) {
            allocator.free(elements.get(count() - 1));
            elements.remove(count() - 1);
        }
        if (count() > 0) {
            return false;
        }
        elements.clear();
        return true;
    }

    private void sortIfRoom() {
        long freeBytes = keyspace.regionBytes() - keyspace.usedBytes();
        if (!inOrder
                && ScoreSort.workBytes(count())
                        <= Math.min(SORT_BYTES_MAX, freeBytes / SORT_MEMORY_PART)) {
            sorter.sort(elements);
            inOrder = true;
        }
    }

    private void buildTable() {
        if (table != Allocator.NULL) {
            index.trim(table);
            return;
        }
        table = tables.create(count());
        for (int i = 0; i < count(); i++) {
            long entry = allocator.address(elements.get(i));
            index.insert(
                    table, elements.get(i), index.hash(Entry.key(entry), Entry.keyBytes(entry)));
        }
    }

    private void buildTree() {
        tree = trees.create();
        for (int i = 0; i < count(); i++) {
            int element = elements.get(i);
            long entry = allocator.address(element);
            long key = ScoreTree.key(score(element));
            if (inOrder) {
                trees.append(tree, key, 0, element);
            } else {
                trees.seeking(Entry.key(entry), Entry.keyBytes(entry))
                        .insert(tree, key, 0, element);
            }
        }
    }
}
