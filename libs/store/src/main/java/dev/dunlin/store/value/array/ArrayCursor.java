// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.array;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;

/// Goes through the elements of an array between two indexes, in either direction. It is valid until the array changes.
///
/// Thread: owned by the node's loop.
public final class ArrayCursor {
    private final NodeChain chains;
    private final ArrayNodes nodes;
    private int node;
    private long content;
    private int count;

    /// Whether the range may end in this node.
    private boolean mayEnd;

    private int position;
    private int step;
    private long end;

    ArrayCursor(NodeChain chains, ArrayNodes nodes) {
        this.chains = chains;
        this.nodes = nodes;
    }

    /// Moves before the first element of a range, which goes backwards if `to` is lower than `from`.
    ArrayCursor range(long array, long from, long to) {
        step = Long.compareUnsigned(from, to) <= 0 ? 1 : -1;
        end = to;
        int floor = nodes.floor(array, from);
        if (floor == Allocator.NULL) {
            enter(step > 0 ? NodeChain.first(array) : Allocator.NULL);
            position = -1;
            return this;
        }
        enter(floor);
        int found = ArrayNode.search(content, from);
        position = found >= 0 ? found - step : step > 0 ? ~found - 1 : ~found;
        return this;
    }

    /// Moves to the element with this index.
    ///
    /// @return whether there is one
    boolean find(long array, long index) {
        enter(nodes.floor(array, index));
        position = node == Allocator.NULL ? -1 : ArrayNode.search(content, index);
        return position >= 0;
    }

    private void enter(int next) {
        node = next;
        content = next == Allocator.NULL ? 0 : chains.content(next);
        count = next == Allocator.NULL ? 0 : ArrayNode.count(content);
        mayEnd = true;
    }

    /// Moves to the next element. Returns false after the last one.
    public boolean next() {
        position += step;
        return (!mayEnd && position >= 0 && position < count) || nextAtEdge();
    }

    private boolean nextAtEdge() {
        if (node != Allocator.NULL && (position < 0 || position >= count)) {
            enter(step > 0 ? chains.next(node) : chains.previous(node));
            position = step > 0 ? 0 : count - 1;
        }
        if (node == Allocator.NULL) {
            return false;
        }
        mayEnd = !isInRange(ArrayNode.index(content, step > 0 ? count - 1 : 0));
        return isInRange(index());
    }

    private boolean isInRange(long index) {
        return Long.compareUnsigned(index, end) * step <= 0;
    }

    /// {@return the index of the current element, unsigned}
    public long index() {
        return ArrayNode.index(content, position);
    }

    /// {@return the address of the current value}
    public long address() {
        return ArrayNode.value(content, position);
    }

    public int bytes() {
        return ArrayNode.valueBytes(content, chains.bytes(node), position);
    }

    int node() {
        return node;
    }

    int position() {
        return position;
    }
}
