// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;

/// The names of encodings in the reply to OBJECT ENCODING.
public final class EncodingName {
    /// Longest string that Redis keeps in one block with its header.
    private static final int EMBEDDED_BYTES_MAX = 44;

    private EncodingName() {}

    /// {@return the name of a value's encoding, as OBJECT ENCODING reports it}
    public static String of(long entry) {
        return switch (Entry.kind(entry)) {
            case ValueKind.STRING ->
                    isInteger(entry)
                            ? "int"
                            : Entry.valueBytes(entry) <= EMBEDDED_BYTES_MAX ? "embstr" : "raw";
            case ValueKind.STRING_RAW, ValueKind.SKETCH, ValueKind.VECTOR_SET -> "raw";
            case ValueKind.HASH_LISTPACK -> "listpack";
            case ValueKind.HASH_LISTPACK_TIMED -> "listpackex";
            case ValueKind.HASH_TABLE, ValueKind.HASH_TABLE_TIMED -> "hashtable";
            case ValueKind.SET_INTSET -> "intset";
            case ValueKind.SET_LISTPACK -> "listpack";
            case ValueKind.SET_TABLE -> "hashtable";
            case ValueKind.LIST_LISTPACK -> "listpack";
            case ValueKind.LIST_QUICKLIST -> "quicklist";
            case ValueKind.ZSET_LISTPACK -> "listpack";
            case ValueKind.ZSET_TREE -> "skiplist";
            case ValueKind.STREAM -> "stream";
            case ValueKind.ARRAY -> "sliced-array";
            default -> throw new IllegalArgumentException("kind " + Entry.kind(entry));
        };
    }

    /// {@return whether the value is a string that OBJECT ENCODING reports as an integer}
    public static boolean isInteger(long entry) {
        return Entry.kind(entry) == ValueKind.STRING
                && Decimal.isLong(Entry.value(entry), Entry.valueBytes(entry));
    }
}
