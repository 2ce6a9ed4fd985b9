// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.node.type.TypeMethods;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A long string or sketch, which is written from its entry a piece at a time.
///
/// ```
/// head              | pieces
/// key, expiry, type | lengths and short fields, encoded at once | 64 KiB of the value | 64 KiB of the value | ...
/// ```
///
/// A write sets only the unwritten pieces aside that it changes. When the entry is deleted or replaced, the snapshot keeps its block.
///
/// Thread: owned by the node's loop.
final class LargeBlob extends LargeValue {
    /// Copying a shorter value takes a few milliseconds.
    private static final int BYTES_MIN = 8 << 20;

    private static final int PIECE_BYTES = 64 << 10;

    /// Bytes of the value or, if `deferred` is set, those that wait there.
    private static final class Piece {
        final int offset;
        final int bytes;
        @Nullable DeferredBytes deferred;

        Piece(int offset, int bytes) {
            this.offset = offset;
            this.bytes = bytes;
        }
    }

    private final Keyspace keyspace;
    private final Spill spill;
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();

    /// The unwritten pieces that are still in the entry, by the offset of their end.
    private final TreeMap<Integer, Piece> inEntry = new TreeMap<>();

    private int ref;
    private boolean owned;

    LargeBlob(Spill spill, int database, int kind, Keyspace keyspace, int ref) {
        super(spill, database, kind, 0);
        this.keyspace = keyspace;
        this.spill = spill;
        this.ref = ref;
    }

    /// {@return whether an entry is written this way}
    static boolean suits(long entry) {
        return Entry.valueBytes(entry) >= BYTES_MIN
                && TypeMethods.of(Entry.kind(entry)) instanceof TypeMethods.Inline<?> type
                && type.writesInPieces(entry);
    }

    /// Splits the value into pieces.
    void split(EntryWriter entries, RdbEncoder values) {
        long entry = keyspace.allocator().address(ref);
        spill.expectValue(Entry.valueBytes(entry));
        ByteBuf encoded = MappedBuffer.longest();
        try {
            entries.inPieces(
                    values, encoded, entry, (at, bytes) -> addString(values, encoded, at, bytes));
            addEncoded(encoded);
        } finally {
            encoded.release();
        }
    }

    private void addString(RdbEncoder values, ByteBuf encoded, long address, int bytes) {
        if (bytes <= RdbEncoder.COMPRESS_BYTES_MAX) {
            values.string(encoded, address, bytes);
            return;
        }
        values.length(encoded, bytes);
        addEncoded(encoded);
        for (long at = 0; at < bytes; at += PIECE_BYTES) {
            var piece =
                    new Piece(
                            (int) (address - value() + at),
                            (int) Math.min(PIECE_BYTES, bytes - at));
            pieces.add(piece);
            inEntry.put(piece.offset + piece.bytes, piece);
        }
    }

    private void addEncoded(ByteBuf encoded) {
        var piece = new Piece(0, 0);
        pieces.add(piece);
        piece.deferred = new DeferredBytes(spill);
        piece.deferred.append(encoded);
    }

    private long value() {
        return Entry.value(keyspace.allocator().address(ref));
    }

    int ref() {
        return ref;
    }

    void moved(int newRef) {
        ref = newRef;
    }

    /// The entry has left the keyspace, so this object has to free it.
    void own() {
        owned = true;
    }

    /// Sets the pieces aside that have any of these bytes of the value.
    void hold(RdbEncoder values, int offset, int bytes) {
        for (var next = inEntry.higherEntry(offset);
                next != null && next.getValue().offset < (long) offset + bytes;
                next = inEntry.higherEntry(offset)) {
            Piece piece = next.getValue();
            piece.deferred = new DeferredBytes(spill);
            copy(values, piece.deferred.outForLast(piece.bytes), piece);
            piece.deferred.written();
        }
    }

    boolean hasPieces() {
        return !pieces.isEmpty();
    }

    /// {@return what waits of the next piece and must be placed before [#pass], or null}
    @Nullable DeferredBytes deferred() {
        DeferredBytes deferred = pieces.element().deferred;
        return deferred == null || deferred.isEmpty() ? null : deferred;
    }

    /// Writes the next piece if it is still in the entry, and moves on.
    void pass(RdbEncoder values, ByteBuf out) {
        Piece piece = pieces.remove();
        if (piece.deferred == null) {
            copy(values, out, piece);
        }
    }

    private void copy(RdbEncoder values, ByteBuf out, Piece piece) {
        values.raw(out, value() + piece.offset, piece.bytes);
        inEntry.remove(piece.offset + piece.bytes);
    }

    @Override
    void release() {
        super.release();
        for (Piece piece : pieces) {
            if (piece.deferred != null) {
                piece.deferred.release();
            }
        }
        pieces.clear();
        inEntry.clear();
        if (owned) {
            owned = false;
            keyspace.freeKeptEntry(ref);
        }
    }
}
