// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Blob;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads one value of a file or of a DUMP payload as [ValueSlice]s.
///
/// Thread: that of the value's reader.
public final class ValueSlicer {
    private final RdbValue value;
    private final int overheadBytes;
    private final int nodeBytesMax;
    private long sliceBytes;

    /// A run begins as large as the previous one has become.
    private int lastRunBytes = 512;

    private boolean begun;
    private boolean ended;

    /// @param value any but an [RdbValue.Opaque]
    /// @param overheadBytes what each string or number of an element counts besides its bytes
    /// @param nodeBytesMax up to this length, a node of a list is passed on as it is
    public ValueSlicer(RdbValue value, int overheadBytes, int nodeBytesMax) {
        this.value = value;
        this.overheadBytes = overheadBytes;
        this.nodeBytesMax = nodeBytesMax;
    }

    public boolean hasEnded() {
        return ended;
    }

    /// {@return the size of the last slice, with the overhead}
    public long sliceBytes() {
        return sliceBytes;
    }

    /// {@return the next slice, or null if only the end was left} Its long elements are valid until the next call.
    ///
    /// @param bytesMax a slice of this size gets no further elements; at most [Blob#LONG_BYTES]
    public @Nullable ValueSlice next(long bytesMax) throws IOException {
        return switch (value) {
            case RdbValue.StringBytes(byte[] bytes) ->
                    whole(new ValueSlice.OfString(bytes.length, 0, bytes), bytes.length);
            case RdbValue.Sketch(Blob bytes) ->
                    whole(new ValueSlice.OfSketch(bytes), bytes.bytes());
            case RdbValue.Json(Blob text) -> whole(new ValueSlice.OfJson(text), text.bytes());
            case LongString string -> piece(string);
            case RdbValue.StreamParts parts -> part(parts.next());
            case RdbValue.Collection collection -> elements(collection, bytesMax);
            case RdbValue.Opaque(String module) -> throw Invariant.broken("module type " + module);
        };
    }

    private ValueSlice whole(ValueSlice slice, long bytes) {
        sliceBytes = bytes;
        ended = true;
        return slice;
    }

    private ValueSlice piece(LongString from) throws IOException {
        var slice = new ValueSlice.OfString(from.bytes(), from.position(), from.next());
        sliceBytes = slice.piece().length;
        ended = !from.hasNext();
        return slice;
    }

    private @Nullable ValueSlice part(@Nullable StreamPart part) {
        if (part == null) {
            ended = true;
            return null;
        }
        sliceBytes = overheadBytes + part.bytes();
        return new ValueSlice.OfStream(part);
    }

    private @Nullable ValueSlice elements(RdbValue.Collection from, long bytesMax)
            throws IOException {
        Blob blob = begun ? null : from.blob();
        begun = true;
        // A receiver whose limits keep the value packed would search it for each single element.
        if (blob != null && blob.bytes() < Blob.LONG_BYTES) {
            return whole(slice(from, new ElementRun(0), blob), blob.bytes());
        }
        RdbValue.ListElements list = from instanceof RdbValue.ListElements it ? it : null;
        Blob node = list == null ? null : list.nextListpack(nodeBytesMax);
        if (list != null && node != null) {
            ended = list.isAtEnd();
            sliceBytes = (long) node.bytes() + overheadBytes;
            return new ValueSlice.OfList(List.of(node), true);
        }
        var taken = new ElementRun(lastRunBytes);
        // Take at least one element, because a key as long as a batch would
        // never get any further otherwise.
        do {
            ended = !from.addNext(taken);
            sliceBytes = taken.contentBytes() + (long) taken.count() * overheadBytes;
        } while (!ended && sliceBytes < bytesMax && (list == null || !list.isBetweenNodes()));
        lastRunBytes = taken.bytes();
        return taken.count() == 0 ? null : slice(from, taken, null);
    }

    private static ValueSlice slice(
            RdbValue.Collection from, ElementRun taken, @Nullable Blob blob) {
        return switch (from) {
            case RdbValue.HashPairs all -> new ValueSlice.OfHash(taken, all.count(), false, blob);
            case RdbValue.TimedHashPairs all ->
                    new ValueSlice.OfHash(taken, all.count(), true, null);
            case RdbValue.ListElements _ -> new ValueSlice.OfList(taken.toList(), false);
            case RdbValue.SetMembers all ->
                    new ValueSlice.OfSet(
                            taken, all.count(), blob, all.type() == RdbType.SET_INTSET);
            case RdbValue.ScoredMembers all -> new ValueSlice.OfSortedSet(taken, all.count(), blob);
            case ArrayElements all -> new ValueSlice.OfArray(taken, all.nextInsertion());
            case VectorElements _ -> new ValueSlice.OfVectorSet(taken.toList());
        };
    }
}
