// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.config.Directives;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Expiry;

/// Deletes keys that no client has asked to delete: those that have expired, and those that are evicted to make room. Each
/// deletion is logged, so that replicas and the append-only file follow.
///
/// Thread: owned by the node's loop; never runs in the middle of a command.
public final class Removals {
    private final CommandContext ctx;
    private final WriteLog log;
    private final Expiry expiry;

    /// False while DEBUG SET-ACTIVE-EXPIRE has turned it off.
    private boolean activeExpire = true;

    Removals(CommandContext ctx, WriteLog log) {
        this.ctx = ctx;
        this.log = log;
        this.expiry = new Expiry(ctx.keyspace(), System::nanoTime);
    }

    /// Turns the deletion of expired keys on or off; they are hidden from clients either way.
    public void activeExpire(boolean on) {
        activeExpire = on;
    }

    /// Deletes expired keys and hash fields, keys for up to `budgetNs` and fields for half of that. Called at each tick, and again soon while
    /// more remain. Does nothing on a node that may not expire keys by itself, and on a replica
    /// deletes only what clients have written there.
    ///
    /// @return whether time ran out before everything was deleted
    public boolean expire(long unixMs, long budgetNs) {
        if (!activeExpire) {
            return false;
        }
        if (!ctx.services().mayExpireUnheld()) {
            ctx.replicaKeys().expire(unixMs, budgetNs);
            return false;
        }
        int effort = ctx.services().settings().get(Directives.ACTIVE_EXPIRE_EFFORT);
        long dueMs = Math.min(unixMs, ctx.expiryHolds().sinceMs());
        boolean keysLeft = expiry.run(dueMs, effort, budgetNs, this::expireEntry);
        boolean fieldsLeft =
                FieldExpiry.run(
                        ctx,
                        dueMs,
                        System::nanoTime,
                        budgetNs / 2,
                        log.isActive() ? log::append : null);
        return keysLeft || fieldsLeft;
    }

    private boolean expireEntry(Database database, int ref) {
        if (ctx.finder().isKept(ref)) {
            return false;
        }
        boolean listening = log.isActive();
        byte[] key = ctx.deletes().expire(database, ref, listening);
        if (key == null) {
            return false;
        }
        if (listening) {
            log.append(database.number(), new byte[][] {ctx.deletes().expiryWord(), key});
        }
        return true;
    }

    /// Deletes an entry to make room.
    public void evict(Database database, int slot, int ref, long hash) {
        byte[] key = ctx.deletes().evict(database, slot, ref, hash, log.isActive());
        if (key != null) {
            boolean lazy = ctx.services().settings().get(Directives.LAZYFREE_LAZY_EVICTION);
            log.append(
                    database.number(),
                    new byte[][] {lazy ? ImplicitDeletes.UNLINK : CommandContext.DEL, key});
        }
    }
}
