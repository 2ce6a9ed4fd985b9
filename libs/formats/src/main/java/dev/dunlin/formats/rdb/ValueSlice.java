// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.util.List;

/// A value, or a part of a long one, as plain data. Each type of value has one case.
///
/// Elements are listed as [RdbValue.Collection#addTo] adds them. The receiver owns all lists and arrays.
public sealed interface ValueSlice {
    /// @param bytes length of the whole string
    record OfString(int bytes, int position, byte[] piece) implements ValueSlice {}

    /// @param timed whether each field has an expiry time
    /// @param packed whether the only element is the whole hash as a listpack; see [RdbValue.Collection#blob]
    /// @param count the fields of all slices
    record OfHash(List<Blob> elements, long count, boolean timed, boolean packed)
            implements ValueSlice {}

    /// @param packed whether the only element is a listpack of several
    record OfList(List<Blob> elements, boolean packed) implements ValueSlice {}

    /// @param count the members of all slices
    record OfSet(List<Blob> elements, long count, Form form) implements ValueSlice {
        /// Whether the elements are members, or the only element is the whole set.
        public enum Form {
            MEMBERS,
            INTSET,
            LISTPACK
        }
    }

    /// @param count the members of all slices
    /// @param packed whether the only element is the whole set as a listpack
    record OfSortedSet(List<Blob> elements, long count, boolean packed) implements ValueSlice {}

    record OfStream(StreamPart part) implements ValueSlice {}

    /// @param nextInsertion see [ArrayElements#nextInsertion]
    record OfArray(List<Blob> elements, long nextInsertion) implements ValueSlice {}

    record OfVectorSet(List<Blob> elements) implements ValueSlice {}

    /// A whole document, whose text was not checked.
    record OfJson(Blob text) implements ValueSlice {}

    /// A whole filter or sketch, as an entry keeps it.
    record OfSketch(Blob bytes) implements ValueSlice {}
}
