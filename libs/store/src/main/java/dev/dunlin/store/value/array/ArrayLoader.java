// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.offheap.NodeChain;

/// Adds elements from a file or a payload to an array. Servers write them in ascending order, so each node is written once, when it is full.
///
/// Thread: owned by the node's loop.
public final class ArrayLoader {
    private static final int NODE_BYTES_MAX =
            ArrayNode.HEADER_BYTES
                    + ArrayNode.ELEMENTS_MAX * ArrayNode.ROW_BYTES
                    + ArrayNode.VALUE_BYTES_MAX;

    private final Allocator allocator;
    private final NodeChain chains;
    private final ArrayNodes nodes;

    // The elements that will replace the array's last node, or follow it.
    private final long[] indexes = new long[ArrayNode.ELEMENTS_MAX];
    private final long[] values = new long[ArrayNode.ELEMENTS_MAX];
    private final int[] lengths = new int[ArrayNode.ELEMENTS_MAX];
    private int count;
    private int valueBytes;

    /// The last node, if its elements are the first of those; otherwise [Allocator#NULL].
    private int continued;

    public ArrayLoader(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.chains = keyspace.chains();
        this.nodes = new ArrayNodes(keyspace);
    }

    /// @param array open for changes, after a change that a running snapshot has been told of
    /// @param elements each index, followed by its value
    /// @return whether all indexes are new
    public boolean addAll(ArrayValue array, LoadedElements elements) {
        boolean unique = true;
        long length = array.length();
        count = 0;
        while (elements.hasNext()) {
            long index = elements.nextNumber();
            long value = elements.next();
            int bytes = elements.bytes();
            if (Long.compareUnsigned(index, length) < 0 || bytes > ArrayNode.VALUE_BYTES_MAX) {
                flush(array);
                unique &= array.set(index, value, bytes);
                length = array.length();
                continue;
            }
            if (count == 0) {
                continueLastNode(array);
            }
            if (!hasRoom(index, bytes)) {
                flush(array);
            }
            take(index, value, bytes);
            length = index + 1;
        }
        flush(array);
        return unique;
    }

    /// Nodes become as full as if there were no slices.
    private void continueLastNode(ArrayValue array) {
        valueBytes = 0;
        continued = NodeChain.last(header(array));
        if (continued != Allocator.NULL && chains.bytes(continued) > NODE_BYTES_MAX) {
            // It has one long value, which is not worth copying.
            continued = Allocator.NULL;
        }
        if (continued != Allocator.NULL) {
            long content = chains.content(continued);
            int bytes = chains.bytes(continued);
            for (int i = 0; i < ArrayNode.count(content); i++) {
                take(
                        ArrayNode.index(content, i),
                        ArrayNode.value(content, i),
                        ArrayNode.valueBytes(content, bytes, i));
            }
        }
    }

    private boolean hasRoom(long index, int bytes) {
        return count == 0
                || (count < ArrayNode.ELEMENTS_MAX
                        && valueBytes + bytes <= ArrayNode.VALUE_BYTES_MAX
                        && Long.compareUnsigned(index - indexes[0], ArrayNode.SPAN_MAX) <= 0);
    }

    private void take(long index, long value, int bytes) {
        indexes[count] = index;
        values[count] = value;
        lengths[count++] = bytes;
        valueBytes += bytes;
    }

    private void flush(ArrayValue array) {
        if (count == 0) {
            return;
        }
        int bytes = ArrayNode.HEADER_BYTES + count * ArrayNode.ROW_BYTES + valueBytes;
        int node = chains.allocate(0, bytes);
        ArrayNode.write(chains.content(node), indexes, values, lengths, count);
        chains.bytes(node, bytes);
        long header = header(array);
        long total = array.count() + count;
        if (continued != Allocator.NULL) {
            int old = ArrayNode.count(chains.content(continued));
            nodes.remove(header, continued, 0, old);
            total -= old;
        }
        nodes.append(header, node);
        Memory.putLong(header + ArrayLayout.COUNT, total);
        count = 0;
        valueBytes = 0;
        continued = Allocator.NULL;
    }

    private long header(ArrayValue array) {
        return Entry.value(allocator.address(array.ref()));
    }
}
