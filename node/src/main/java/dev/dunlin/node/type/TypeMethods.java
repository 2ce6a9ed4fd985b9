// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;

/// What a [ValueType] must provide, so that commands on any key, files and migrations can handle it.
/// Its names are in [ValueType]. Freeing and defragmenting follow from its [ValueParts].
///
/// A value with parts is saved in slices: [#write], then [#writePart] for each element or node,
/// then [#writeEnd]. A type that never has parts implements [Inline].
///
/// Thread: stateless; called on the node's loop.
///
/// @param <S> how the type is read from files and DUMP payloads
public interface TypeMethods<S extends ValueSlice> {
    /// @param kind a [dev.dunlin.store.keyspace.ValueKind]
    static TypeMethods<?> of(int kind) {
        return switch (ValueType.of(kind)) {
            case STRING -> StringMethods.INSTANCE;
            case HASH -> HashMethods.INSTANCE;
            case LIST -> ListMethods.INSTANCE;
            case SET -> SetMethods.INSTANCE;
            case SORTED_SET -> SortedSetMethods.INSTANCE;
            case STREAM -> StreamMethods.INSTANCE;
            case ARRAY -> ArrayMethods.INSTANCE;
            case VECTOR_SET -> VectorSetMethods.INSTANCE;
            case JSON -> JsonMethods.INSTANCE;
            case SKETCH -> SketchMethods.INSTANCE;
        };
    }

    /// Calls [#load] of the slice's type.
    static boolean loadAny(LoadTarget to, ValueSlice any) {
        return switch (any) {
            case ValueSlice.OfString slice -> StringMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfHash slice -> HashMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfList slice -> ListMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfSet slice -> SetMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfSortedSet slice -> SortedSetMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfStream slice -> StreamMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfArray slice -> ArrayMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfVectorSet slice -> VectorSetMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfJson slice -> JsonMethods.INSTANCE.load(to, slice);
            case ValueSlice.OfSketch slice -> SketchMethods.INSTANCE.load(to, slice);
        };
    }

    /// Adds a slice to a value. The first slice creates the key.
    ///
    /// @return false if an element came twice; the caller must then discard the value
    /// @throws dev.dunlin.store.value.json.JsonException if a document is invalid
    boolean load(LoadTarget to, S slice);

    /// Adds the number of the type and the content. The result must not depend on the encoding.
    void digest(Values values, int ref, long entry, Digest digest);

    RdbType rdbType(Keyspace keyspace, DataFormat format, long entry);

    /// Writes a value without parts, or what comes before the parts.
    void write(RdbOutput to, long entry);

    /// Writes an element of a table or a node of a chain. The entry may be gone by now.
    ///
    /// @param form what [#partForm] returned when [#write] was called
    void writePart(RdbOutput to, long form, int part);

    /// Gives a copy its own parts. It has the bytes of the original's value when this is called.
    void copyParts(Values values, int ref, int copyRef, long copyEntry);

    /// {@return what [#writePart] must know about the value}
    default long partForm(DataFormat format, long entry) {
        return 0;
    }

    /// Writes what follows the last element of a table.
    default void writeEnd(RdbOutput to) {}

    /// {@return the bytes outside the entry, estimated from so many parts}
    default long partBytes(Keyspace keyspace, Values values, int ref, long samples) {
        long entry = keyspace.allocator().address(ref);
        return ValueType.parts(Entry.kind(entry)).bytes(keyspace, entry, samples);
    }

    /// A type whose values are completely inside their entries.
    interface Inline<S extends ValueSlice> extends TypeMethods<S> {
        /// {@return whether [#write] passes most of the value to [RdbOutput#string]} A snapshot
        /// then writes a long value in pieces.
        boolean writesInPieces(long entry);

        @Override
        default void writePart(RdbOutput to, long form, int part) {
            throw Invariant.broken("an inline value has parts");
        }

        @Override
        default void copyParts(Values values, int ref, int copyRef, long copyEntry) {
            throw Invariant.broken("an inline value has parts");
        }
    }
}
