// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.collection.OpenValue;
import dev.dunlin.store.value.stream.Texts;
import org.jspecify.annotations.Nullable;

/// An array in the keyspace. [ArrayLayout] describes its parts, [ArrayNode] its elements. All indexes and lengths are unsigned.
///
/// A flyweight: `open` one array, use it, open the next; no Java objects are allocated.
///
/// Thread: owned by the node's loop.
public final class ArrayValue extends OpenValue<ArrayValue> {
    /// The highest index of an element.
    public static final long INDEX_MAX = -2;

    private final Keyspace keyspace;
    private final NodeChain chains;
    private final ArrayNodes nodes;
    private final ArrayCursor cursor;

    public ArrayValue(Keyspace keyspace) {
        super(keyspace);
        this.keyspace = keyspace;
        this.chains = keyspace.chains();
        this.nodes = new ArrayNodes(keyspace);
        this.cursor = new ArrayCursor(chains, nodes);
    }

    @Override
    protected ArrayValue self() {
        return this;
    }

    @Override
    protected int emptyKind() {
        return ValueKind.ARRAY;
    }

    @Override
    protected int emptyBytes(int kind) {
        return ArrayLayout.BYTES;
    }

    @Override
    protected void writeEmpty(int kind) {
        keyspace.createArray(value());
    }

    /// {@return how many elements there are}
    public long count() {
        return ArrayLayout.count(value());
    }

    /// {@return the highest index that has an element, plus one}
    public long length() {
        int last = NodeChain.last(value());
        return last == Allocator.NULL ? 0 : ArrayNode.lastIndex(chains.content(last)) + 1;
    }

    /// {@return the index at which ARINSERT continues; it is 0 before the first insertion, and above [#INDEX_MAX] when no index is left}
    public long nextInsertion() {
        return ArrayLayout.nextInsertion(value());
    }

    public void nextInsertion(long index) {
        database.beforeChange(ref);
        Memory.putLong(value() + ArrayLayout.NEXT_INSERTION, index);
    }

    /// {@return the cursor at the element with this index, or null if there is none} There is one cursor for all callers.
    public @Nullable ArrayCursor find(long index) {
        return cursor.find(value(), index) ? cursor : null;
    }

    /// {@return the cursor before the elements from one index to another, both included} It goes backwards if `to` is the lower one.
    public ArrayCursor range(long from, long to) {
        return cursor.range(value(), from, to);
    }

    /// {@return how many elements there are between two indexes, in any order; it may stop counting at `enough`}
    public long countBetween(long from, long to, long enough) {
        boolean ascending = Long.compareUnsigned(from, to) <= 0;
        long high = ascending ? to : from;
        if (!range(ascending ? from : to, high).next()) {
            return 0;
        }
        long found = -cursor.position();
        for (int node = cursor.node();
                node != Allocator.NULL && found < enough;
                node = chains.next(node)) {
            int inRange = countUpTo(node, high);
            found += inRange;
            if (inRange < ArrayNode.count(chains.content(node))) {
                break;
            }
        }
        return found;
    }

    /// {@return how many elements of a node have this index or a lower one}
    private int countUpTo(int node, long index) {
        long content = chains.content(node);
        if (Long.compareUnsigned(index, ArrayLayout.firstIndex(content)) < 0) {
            return 0;
        }
        int found = ArrayNode.search(content, index);
        return found >= 0 ? found + 1 : ~found;
    }

    /// Stores a value that is in native memory, but not in this array.
    ///
    /// @return whether the index had no element
    public boolean set(long index, long address, int bytes) {
        database.beforeChange(ref);
        observer().arraySet(index, address, bytes);
        return set(value(), index, address, bytes);
    }

    /// Stores the values with the numbers from `first` to before `end` at indexes that follow each other.
    ///
    /// @return how many of the indexes had no element
    public long setAll(long index, Texts values, int first, int end) {
        long before = count();
        for (int i = first; i < end; ) {
            boolean fresh = set(index + i - first, values.address(i), values.bytes(i));
            i++;
            if (fresh && i < end) {
                int added = nodes.extend(value(), index + i - first, values, i, end);
                addToCount(value(), added);
                for (int stop = i + added; i < stop; i++) {
                    observer().arraySet(index + i - first, values.address(i), values.bytes(i));
                }
            }
        }
        return count() - before;
    }

    private boolean set(long array, long index, long address, int bytes) {
        boolean fresh = nodes.set(array, index, address, bytes);
        if (fresh) {
            addToCount(array, 1);
        }
        return fresh;
    }

    /// Removes the elements from one index to a higher one, both included. The caller deletes the key if none is left.
    ///
    /// @return how many there were
    public long remove(long low, long high) {
        long removed = 0;
        boolean more = true;
        while (more && range(low, high).next()) {
            database.beforeChange(ref);
            int elements = countUpTo(cursor.node(), high) - cursor.position();
            more =
                    Long.compareUnsigned(ArrayNode.lastIndex(chains.content(cursor.node())), high)
                            < 0;
            nodes.remove(value(), cursor.node(), cursor.position(), elements);
            removed += elements;
        }
        addToCount(value(), -removed);
        if (removed > 0) {
            observer().arrayRemoved(low, high);
        }
        return removed;
    }

    /// {@return the index of the element that was inserted last, or the highest one if none was inserted}
    public long newestIndex() {
        return (nextInsertion() == 0 ? length() : nextInsertion()) - 1;
    }

    /// {@return the index before this one in a ring of [#length] elements}
    public long indexBefore(long index) {
        return (index == 0 ? length() : index) - 1;
    }

    /// Makes the array a ring of another size. The newest elements without a gap between them stay, oldest first, from index 0 on.
    public void resizeRing(long size) {
        observer().replaced();
        database.beforeChange(ref);
        long length = length();
        long most = Math.min(size, count());
        long oldest = Long.remainderUnsigned(newestIndex(), length);
        long kept = 0;
        for (long index = oldest;
                kept < most && cursor.find(value(), index);
                index = indexBefore(index)) {
            oldest = index;
            kept++;
        }
        int block = allocator.allocate(ArrayLayout.BYTES);
        long ring = allocator.address(block);
        keyspace.createArray(ring);
        long index = oldest;
        for (long i = 0; i < kept; i++) {
            cursor.find(value(), index);
            set(ring, i, cursor.address(), cursor.bytes());
            index = index + 1 == length ? 0 : index + 1;
        }
        keyspace.dropArray(value());
        Memory.copy(ring, value(), ArrayLayout.BYTES);
        allocator.free(block);
        nextInsertion(kept);
    }

    /// Copies this array into the value of another entry, which has room for it.
    public void copyTo(long target) {
        keyspace.createArray(target);
        Memory.putLong(target + ArrayLayout.COUNT, count());
        Memory.putLong(target + ArrayLayout.NEXT_INSERTION, nextInsertion());
        for (int node = NodeChain.first(value());
                node != Allocator.NULL;
                node = chains.next(node)) {
            nodes.appendCopy(target, node);
        }
    }

    public int nodeCount() {
        return NodeChain.nodes(value());
    }

    /// The nodes that have no gap between their elements.
    public record DenseNodes(int nodes, long elements) {}

    public DenseNodes denseNodes() {
        int dense = 0;
        long elements = 0;
        for (int node = NodeChain.first(value());
                node != Allocator.NULL;
                node = chains.next(node)) {
            long content = chains.content(node);
            if (ArrayNode.lastIndex(content) - ArrayLayout.firstIndex(content)
                    < ArrayNode.count(content)) {
                dense++;
                elements += ArrayNode.count(content);
            }
        }
        return new DenseNodes(dense, elements);
    }

    private static void addToCount(long array, long change) {
        Memory.putLong(array + ArrayLayout.COUNT, ArrayLayout.count(array) + change);
    }
}
