// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.offheap.Entry;

/// Type and encoding of a value, in the five bits that an entry has for them.
///
/// These are plain ints and not an enum, because every command on the hot path compares them.
/// Each belongs to one [ValueType].
public final class ValueKind {
    /// A string; whether it counts as `int`, `embstr` or `raw` follows from its bytes.
    public static final int STRING = 0;

    /// A string that was changed in place; always reported as `raw`.
    public static final int STRING_RAW = 1;

    /// A hash whose fields and values are one pack, the entry's value.
    public static final int HASH_LISTPACK = 2;

    /// A hash with a table of its own: the entry's value is the reference of its root.
    public static final int HASH_TABLE = 3;

    /// A list whose elements are one listpack, the entry's value.
    public static final int LIST_LISTPACK = 4;

    /// A list in a chain of listpacks.
    public static final int LIST_QUICKLIST = 5;

    /// A set of integers, the entry's value.
    public static final int SET_INTSET = 6;

    /// A set whose members are one pack, the entry's value.
    public static final int SET_LISTPACK = 7;

    /// A set with a table of its own.
    public static final int SET_TABLE = 8;

    /// A sorted set whose members and scores are one listpack, the entry's value.
    public static final int ZSET_LISTPACK = 9;

    /// A sorted set with a table and an ordered tree of its own.
    public static final int ZSET_TREE = 10;

    /// A stream.
    public static final int STREAM = 11;

    /// Same as [#HASH_LISTPACK], but fields may expire: [TimedHash].
    public static final int HASH_LISTPACK_TIMED = 12;

    /// Same as [#HASH_TABLE], but fields may expire: [TimedHash].
    public static final int HASH_TABLE_TIMED = 13;

    /// A value that answers questions approximately; [SketchType] tells which.
    public static final int SKETCH = 14;

    /// A vector set: [VectorLayout].
    public static final int VECTOR_SET = 15;

    /// An array: [ArrayLayout].
    public static final int ARRAY = 16;

    /// A JSON document, the entry's value.
    public static final int JSON = 17;

    private ValueKind() {}

    public static boolean isString(int kind) {
        return kind <= STRING_RAW;
    }

    public static boolean isHash(int kind) {
        return kind == HASH_LISTPACK || kind == HASH_TABLE || TimedHash.is(kind);
    }

    public static boolean isList(int kind) {
        return kind == LIST_LISTPACK || kind == LIST_QUICKLIST;
    }

    public static boolean isSet(int kind) {
        return kind >= SET_INTSET && kind <= SET_TABLE;
    }

    public static boolean isSortedSet(int kind) {
        return kind == ZSET_LISTPACK || kind == ZSET_TREE;
    }

    public static boolean isStream(int kind) {
        return kind == STREAM;
    }

    public static boolean isArray(int kind) {
        return kind == ARRAY;
    }

    /// {@return whether the value begins with the header of a chain of nodes}
    public static boolean hasChain(int kind) {
        return ValueType.parts(kind).shape == ValueParts.Shape.CHAIN;
    }

    /// {@return whether the value begins with the reference of a table}
    public static boolean hasTable(int kind) {
        return ValueType.parts(kind).shape == ValueParts.Shape.TABLE;
    }

    /// {@return the type of an entry whose kind is [#SKETCH]}
    public static SketchType sketchType(long entry) {
        return SketchType.ofCode(Memory.getByte(Entry.value(entry)));
    }
}
