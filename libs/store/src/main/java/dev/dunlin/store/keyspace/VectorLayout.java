// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;

/// Where things are in the value of a vector set, and in the elements of its table.
///
/// ```
/// value     | u32 root of the table | u32 element where searches begin | u32 dimension | u32 dimension of the input or 0 |
///           | u16 links | u8 quantization | u8 flags | u32 elements with attributes | i64 last id | i64 number of the set |
///           | u32 changes |
/// element   | header | name | i64 id | f32 length | f32 range | u32 attribute bytes | u8 top layer |
///           | vector | layer 0 | layer 1 ... | attribute |
/// layer     | u16 count | u16 room | f32 farthest | u32 element, count times | unused up to the room |
/// ```
///
/// An element has the form of an [Entry]; its name is the key. A link is the reference of another element, and that one has a link
/// back. So an element that moves can tell all others.
///
/// Thread: stateless; the memory belongs to the node's loop.
public final class VectorLayout {
    public static final int VALUE_BYTES = 44;
    public static final int ROOT = 0;
    public static final int START = 4;
    public static final int DIMENSION = 8;
    public static final int INPUT_DIMENSION = 12;
    public static final int LINKS = 16;
    public static final int QUANTIZATION = 18;
    private static final int FLAGS = 19;
    public static final int ATTRIBUTES = 20;
    public static final int LAST_ID = 24;
    public static final int NUMBER = 32;
    private static final int CHANGES = 40;

    public static final int ID = 0;
    public static final int LENGTH = 8;
    public static final int RANGE = 12;
    public static final int ATTRIBUTE_BYTES = 16;
    public static final int TOP = 20;
    public static final int VECTOR = 21;

    public static final int LAYER_HEADER_BYTES = 8;
    private static final int LOADING = 1;
    private static final int LONG_VECTOR = 2;
    private static final int ROOM = 2;
    private static final int FARTHEST = 4;

    private VectorLayout() {}

    /// {@return how many bytes each vector of a set takes}
    public static int vectorBytes(long value) {
        return VectorSetFormat.vectorBytes(
                Memory.getByte(value + QUANTIZATION), Memory.getInt(value + DIMENSION));
    }

    /// {@return whether elements of the set are still coming from a file; until then they must not move}
    public static boolean isLoading(long value) {
        return (Memory.getByte(value + FLAGS) & LOADING) != 0;
    }

    public static void loading(long value, boolean loading) {
        int others = Memory.getByte(value + FLAGS) & ~LOADING;
        Memory.putByte(value + FLAGS, (byte) (others | (loading ? LOADING : 0)));
    }

    /// {@return whether the set has had a vector of floats that is longer than 1, or has a NaN} Its distances cannot be estimated.
    public static boolean hasLongVector(long value) {
        return (Memory.getByte(value + FLAGS) & LONG_VECTOR) != 0;
    }

    public static void markLongVector(long value) {
        Memory.putByte(value + FLAGS, (byte) (Memory.getByte(value + FLAGS) | LONG_VECTOR));
    }

    /// {@return a number that differs after every change, and after an element has moved}
    public static int changes(long value) {
        return Memory.getInt(value + CHANGES);
    }

    public static void changed(long value) {
        Memory.putInt(value + CHANGES, changes(value) + 1);
    }

    /// {@return the range of a vector, see [#RANGE]}
    public static float range(long content) {
        return Float.intBitsToFloat(Memory.getInt(content + RANGE));
    }

    /// {@return the address of a layer of an element, whose content begins at `content`}
    public static long layer(long content, int vectorBytes, int layer) {
        long at = content + VECTOR + vectorBytes;
        for (int i = 0; i < layer; i++) {
            at += LAYER_HEADER_BYTES + 4L * room(at);
        }
        return at;
    }

    /// {@return how many links a layer has}
    public static int count(long layer) {
        return Memory.getShort(layer);
    }

    public static void count(long layer, int count) {
        Memory.putShort(layer, (short) count);
    }

    /// {@return how many links a layer has room for}
    public static int room(long layer) {
        return Memory.getShort(layer + ROOM);
    }

    public static void room(long layer, int room) {
        Memory.putShort(layer + ROOM, (short) room);
    }

    /// {@return the distance of the farthest link, or NaN when it is not known}
    public static float farthest(long layer) {
        return Float.intBitsToFloat(Memory.getInt(layer + FARTHEST));
    }

    public static void farthest(long layer, float distance) {
        Memory.putInt(layer + FARTHEST, Float.floatToRawIntBits(distance));
    }

    /// {@return the address of a link, which is a reference}
    public static long link(long layer, int position) {
        return layer + LAYER_HEADER_BYTES + 4L * position;
    }

    /// {@return the position of a link, or -1}
    public static int find(long layer, int ref) {
        for (int i = count(layer) - 1; i >= 0; i--) {
            if (Memory.getInt(link(layer, i)) == ref) {
                return i;
            }
        }
        return -1;
    }

    /// Makes everything that referred to an element refer to its new place. The index of the table is not touched.
    ///
    /// @param value the address of the vector set's value
    public static void moved(Allocator allocator, long value, int from, int to) {
        changed(value);
        int vectorBytes = vectorBytes(value);
        long content = Entry.value(allocator.address(to));
        for (int i = Memory.getByte(content + TOP); i >= 0; i--) {
            long layer = layer(content, vectorBytes, i);
            for (int j = count(layer) - 1; j >= 0; j--) {
                int linked = Memory.getInt(link(layer, j));
                long back = layer(Entry.value(allocator.address(linked)), vectorBytes, i);
                Memory.putInt(link(back, find(back, from)), to);
            }
        }
        if (Memory.getInt(value + START) == from) {
            Memory.putInt(value + START, to);
        }
    }

    /// {@return the size in files of the matrix that reduces a set's vectors, or 0}
    public static long matrixBytes(long value) {
        return (long) Float.BYTES
                * Memory.getInt(value + DIMENSION)
                * Memory.getInt(value + INPUT_DIMENSION);
    }
}
