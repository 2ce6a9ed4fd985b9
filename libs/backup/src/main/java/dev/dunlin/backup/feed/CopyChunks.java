// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.load.write.TemporaryKeys;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups the writes of a [StaleSlotCopy] into chunks, each of which a sink applies in one step.
///
/// A standby can be promoted after any chunk, so no chunk may leave it with a part of a key. A large value therefore grows under a
/// temporary name. That key has already expired: a standby keeps it as a replica would, and a promoted cluster deletes it.
///
/// Thread: that which reads the snapshot.
final class CopyChunks {
    static final int CHUNK_BYTES = 256 << 10;

    private static final long LONG_AGO_MS = 1;

    @FunctionalInterface
    interface Recipient {
        void accept(List<Write> chunk) throws IOException;
    }

    private final @Nullable TemporaryKeys names;
    private final Recipient recipient;
    private List<Write> chunk = new ArrayList<>();
    private long chunkBytes;

    // Of the present key.
    private final List<List<byte[]>> pieces = new ArrayList<>();
    private long piecesBytes;
    private byte @Nullable [] temporary;
    private int database;
    private int slot;

    /// @param names null for an archive, which has no restore point during a copy
    CopyChunks(@Nullable TemporaryKeys names, Recipient recipient) {
        this.names = names;
        this.recipient = recipient;
    }

    void beginKey(int ofDatabase, int ofSlot) {
        database = ofDatabase;
        slot = ofSlot;
    }

    void addPiece(List<byte[]> command) throws IOException {
        if (piecesBytes >= CHUNK_BYTES) {
            if (names != null) {
                temporary = names.inSlot(slot);
                pieces.add(ValueCommands.words("PEXPIREAT", temporary, LONG_AGO_MS));
            }
            takePieces();
            pass();
        }
        pieces.add(command);
        piecesBytes += RequestLimit.bytesOf(command);
    }

    /// @param expireAtMs may be [RdbRecord.Entry#NEVER]
    void endKey(byte[] key, long expireAtMs) throws IOException {
        if (expireAtMs != RdbRecord.Entry.NEVER) {
            pieces.add(ValueCommands.words("PEXPIREAT", key, expireAtMs));
        } else if (temporary != null) {
            pieces.add(ValueCommands.words("PERSIST", key));
        }
        takePieces();
        if (temporary != null) {
            add(new Write.OnKeys(database, slot, ValueCommands.words("RENAME", temporary, key)));
            temporary = null;
        }
        if (chunkBytes >= CHUNK_BYTES) {
            pass();
        }
    }

    private void takePieces() {
        for (List<byte[]> piece : pieces) {
            add(
                    new Write.OnKeys(
                            database,
                            slot,
                            temporary == null ? piece : TemporaryKeys.renamed(piece, temporary)));
        }
        pieces.clear();
        piecesBytes = 0;
    }

    /// Adds a write that belongs to no key.
    void addWhole(Write write) throws IOException {
        add(write);
        if (chunkBytes >= CHUNK_BYTES) {
            pass();
        }
    }

    private void add(Write write) {
        chunk.add(write);
        chunkBytes += RequestLimit.bytesOf(write.words());
    }

    /// Passes on the present chunk, even an empty one.
    void pass() throws IOException {
        recipient.accept(chunk);
        chunk = new ArrayList<>();
        chunkBytes = 0;
    }
}
