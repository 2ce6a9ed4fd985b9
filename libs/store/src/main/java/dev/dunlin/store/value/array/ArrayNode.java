// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.array;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.ArrayLayout;

/// The content of one node of an array: up to 128 elements in the order of their indexes.
///
/// ```
/// 0             8       10
/// | first index | count | index - first index | start | ... | values ...
/// | u64         | u16   | u16                 | u16   |
/// ```
///
/// A start counts from the first value. A value ends where the next one starts, and the last one with the content. An element takes four
/// bytes besides its value.
///
/// Thread: stateless; arrays belong to the node's loop.
public final class ArrayNode {
    public static final int ELEMENTS_MAX = 128;

    /// How many bytes the values of a node have together, unless it has only one.
    static final int VALUE_BYTES_MAX = 2048;

    /// How far apart the indexes of a node can be.
    static final int SPAN_MAX = 0xFFFF;

    static final int HEADER_BYTES = 10;
    static final int ROW_BYTES = 4;

    private static final int COUNT = 8;
    private static final int START = 2;

    private ArrayNode() {}

    public static int count(long content) {
        return unsigned(content + COUNT);
    }

    /// {@return the index of the element at a position, unsigned}
    public static long index(long content, int position) {
        return ArrayLayout.firstIndex(content) + unsigned(row(content, position));
    }

    static long lastIndex(long content) {
        return index(content, count(content) - 1);
    }

    /// {@return the address of the value at a position}
    public static long value(long content, int position) {
        return row(content, count(content)) + unsigned(row(content, position) + START);
    }

    /// {@return the length of the value at a position}
    ///
    /// @param bytes of the content
    public static int valueBytes(long content, int bytes, int position) {
        return start(content, bytes, position + 1) - unsigned(row(content, position) + START);
    }

    /// {@return how many bytes the values before a position have} The position may be the count.
    static int start(long content, int bytes, int position) {
        int count = count(content);
        return position < count
                ? unsigned(row(content, position) + START)
                : bytes - HEADER_BYTES - count * ROW_BYTES;
    }

    /// {@return the position of the element with this index, or the complement of the position that it would get}
    ///
    /// @param index not below the first one
    static int search(long content, long index) {
        int count = count(content);
        long offset = index - ArrayLayout.firstIndex(content);
        if (Long.compareUnsigned(offset, unsigned(row(content, count - 1))) > 0) {
            return ~count;
        }
        if (offset < count && unsigned(row(content, (int) offset)) == offset) {
            // There is no gap before it.
            return (int) offset;
        }
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (unsigned(row(content, middle)) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return unsigned(row(content, low)) == offset ? low : ~low;
    }

    /// Writes a whole node from the first `count` of these indexes, addresses and lengths.
    static void write(long content, long[] indexes, long[] values, int[] lengths, int count) {
        Memory.putLong(content, indexes[0]);
        Memory.putShort(content + COUNT, (short) count);
        int start = 0;
        for (int i = 0; i < count; i++) {
            putRow(content, i, (int) (indexes[i] - indexes[0]), start);
            Memory.copy(values[i], row(content, count) + start, lengths[i]);
            start += lengths[i];
        }
    }

    static void writeEmpty(long content, long firstIndex) {
        Memory.putLong(content, firstIndex);
        Memory.putShort(content + COUNT, (short) 0);
    }

    /// Removes `removed` elements at a position, and makes room for `added` ones there. The caller then [#put]s them.
    ///
    /// @param to receives the changed content; it is `from`, or does not overlap it
    /// @param index of the first new element
    /// @param valueBytes of all new elements
    static void splice(
            long from,
            int bytes,
            long to,
            int position,
            int removed,
            int added,
            long index,
            int valueBytes) {
        int count = count(from);
        int newCount = count - removed + added;
        int start = start(from, bytes, position);
        int end = start(from, bytes, position + removed);
        int growth = valueBytes - (end - start);
        long oldFirst = ArrayLayout.firstIndex(from);
        long first = position > 0 ? oldFirst : added > 0 ? index : index(from, removed);

        // The rows after the position and the values before it are one piece. The values after it
        // are another.
        long middle = row(from, position + removed);
        long middleBytes = row(from, count) + start - middle;
        long rest = row(from, count) + end;
        long restTarget = row(to, newCount) + end + growth;
        if (newCount > count) {
            move(rest, restTarget, from + bytes - rest);
            move(middle, row(to, position + added), middleBytes);
        } else {
            move(middle, row(to, position + added), middleBytes);
            move(rest, restTarget, from + bytes - rest);
        }
        move(from, to, row(from, position) - from);

        Memory.putLong(to, first);
        Memory.putShort(to + COUNT, (short) newCount);
        if (growth != 0 || first != oldFirst) {
            // Both halves of a row stay in their range, so one addition changes them.
            int change = (growth << 16) + (int) (oldFirst - first);
            long rows = row(to, position + added);
            for (int i = 0; i < Math.min(newCount - position - added, ELEMENTS_MAX); i++) {
                Memory.putInt(rows + 4L * i, Memory.getInt(rows + 4L * i) + change);
            }
        }
    }

    /// Writes a value for which [#splice] has made room, behind the one before it.
    ///
    /// @param start see [#start]
    static void put(long content, int position, long index, int start, long value, int bytes) {
        putRow(content, position, (int) (index - ArrayLayout.firstIndex(content)), start);
        Memory.copy(value, row(content, count(content)) + start, bytes);
    }

    private static void move(long from, long to, long bytes) {
        if (from != to) {
            Memory.copy(from, to, bytes);
        }
    }

    private static void putRow(long content, int position, int offset, int start) {
        Memory.putInt(row(content, position), start << 16 | offset);
    }

    private static long row(long content, int position) {
        return content + HEADER_BYTES + (long) position * ROW_BYTES;
    }

    private static int unsigned(long address) {
        return Memory.getShort(address) & 0xFFFF;
    }
}
