// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.OpenValue;
import dev.dunlin.store.value.collection.SetValue;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The key that [TypeMethods#load] creates or adds to.
///
/// Thread: the node's loop; valid for one turn.
public final class LoadTarget {
    /// @param address of the name
    /// @param expireAtMs Unix time, or [Database#NO_EXPIRY]
    public record Key(
            Database database, int slot, long address, int bytes, long hash, long expireAtMs) {}

    final Allocator allocator;
    final Values values;
    private final Key key;
    private final LongConsumer requireRoom;
    private int ref;
    private @Nullable OpenValue<?> opened;

    /// @param ref the entry with the earlier slices, or [Allocator#NULL]
    /// @param requireRoom gets the size of a [#block] before it is allocated, and may throw
    public LoadTarget(
            Allocator allocator, Values values, Key key, int ref, LongConsumer requireRoom) {
        this.allocator = allocator;
        this.values = values;
        this.key = key;
        this.ref = ref;
        this.requireRoom = requireRoom;
    }

    /// {@return the entry, which changes may have moved, or [Allocator#NULL] before the first slice}
    public int ref() {
        return opened == null ? ref : opened.ref();
    }

    boolean isNew() {
        return ref() == Allocator.NULL;
    }

    /// {@return the address of a value that is inside its entry} The first slice allocates it.
    long block(int kind, int bytes) {
        if (isNew()) {
            requireRoom.accept(bytes);
            ref =
                    key.database.insert(
                            key.slot,
                            key.address,
                            key.bytes,
                            key.hash,
                            kind,
                            bytes,
                            key.expireAtMs);
        }
        return Entry.value(allocator.address(ref));
    }

    /// Opens a collection. The first slice creates it.
    public <V extends OpenValue<V>> V open(V value) {
        if (isNew()) {
            value.create(key.database, key.slot, key.address, key.bytes, key.hash, key.expireAtMs);
        } else {
            value.open(key.database, key.slot, ref(), key.hash);
        }
        opened = value;
        return value;
    }

    void attach(SetValue draft) {
        draft.attach(key.database, key.slot, key.address, key.bytes, key.hash, key.expireAtMs);
        opened = draft;
    }
}
