// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandContext.MISSING;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import java.util.function.IntPredicate;

/// Finds the entry of a key and applies the expiry rules. An expired key does not exist for clients. A primary deletes it and logs the
/// deletion. A replica hides it until the primary's deletion arrives.
///
/// Handlers usually call [CommandContext#read] or [CommandContext#write], which also record the access.
///
/// Thread: owned by the node's loop.
public final class KeyFinder {
    private final CommandContext ctx;
    private final Keyspace keyspace;

    KeyFinder(CommandContext ctx) {
        this.ctx = ctx;
        this.keyspace = ctx.keyspace();
    }

    /// {@return the entry of the key in this argument, or [CommandContext#MISSING]; the expiry rules apply}
    int find(Database db, Args args, int argument) {
        long address = args.address(argument);
        int bytes = args.bytes(argument);
        long hashOfKey = args.hash(argument);
        int slot = args.slot(argument);
        int ref = db.find(slot, address, bytes, hashOfKey);
        return ref != MISSING && isExpired(ref) ? expired(db, slot, ref, hashOfKey) : ref;
    }

    /// Applies the expiry rules to an entry of the client's database that was not found by its key, but by SCAN or RANDOMKEY.
    ///
    /// @return the entry when the command may see it, else [CommandContext#MISSING]
    public int unlessExpired(int ref) {
        if (!isExpired(ref)) {
            return ref;
        }
        long entry = ctx.entry(ref);
        long hashOfKey = keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
        return expired(ctx.database(), slotOf(entry), ref, hashOfKey);
    }

    /// {@return whether the entry has an expiry that has passed}
    public boolean isExpired(int ref) {
        long entry = ctx.entry(ref);
        return Entry.expires(entry) && ctx.unixMs() > Entry.expireAtMs(entry);
    }

    /// {@return whether an entry does not exist for the client, because it has expired}
    public boolean isHidden(int ref) {
        return isExpired(ref) && !seesExpired();
    }

    /// Applies the expiry rules to an entry whose expiry time has passed.
    ///
    /// @return the entry when the command may still see it, else [CommandContext#MISSING]
    private int expired(Database db, int slot, int ref, long hashOfKey) {
        if (seesExpired()) {
            return ref;
        }
        if (mayDeleteExpired(slot)) {
            ctx.deletes().expireOnAccess(db, slot, ref, hashOfKey);
        }
        return MISSING;
    }

    /// {@return whether expired keys still exist for the client} A primary decides when a key goes; until then its commands see it.
    /// The same is true of a program that copies a data set here.
    boolean seesExpired() {
        return ctx.client().fromPrimary()
                || ctx.client().copiesExpired()
                || ctx.client().holdSerial() != 0
                || (ctx.client().importSource() && ctx.services().importsData());
    }

    /// {@return whether the running command may delete what has expired} A write does so even while
    /// a data set is imported: replicas, which get the write too, would apply it to the old value.
    /// So does a write of a client on a replica, which would change a value that no client can
    /// read.
    boolean mayDeleteExpired(int slot) {
        return (ctx.services().mayExpire()
                        || (ctx.isWriting()
                                && (ctx.services().importsData()
                                        || ctx.services().isWritableReplica())))
                && (ctx.isWriting() || !keyspace.keepsExpired(slot));
    }

    /// {@return whether a write that sets this expiry time must delete the key or field instead} During an import, what has expired is kept
    /// and hidden. But the present time would not hide it before the next millisecond.
    public boolean expiresAtOnce(long atMs) {
        if (atMs > ctx.unixMs()) {
            return false;
        }
        return ctx.services().mayExpire()
                ? !ctx.client().copiesExpired()
                : atMs == ctx.unixMs() && ctx.services().importsData() && !seesExpired();
    }

    /// {@return the entry of a key, expired or not, or [CommandContext#MISSING]}
    public int findByName(Database db, byte[] name) {
        return NativeCopy.with(
                name,
                address ->
                        db.find(
                                ctx.database().slots() == 1 ? 0 : KeySlot.of(address, name.length),
                                address,
                                name.length,
                                keyspace.hash(address, name.length)));
    }

    /// {@return whether a key exists, expired or not}
    public boolean exists(Database db, byte[] name) {
        return findByName(db, name) != MISSING;
    }

    /// {@return whether a key exists but has expired}
    public boolean isExpired(Database db, byte[] name) {
        int ref = findByName(db, name);
        return ref != MISSING && isExpired(ref);
    }

    /// {@return whether a key exists, has not expired, and has a value of one of these kinds}
    boolean holds(KeyName key, IntPredicate kinds) {
        int ref = findByName(keyspace.database(key.database()), key.name());
        return ref != MISSING && !isExpired(ref) && kinds.test(Entry.kind(ctx.entry(ref)));
    }

    int slotOf(long entry) {
        return ctx.database().slots() == 1
                ? 0
                : KeySlot.of(Entry.key(entry), Entry.keyBytes(entry));
    }

    /// {@return whether an entry must stay although it has expired} See [Keyspace#keepsExpired].
    boolean isKept(int ref) {
        return keyspace.feed().isOn() && keyspace.keepsExpired(slotOf(ctx.entry(ref)));
    }
}
