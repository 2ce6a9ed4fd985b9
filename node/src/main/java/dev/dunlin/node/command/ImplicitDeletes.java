// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.events.KeyEvents;
import dev.dunlin.node.command.log.Effects;
import dev.dunlin.node.command.session.Watches;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.Directives;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Deletes keys that no command names: expired keys, evicted keys, and the keys of a flushed slot. It notifies the [ChangeListeners].
/// [Removals] decides when keys are expired or evicted between commands.
///
/// Thread: owned by the node's loop.
public final class ImplicitDeletes {
    static final byte[] UNLINK = "UNLINK".getBytes(StandardCharsets.UTF_8);

    private static final byte[] NO_BYTES = {};

    private final CommandContext ctx;
    private final Keyspace keyspace;
    private final KeyspaceStats stats;
    private final ChangeListeners listeners;

    ImplicitDeletes(CommandContext ctx, ChangeListeners listeners) {
        this.ctx = ctx;
        this.keyspace = ctx.keyspace();
        this.stats = ctx.services().stats();
        this.listeners = listeners;
    }

    /// Deletes an expired key that the running command has looked up. The deletion is logged before the command.
    void expireOnAccess(Database db, int slot, int ref, long hashOfKey) {
        Effects effects = ctx.effects();
        keyspace.limitGarbage();
        long changesBefore = keyspace.changes();
        byte[] key = delete(db, slot, ref, hashOfKey, effects.listening(), KeyEvents.EXPIRED);
        ctx.expiredSince(changesBefore);
        stats.expiredKeys++;
        if (key != null) {
            effects.before(db.number(), expiryWord(), key);
        }
    }

    /// {@return the name of the command that logs the deletion of an expired key}
    public byte[] expiryWord() {
        return ctx.services().settings().get(Directives.LAZYFREE_LAZY_EXPIRE)
                ? UNLINK
                : CommandContext.DEL;
    }

    /// {@return the name of the command that logs the deletion of a key by a command that has another purpose}
    public byte[] deletionWord() {
        return ctx.services().settings().get(Directives.LAZYFREE_LAZY_SERVER_DEL)
                ? UNLINK
                : CommandContext.DEL;
    }

    /// Deletes an entry that [dev.dunlin.store.keyspace.Expiry] has found expired, if it is still in its database.
    ///
    /// @return the key that was deleted, or an empty array if not `needsKey`; null
    /// when the entry was not in its database any more
    byte @Nullable [] expire(Database db, int ref, boolean needsKey) {
        long entry = ctx.entry(ref);
        long hashOfKey = keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
        int slot = ctx.finder().slotOf(entry);
        // The entries of a dropped slot stay on the list until their memory is reclaimed.
        if (db.find(slot, Entry.key(entry), Entry.keyBytes(entry), hashOfKey) != ref) {
            return null;
        }
        byte[] key = delete(db, slot, ref, hashOfKey, needsKey, KeyEvents.EXPIRED);
        stats.expiredKeys++;
        return key == null ? NO_BYTES : key;
    }

    /// Deletes all keys of a slot.
    public void flushSlot(int slot) {
        listeners.uncommittedKeys().addAll();
        for (int i = 0; i < keyspace.databases(); i++) {
            Database db = keyspace.database(i);
            ctx.countChanges(db.slotSize(slot));
            if (listeners.needEachKey()) {
                deleteEach(db, slot);
            } else {
                db.dropSlot(slot);
            }
        }
    }

    /// Deletes all keys that a database has in these slots, as FLUSHDB does. The caller calls [ChangeListeners#emptied].
    public void flushSlots(Database db, SlotSet slots) {
        if (!listeners.watches().isEmpty()) {
            listeners
                    .watches()
                    .databaseChanged(
                            db.number(),
                            key ->
                                    new Watches.Fate(
                                            slots.contains(Slot.ofKey(key))
                                                    && ctx.finder().exists(db, key),
                                            false,
                                            false));
        }
        listeners.blockedKeys().databaseChanged(db.number());
        slots.forEach(slot -> {
            if (db.slotSize(slot) > 0) {
                ctx.countChanges(db.slotSize(slot));
                db.dropSlot(slot);
            }
        });
    }

    /// Takes longer than [Database#dropSlot], but the listeners are notified of every key.
    private void deleteEach(Database db, int slot) {
        var refs = IntStream.builder();
        db.forEach(slot, refs::add);
        refs.build()
                .forEach(ref -> {
                    long entry = ctx.entry(ref);
                    long hashOfKey = keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
                    delete(db, slot, ref, hashOfKey, true, KeyEvents.DELETED);
                });
    }

    /// Deletes an entry to make room.
    ///
    /// @return its key if `needsKey`, else null
    byte @Nullable [] evict(Database db, int slot, int ref, long hashOfKey, boolean needsKey) {
        byte[] key = delete(db, slot, ref, hashOfKey, needsKey, KeyEvents.EVICTED);
        stats.evictedKeys++;
        return key;
    }

    /// {@return the key that was deleted if `needsKey`, else null}
    private byte @Nullable [] delete(
            Database db, int slot, int ref, long hashOfKey, boolean needsKey, String why) {
        byte[] key = null;
        if (needsKey || listeners.isAnyActive()) {
            key = HeapRoom.copy(Entry.key(ctx.entry(ref)), Entry.keyBytes(ctx.entry(ref)));
        }
        db.delete(slot, ref, hashOfKey);
        if (key != null) {
            listeners.deletedImplicitly(db, key, why);
        }
        return needsKey ? key : null;
    }
}
