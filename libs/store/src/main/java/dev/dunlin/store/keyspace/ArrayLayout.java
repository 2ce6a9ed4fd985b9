// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;

/// How the value of an array is laid out in native memory.
///
/// ```
/// 0                12      16      24
/// | chain of nodes | index | count | next insertion |
/// ```
///
/// The nodes are in the order of their indexes, and the content of each begins with its first index. The index is an [IdTree] from that number to the
/// node. It leaves out the first node, so an array of one node needs no leaf.
///
/// Thread: stateless; arrays belong to the node's loop.
public final class ArrayLayout {
    public static final int BYTES = 32;
    public static final int INDEX = 12;
    public static final int COUNT = 16;
    public static final int NEXT_INSERTION = 24;

    private ArrayLayout() {}

    /// {@return the tree of nodes}
    public static int index(long array) {
        return Memory.getInt(array + INDEX);
    }

    /// {@return how many elements there are}
    public static long count(long array) {
        return Memory.getLong(array + COUNT);
    }

    /// {@return the index at which ARINSERT continues, unsigned}
    public static long nextInsertion(long array) {
        return Memory.getLong(array + NEXT_INSERTION);
    }

    /// {@return the index of a node's first element, unsigned}
    public static long firstIndex(long content) {
        return Memory.getLong(content);
    }
}
