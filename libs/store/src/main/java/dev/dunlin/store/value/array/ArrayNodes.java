// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.OrderedTree.Tie;

/// Adds elements to the nodes of an array and removes them, and keeps the chain and the tree of [ArrayLayout] in step.
///
/// No node is empty. A node that a snapshot has pinned is copied instead of changed.
///
/// Thread: owned by the node's loop.
final class ArrayNodes {
    private static final int NO_VALUE = -1;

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
        ArrayNode.splice(content, ArrayNode.HEADER_BYTES, content, 0, 0, index, bytes);
        Memory.copy(value, ArrayNode.value(content, 0), bytes);
        chains.bytes(node, contentBytes);
        return node;
    }

    /// Moves the elements from a position on into a new node.
    private void split(long array, int node, int position) {
        int right = chains.allocate(0, splicedBytes(node, 0, position, NO_VALUE));
        splice(node, right, 0, position, 0, NO_VALUE);
        link(array, node, right);
        remove(array, node, position, count(node) - position);
    }

    private void put(
            long array, int node, int position, int removed, long index, long value, int bytes) {
        int changed = change(array, node, position, removed, index, bytes);
        Memory.copy(value, ArrayNode.value(chains.content(changed), position), bytes);
    }

    /// Removes `elements` elements of a node, from a position on.
    void remove(long array, int node, int position, int elements) {
        if (elements < count(node)) {
            change(array, node, position, elements, 0, NO_VALUE);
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
            long array, int node, int position, int removed, long index, int valueBytes) {
        int bytes = splicedBytes(node, position, removed, valueBytes);
        long capacity = chains.capacity(node);
        boolean inPlace =
                !chains.isPinned(node)
                        && bytes <= capacity
                        && (bytes >= capacity / 2 || chains.capacityFor(bytes) == capacity);
        int changed = inPlace ? node : chains.allocate(0, bytes);
        long firstBefore = firstIndex(node);
        splice(node, changed, position, removed, index, valueBytes);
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
            int node, int target, int position, int removed, long index, int valueBytes) {
        int bytes = splicedBytes(node, position, removed, valueBytes);
        ArrayNode.splice(
                chains.content(node),
                chains.bytes(node),
                chains.content(target),
                position,
                removed,
                index,
                valueBytes);
        chains.bytes(target, bytes);
    }

    private int splicedBytes(int node, int position, int removed, int valueBytes) {
        long content = chains.content(node);
        int bytes = chains.bytes(node);
        int removedBytes =
                removed * ArrayNode.ROW_BYTES
                        + ArrayNode.start(content, bytes, position + removed)
                        - ArrayNode.start(content, bytes, position);
        return bytes
                - removedBytes
                + (valueBytes == NO_VALUE ? 0 : ArrayNode.ROW_BYTES + valueBytes);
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
