// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.formats.sketch.SketchType.FIRST;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// What the flyweights of all [SketchType]s have in common: the value that is open, and access to its fields.
///
/// `open` one value, use it, open the next. Every change goes through the [Database], so that a running snapshot sees the old
/// state first.
///
/// Thread: owned by the node's loop.
public abstract class SketchValue {
    private final Allocator allocator;
    private final SketchType type;

    private Database database;
    private int slot;
    private long keyHash;
    private int ref;

    SketchValue(Keyspace keyspace, SketchType type) {
        this.allocator = keyspace.allocator();
        this.database = keyspace.database(0);
        this.type = type;
    }

    public final SketchType type() {
        return type;
    }

    /// Opens the value of this entry, for reading and changing.
    public final void open(Database inDatabase, int inSlot, int entryRef, long hashOfKey) {
        database = inDatabase;
        slot = inSlot;
        ref = entryRef;
        keyHash = hashOfKey;
    }

    /// Adds a value of `bytes` bytes, all of them zero, and opens it. The key must not be there yet.
    public final void create(
            Database inDatabase, int inSlot, long key, int keyBytes, long hashOfKey, int bytes) {
        int made =
                inDatabase.insert(
                        inSlot,
                        key,
                        keyBytes,
                        hashOfKey,
                        ValueKind.SKETCH,
                        bytes,
                        Database.NO_EXPIRY);
        open(inDatabase, inSlot, made, hashOfKey);
        Memory.fill(value(), bytes, (byte) 0);
        Memory.putByte(value(), (byte) type.code());
    }

    /// Replaces the whole value, which has just been created, by one of the same length.
    public final void replace(Blob newValue) {
        newValue.copyTo(value());
    }

    static @Nullable ByteBuf validOrReleased(ByteBuf value, boolean valid) {
        if (valid) {
            return value;
        }
        value.release();
        return null;
    }

    /// Must be called before a change.
    final void beforeChange() {
        database.beforeChange(ref);
    }

    /// Same as [#beforeChange()] if, of all strings in the value, only these bytes change. Numeric fields may change too.
    final void beforeChange(long address, int bytes) {
        database.beforeChange(ref, (int) (address - value()), bytes);
    }

    /// Changes one byte of a string in the value.
    final void putByte(long address, byte newValue) {
        beforeChange(address, 1);
        Memory.putByte(address, newValue);
    }

    /// Changes the length; new bytes are zero.
    final void resize(int bytes) {
        int before = bytes();
        ref = database.resizeForPatch(slot, ref, keyHash, bytes);
        if (bytes > before) {
            Memory.fill(value() + before, bytes - before, (byte) 0);
        }
    }

    /// {@return where the value is, for reading it together with others; valid until something is allocated or freed}
    public final long address() {
        return value();
    }

    /// {@return the address of the value, until it is resized}
    final long value() {
        return Entry.value(allocator.address(ref));
    }

    final int bytes() {
        return Entry.valueBytes(allocator.address(ref));
    }

    /// {@return one of the fields that come first, before any string}
    final long field(int number) {
        return Memory.getLong(value() + FIRST + 8L * number);
    }

    final void field(int number, long newValue) {
        Memory.putLong(value() + FIRST + 8L * number, newValue);
    }
}
