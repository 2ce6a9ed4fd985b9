// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.value;

import dev.dunlin.node.keyspace.Database;
import dev.dunlin.node.keyspace.Keyspace;
import dev.dunlin.node.offheap.Allocator;
import dev.dunlin.node.offheap.Entry;

/// What the flyweights of all collection types have in common: the value that is open.
///
/// `open` one value, use it, open the next; no Java objects are allocated. Every change goes through the [Database], so that a
/// running snapshot sees the old state first.
///
/// Thread: owned by the node's loop.
///
/// @param <V> the flyweight itself
public abstract class OpenValue<V extends OpenValue<V>> {
    final Allocator allocator;

    Database database;
    int slot;
    long keyHash;

    /// The entry of the open value. Changes may move it.
    int ref;

    OpenValue(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.database = keyspace.database(0);
    }

    abstract V self();

    /// {@return the [dev.dunlin.node.keyspace.ValueKind] of an empty value}
    abstract int emptyKind();

    /// {@return how many bytes an empty value of this kind takes; most begin as a pack or a listpack}
    int emptyBytes(int kind) {
        return PackFrame.EMPTY_BYTES;
    }

    /// Makes the open value, which is [#emptyBytes] long, an empty value of this kind.
    void writeEmpty(int kind) {
        PackFrame.writeEmpty(value());
    }

    /// Called when another value has been opened.
    void opened() {}

    /// Opens the value of this entry for reading only.
    public final V open(int entryRef) {
        ref = entryRef;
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

    /// {@return its [dev.dunlin.node.keyspace.ValueKind]}
    public final int kind() {
        return Entry.kind(allocator.address(ref));
    }

    /// {@return the address of the value}
    final long value() {
        return Entry.value(allocator.address(ref));
    }
}
