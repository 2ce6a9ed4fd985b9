// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.rdb.JsonRecord;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.offheap.Entry;
import java.util.List;
import java.util.stream.Stream;

/// The types of values, each with its name and its encodings.
///
/// Code that treats types differently switches on this enum without a default, so the compiler
/// names each place that a new type needs.
@SuppressWarnings("ImmutableEnumChecker") // The list comes from List.of.
public enum ValueType {
    STRING("string", inline(ValueKind.STRING, "raw"), inline(ValueKind.STRING_RAW, "raw")),
    HASH(
            "hash",
            inline(ValueKind.HASH_LISTPACK, "listpack"),
            inline(ValueKind.HASH_LISTPACK_TIMED, "listpackex"),
            new Encoding(ValueKind.HASH_TABLE, "hashtable", ValueParts.TABLE),
            new Encoding(ValueKind.HASH_TABLE_TIMED, "hashtable", ValueParts.TIMED_TABLE)),
    LIST(
            "list",
            inline(ValueKind.LIST_LISTPACK, "listpack"),
            new Encoding(ValueKind.LIST_QUICKLIST, "quicklist", ValueParts.CHAIN)),
    SET(
            "set",
            inline(ValueKind.SET_INTSET, "intset"),
            inline(ValueKind.SET_LISTPACK, "listpack"),
            new Encoding(ValueKind.SET_TABLE, "hashtable", ValueParts.TABLE)),
    SORTED_SET(
            "zset",
            inline(ValueKind.ZSET_LISTPACK, "listpack"),
            new Encoding(ValueKind.ZSET_TREE, "skiplist", ValueParts.SCORED_TABLE)),
    STREAM("stream", new Encoding(ValueKind.STREAM, "stream", ValueParts.STREAM)),
    ARRAY("array", new Encoding(ValueKind.ARRAY, "sliced-array", ValueParts.ARRAY)),
    VECTOR_SET("vectorset", new Encoding(ValueKind.VECTOR_SET, "raw", ValueParts.VECTOR_TABLE)),
    JSON(JsonRecord.TYPE_NAME, inline(ValueKind.JSON, "raw")),

    /// Each [SketchType] has its own name.
    SKETCH("", inline(ValueKind.SKETCH, "raw"));

    /// One way to store a type.
    ///
    /// @param kind its [ValueKind]
    /// @param name what OBJECT ENCODING reports
    public record Encoding(int kind, String name, ValueParts parts) {}

    private static final int KINDS = 32;
    private static final ValueType[] TYPES = new ValueType[KINDS];
    private static final Encoding[] ENCODINGS = new Encoding[KINDS];

    /// Longest string that Redis keeps in one block with its header.
    private static final int EMBEDDED_BYTES_MAX = 44;

    static {
        for (ValueType type : values()) {
            for (Encoding encoding : type.encodings) {
                TYPES[encoding.kind] = type;
                ENCODINGS[encoding.kind] = encoding;
            }
        }
    }

    private final String typeName;
    private final List<Encoding> encodings;

    ValueType(String typeName, Encoding... encodings) {
        this.typeName = typeName;
        this.encodings = List.of(encodings);
    }

    private static Encoding inline(int kind, String name) {
        return new Encoding(kind, name, ValueParts.NONE);
    }

    public static ValueType of(int kind) {
        return TYPES[kind];
    }

    public static ValueParts parts(int kind) {
        return ENCODINGS[kind].parts;
    }

    public List<Encoding> encodings() {
        return encodings;
    }

    /// {@return whether there is a type with this name, in lower or upper case}
    public static boolean isTypeName(String name) {
        return Stream.concat(
                        Stream.of(values()).map(type -> type.typeName),
                        Stream.of(SketchType.values()).map(SketchType::typeName))
                .anyMatch(name::equalsIgnoreCase);
    }

    /// {@return the name of an entry's type, as TYPE returns it and SCAN accepts it}
    public static String typeName(long entry) {
        ValueType type = of(Entry.kind(entry));
        return type == SKETCH ? ValueKind.sketchType(entry).typeName() : type.typeName;
    }

    /// {@return the name of an entry's encoding, as OBJECT ENCODING reports it}
    public static String encodingName(long entry) {
        if (Entry.kind(entry) != ValueKind.STRING || Entry.valueBytes(entry) > EMBEDDED_BYTES_MAX) {
            return ENCODINGS[Entry.kind(entry)].name;
        }
        return Decimal.isLong(Entry.value(entry), Entry.valueBytes(entry)) ? "int" : "embstr";
    }
}
