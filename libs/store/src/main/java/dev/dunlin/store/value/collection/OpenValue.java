// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueObserver;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.encoding.PackFrame;

/// What the flyweights of all collection types have in common: the value that is open.
///
/// `open` one value, use it, open the next; no Java objects are allocated. Every change goes through the [Database], so that a
/// running snapshot sees the old state first.
///
/// Thread: owned by the node's loop.
///
/// @param <V> the flyweight itself
public abstract class OpenValue<V extends OpenValue<V>> {
    /// How much room a value gets in advance for each change that is expected, and for all of them.
    private static final int CHANGE_BYTES = 32;

    private static final int CHANGES_BYTES_MAX = 4096;

    protected final Allocator allocator;

    protected Database database;
    protected int slot;
    protected long keyHash;

    /// The entry of the open value. Changes may move it.
    protected int ref;

    /// See [#beginAdding].
    private int expected;

    /// Whether a table was created for elements that were only expected.
    private boolean presized;

    protected OpenValue(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.database = keyspace.database(0);
    }

    protected abstract V self();

    /// {@return the [dev.dunlin.store.keyspace.ValueKind] of an empty value}
    protected abstract int emptyKind();

    /// {@return how many bytes an empty value of this kind takes; most begin as a pack or a listpack}
    protected int emptyBytes(int kind) {
        return PackFrame.EMPTY_BYTES;
    }

    /// Makes the open value, which is [#emptyBytes] long, an empty value of this kind.
    protected void writeEmpty(int kind) {
        PackFrame.writeEmpty(value());
    }

    /// Called when another value has been opened.
    protected void opened() {}

    /// Opens the value of this entry for reading only.
    public final V open(int entryRef) {
        ref = entryRef;
        beginAdding(0);
        opened();
        return self();
    }

    /// Opens the value of this entry for reading and changing.
    public final V open(Database inDatabase, int inSlot, int entryRef, long hashOfKey) {
        database = inDatabase;
        slot = inSlot;
        keyHash = hashOfKey;
        return open(entryRef);
    }

    /// Adds an empty value. The key must not be there yet, and the caller must then add an element.
    ///
    /// @param expireAtMs Unix time, or [Database#NO_EXPIRY]
    public final V create(
            Database inDatabase,
            int inSlot,
            long key,
            int keyBytes,
            long hashOfKey,
            long expireAtMs) {
        return create(inDatabase, inSlot, key, keyBytes, hashOfKey, expireAtMs, emptyKind());
    }

    final V create(
            Database inDatabase,
            int inSlot,
            long key,
            int keyBytes,
            long hashOfKey,
            long expireAtMs,
            int kind) {
        int entryRef =
                inDatabase.insert(
                        inSlot, key, keyBytes, hashOfKey, kind, emptyBytes(kind), expireAtMs);
        open(inDatabase, inSlot, entryRef, hashOfKey);
        writeEmpty(kind);
        return self();
    }

    /// {@return the entry, which changes may have moved}
    public final int ref() {
        return ref;
    }

    /// {@return its [dev.dunlin.store.keyspace.ValueKind]}
    public final int kind() {
        return Entry.kind(allocator.address(ref));
    }

    /// {@return the address of the value}
    protected final long value() {
        return Entry.value(allocator.address(ref));
    }

    /// Announces that up to so many elements are about to be added. Until [#endAdding], a packed value grows in larger steps, and
    /// one that becomes a table gets the buckets for all of them.
    public final void beginAdding(int elements) {
        expected = elements > 2 ? elements : 0;
        presized = false;
    }

    /// Gives back the room that [#beginAdding] has led to, and that was not needed.
    public final void endAdding() {
        if (expected > 0) {
            expected = 0;
            trim(presized);
        }
    }

    /// {@return for how many elements to create a table that is about to get `count` of them}
    final long presize(long count) {
        presized = expected > count;
        return Math.max(count, expected);
    }

    /// See [#endAdding].
    ///
    /// @param presizedTable whether the value is a table that may have too many buckets
    protected void trim(boolean presizedTable) {}

    /// Gives a packed value room for so many bytes, and no more unless elements are expected. The bytes that both lengths have in common are kept.
    final void resizePacked(int bytes) {
        if (expected > 0 && bytes <= Entry.valueBytes(allocator.address(ref))) {
            database.beforeChange(ref);
        } else {
            int more = (int) Math.min((long) CHANGE_BYTES * expected, CHANGES_BYTES_MAX);
            ref = database.resizeValue(slot, ref, keyHash, bytes + more);
        }
    }

    /// Cuts a packed value to so many bytes, if it has more.
    final void trimPacked(int bytes) {
        if (bytes < Entry.valueBytes(allocator.address(ref))) {
            resizePacked(bytes);
        }
    }

    /// {@return what must hear of changes to the value, which was opened for changing}
    public final ValueObserver observer() {
        return database.observer(ref);
    }

    protected final boolean isObserved() {
        return !ValueObserver.NONE.equals(observer());
    }

    /// Reports an element of a table that is added, changed or removed.
    final void elementChanged(int element) {
        if (isObserved()) {
            long entry = allocator.address(element);
            observer()
                    .elementChanged(
                            Entry.key(entry), Entry.keyBytes(entry), Entry.valueBytes(entry));
        }
    }
}
