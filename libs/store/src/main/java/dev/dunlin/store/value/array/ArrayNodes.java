// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.OrderedTree.Tie;
import dev.dunlin.store.value.stream.Texts;

/// Adds elements to the nodes of an array and removes them, and keeps the chain and the tree of [ArrayLayout] in step.
///
/// No node is empty. A node that a snapshot has pinned is copied instead of changed.
///
/// Thread: owned by the node's loop.
final class ArrayNodes {
    private final NodeChain chains;
    private final IdTree trees;

    ArrayNodes(Keyspace keyspace) {
        this.chains = keyspace.chains();
        this.trees = keyspace.idTrees();
    }

    /// {@return the last node that begins at or before an index, or [Allocator#NULL]}
    int floor(long array, long index) {
        int last = NodeChain.last(array);
        if (last == Allocator.NULL || Long.compareUnsigned(firstIndex(last), index) <= 0) {
            return last;
        }
        long position = trees.seekBefore(ArrayLayout.index(array), index, 0, Tie.BEHIND);
        if (position != IdTree.NONE) {
            return trees.payload(position);
        }
        int first = NodeChain.first(array);
        return Long.compareUnsigned(firstIndex(first), index) <= 0 ? first : Allocator.NULL;
    }

    /// {@return whether the index had no element}
    boolean set(long array, long index, long value, int bytes) {
        int node = floor(array, index);
        int position = node == Allocator.NULL ? ~0 : ArrayNode.search(chains.content(node), index);
        if (position < 0) {
            insert(array, node, ~position, index, value, bytes);
            return true;
        }
        int oldBytes = ArrayNode.valueBytes(chains.content(node), chains.bytes(node), position);
        if (count(node) == 1
                || (long) valueBytes(node) - oldBytes + bytes <= ArrayNode.VALUE_BYTES_MAX) {
            put(array, node, position, 1, index, value, bytes);
        } else {
            remove(array, node, position, 1);
            set(array, index, value, bytes);
        }
        return false;
    }

    /// Adds values behind an element, as far as their indexes are free and its node has room. That moves its other values only once.
    ///
    /// @param index of the first new element; the one before it has an element
    /// @param first the number of its value in `values`
    /// @param end the number behind the last value
    /// @return how many were added
    int extend(long array, long index, Texts values, int first, int end) {
        int node = floor(array, index - 1);
        int position = ArrayNode.search(chains.content(node), index - 1) + 1;
        long most = Math.min(end - first, ArrayNode.ELEMENTS_MAX - count(node));
        most = Math.min(most, ArrayNode.SPAN_MAX + 1 - (index - firstIndex(node)));
        long free = indexFrom(node, position) - index;
        most = Long.compareUnsigned(free, most) < 0 ? free : most;
        int room = ArrayNode.VALUE_BYTES_MAX - valueBytes(node);
        int added = 0;
        int bytes = 0;
        while (added < most && values.bytes(first + added) <= room - bytes) {
            bytes += values.bytes(first + added++);
        }
        if (added > 0) {
            int start = ArrayNode.start(chains.content(node), chains.bytes(node), position);
            long content = chains.content(change(array, node, position, 0, added, index, bytes));
            for (int i = 0; i < added; start += values.bytes(first + i++)) {
                ArrayNode.put(
                        content,
                        position + i,
                        index + i,
                        start,
                        values.address(first + i),
                        values.bytes(first + i));
            }
        }
        return added;
    }

    /// {@return the index of the first element from a position on, which may be in the next node; or one above all indexes}
    private long indexFrom(int node, int position) {
        if (position < count(node)) {
            return ArrayNode.index(chains.content(node), position);
        }
        return chains.next(node) == Allocator.NULL
                ? ArrayValue.INDEX_MAX + 1
                : firstIndex(chains.next(node));
    }

    /// @param node the result of [#floor]
    private void insert(long array, int node, int position, long index, long value, int bytes) {
        if (node != Allocator.NULL && hasRoom(node, index, bytes)) {
            put(array, node, position, 0, index, value, bytes);
        } else if (node != Allocator.NULL && position < count(node)) {
            split(array, node, bytes > ArrayNode.VALUE_BYTES_MAX / 2 ? position : count(node) / 2);
            set(array, index, value, bytes);
        } else {
            // Trying the next node keeps nodes full when indexes arrive in descending order.
            int next = node == Allocator.NULL ? NodeChain.first(array) : chains.next(node);
            if (next != Allocator.NULL && hasRoom(next, index, bytes)) {
                put(array, next, 0, 0, index, value, bytes);
            } else {
                link(array, node, single(index, value, bytes));
            }
        }
    }

    private boolean hasRoom(int node, long index, int bytes) {
        long first = firstIndex(node);
        long span =
                Long.compareUnsigned(index, first) < 0
                        ? ArrayNode.lastIndex(chains.content(node)) - index
                        : index - first;
        return count(node) < ArrayNode.ELEMENTS_MAX
                && (long) valueBytes(node) + bytes <= ArrayNode.VALUE_BYTES_MAX
                && Long.compareUnsigned(span, ArrayNode.SPAN_MAX) <= 0;
    }

    private int single(long index, long value, int bytes) {
        int contentBytes = ArrayNode.HEADER_BYTES + ArrayNode.ROW_BYTES + bytes;
        int node = chains.allocate(0, contentBytes);
        long content = chains.content(node);
        ArrayNode.writeEmpty(content, index);
        ArrayNode.splice(content, ArrayNode.HEADER_BYTES, content, 0, 0, 1, index, bytes);
        ArrayNode.put(content, 0, index, 0, value, bytes);
        chains.bytes(node, contentBytes);
        return node;
    }

    /// Moves the elements from a position on into a new node.
    private void split(long array, int node, int position) {
        int right = chains.allocate(0, splicedBytes(node, 0, position, 0, 0));
        splice(node, right, 0, position, 0, 0, 0);
        link(array, node, right);
        remove(array, node, position, count(node) - position);
    }

    private void put(
            long array, int node, int position, int removed, long index, long value, int bytes) {
        int start = ArrayNode.start(chains.content(node), chains.bytes(node), position);
        int changed = change(array, node, position, removed, 1, index, bytes);
        ArrayNode.put(chains.content(changed), position, index, start, value, bytes);
    }

    /// Removes `elements` elements of a node, from a position on.
    void remove(long array, int node, int position, int elements) {
        if (elements < count(node)) {
            change(array, node, position, elements, 0, 0, 0);
            return;
        }
        int indexed = node == NodeChain.first(array) ? chains.next(node) : node;
        if (indexed != Allocator.NULL) {
            trees.remove(ArrayLayout.index(array), firstIndex(indexed), 0);
        }
        chains.remove(array, node);
    }

    /// {@return the node after [ArrayNode#splice]; it may be another one}
    private int change(
            long array,
            int node,
            int position,
            int removed,
            int added,
            long index,
            int valueBytes) {
        int bytes = splicedBytes(node, position, removed, added, valueBytes);
        long capacity = chains.capacity(node);
        boolean inPlace =
                !chains.isPinned(node)
                        && bytes <= capacity
                        && (bytes >= capacity / 2 || chains.capacityFor(bytes) == capacity);
        int changed = inPlace ? node : chains.allocate(0, bytes);
        long firstBefore = firstIndex(node);
        splice(node, changed, position, removed, added, index, valueBytes);
        if (!inPlace) {
            chains.replace(array, node, changed);
        }
        if (changed != NodeChain.first(array)) {
            int tree = ArrayLayout.index(array);
            if (firstIndex(changed) != firstBefore) {
                trees.remove(tree, firstBefore, 0);
                trees.insert(tree, firstIndex(changed), 0, changed);
            } else if (!inPlace) {
                trees.replace(tree, firstBefore, 0, changed);
            }
        }
        return changed;
    }

    private void splice(
            int node,
            int target,
            int position,
            int removed,
            int added,
            long index,
            int valueBytes) {
        int bytes = splicedBytes(node, position, removed, added, valueBytes);
        ArrayNode.splice(
                chains.content(node),
                chains.bytes(node),
                chains.content(target),
                position,
                removed,
                added,
                index,
                valueBytes);
        chains.bytes(target, bytes);
    }

    private int splicedBytes(int node, int position, int removed, int added, int valueBytes) {
        long content = chains.content(node);
        int bytes = chains.bytes(node);
        int removedBytes =
                removed * ArrayNode.ROW_BYTES
                        + ArrayNode.start(content, bytes, position + removed)
                        - ArrayNode.start(content, bytes, position);
        return bytes - removedBytes + added * ArrayNode.ROW_BYTES + valueBytes;
    }

    /// Appends a node that is in no chain.
    void append(long array, int node) {
        link(array, NodeChain.last(array), node);
    }

    /// Appends a copy of another array's node.
    void appendCopy(long array, int node) {
        int bytes = chains.bytes(node);
        int copy = chains.allocate(0, bytes);
        Memory.copy(chains.content(node), chains.content(copy), bytes);
        chains.bytes(copy, bytes);
        link(array, NodeChain.last(array), copy);
    }

    /// @param previous [Allocator#NULL] to make it the first node
    private void link(long array, int previous, int made) {
        int indexed = previous == Allocator.NULL ? NodeChain.first(array) : made;
        chains.insertAfter(array, previous, made);
        if (indexed != Allocator.NULL) {
            trees.insert(ArrayLayout.index(array), firstIndex(indexed), 0, indexed);
        }
    }

    private long firstIndex(int node) {
        return ArrayLayout.firstIndex(chains.content(node));
    }

    private int count(int node) {
        return ArrayNode.count(chains.content(node));
    }

    private int valueBytes(int node) {
        return ArrayNode.start(chains.content(node), chains.bytes(node), count(node));
    }
}
