// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value, or a part of a long one, as plain data. Each type of value has one case.
///
/// Elements are listed as [RdbValue.Collection#addNext] adds them. The receiver owns all lists and arrays.
public sealed interface ValueSlice {
    /// @param bytes length of the whole string
    record OfString(int bytes, int position, byte[] piece) implements ValueSlice {}

    /// @param timed whether each field has an expiry time
    /// @param listpack the whole hash in place of its elements, if it came so; see [RdbValue.Collection#blob]
    /// @param count the fields of all slices
    record OfHash(ElementRun elements, long count, boolean timed, @Nullable Blob listpack)
            implements ValueSlice {}

    /// @param packed whether the only element is a listpack of several
    record OfList(List<Blob> elements, boolean packed) implements ValueSlice {}

    /// @param count the members of all slices
    /// @param blob the whole set in place of its elements, if it came so
    /// @param intset whether the blob is an intset, and not a listpack
    record OfSet(ElementRun elements, long count, @Nullable Blob blob, boolean intset)
            implements ValueSlice {}

    /// @param count the members of all slices
    /// @param listpack the whole set in place of its elements, if it came so
    record OfSortedSet(ElementRun elements, long count, @Nullable Blob listpack)
            implements ValueSlice {}

    record OfStream(StreamPart part) implements ValueSlice {}

    /// @param nextInsertion see [ArrayElements#nextInsertion]
    record OfArray(ElementRun elements, long nextInsertion) implements ValueSlice {}

    record OfVectorSet(List<Blob> elements) implements ValueSlice {}

    /// A whole document, whose text was not checked.
    record OfJson(Blob text) implements ValueSlice {}

    /// A whole filter or sketch, as an entry keeps it.
    record OfSketch(Blob bytes) implements ValueSlice {}
}
