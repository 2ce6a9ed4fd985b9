// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.ScratchRegion;

/// The document in an entry: it grows the entry for a [JsonEditor], and compacts it.
///
/// [#open] one value, [#edit] it, [#tidy] it, open the next. A change adds bodies at the end and leaves the old ones as
/// garbage. Growing and compacting copy the document, but only after changes of a fixed part of its size.
///
/// Thread: owned by the node's loop.
public final class JsonValue {
    private static final int BLOCK_BYTES_MAX = JsonLimits.BLOCK.bytesMax();

    /// A document grows by this part of its size.
    private static final int SPARE_PART = 8;

    /// A document is compacted when more than this part of it is garbage.
    private static final int GARBAGE_PART = 4;

    private final Allocator allocator;
    private final JsonDocument document = new JsonDocument();
    private final BodyWriter writer = new BodyWriter(document, this::grow);
    private final JsonEditor editor = new JsonEditor(document, writer);

    private final ScratchRegion scratch = new ScratchRegion(BLOCK_BYTES_MAX);
    private final JsonDocument compacted = new JsonDocument();
    private final BodyWriter compactor =
            new BodyWriter(
                    compacted,
                    _ -> {
                        throw new JsonException("ERR the copy is larger than the document");
                    });

    private Database database;
    private int slot;
    private long keyHash;
    private int ref;

    public JsonValue(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.database = keyspace.database(0);
        keyspace.onClose(scratch::close);
    }

    public void open(Database inDatabase, int inSlot, int entryRef, long hashOfKey) {
        database = inDatabase;
        slot = inSlot;
        ref = entryRef;
        keyHash = hashOfKey;
        document.open(address());
    }

    /// {@return the entry, which changes may have moved}
    public int ref() {
        return ref;
    }

    /// {@return the flyweight that reads whichever value is open}
    public JsonDocument document() {
        return document;
    }

    /// {@return the size that counts for [JsonLimits]}
    public long liveBytes() {
        return (long) document.usedBytes() - document.garbageBytes();
    }

    /// {@return the editor of the open value} A running snapshot gets the old state first.
    public JsonEditor edit() {
        database.beforeChange(ref);
        int bytes = Entry.valueBytes(allocator.address(ref));
        writer.open(address(), bytes);
        Invariant.check(document.usedBytes() <= bytes, "a JSON document exceeds its entry");
        return editor;
    }

    /// Replaces the whole document.
    public void replace(JsonDocument draft) {
        ref = database.resizeValue(slot, ref, keyHash, draft.usedBytes());
        draft.copyTo(address());
        document.open(address());
    }

    /// Ends a change. All nodes and routes are invalid afterwards.
    public void tidy() {
        if (document.garbageBytes() > document.usedBytes() / GARBAGE_PART) {
            compact();
        }
    }

    private void compact() {
        compactor.begin(scratch.address(), document.usedBytes());
        try {
            compactor.put(compacted.root(), compactor.copy(document, document.root()));
            replace(compacted);
        } catch (JsonException larger) {
            // In their new order fewer names are shared, so the document is better as it is.
            Memory.putInt(address() + JsonLayout.GARBAGE, 0);
        } finally {
            scratch.release(compacted.usedBytes());
        }
    }

    private void grow(long neededBytes) {
        if (neededBytes > BLOCK_BYTES_MAX) {
            // Not a refusal, because a change has begun. Only a logged command has so much room.
            throw new IllegalStateException("a JSON document has outgrown its block");
        }
        int bytes = (int) Math.min(BLOCK_BYTES_MAX, neededBytes + neededBytes / SPARE_PART);
        ref = database.resizeValue(slot, ref, keyHash, bytes);
        writer.moved(address(), bytes);
    }

    private long address() {
        return Entry.value(allocator.address(ref));
    }
}
