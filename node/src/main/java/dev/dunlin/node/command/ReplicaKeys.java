// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.offheap.Entry;
import java.util.LinkedHashSet;
import java.util.function.LongSupplier;

/// Keys that clients have written on a replica that is not read-only. The primary does not know them, so only the replica itself can
/// delete them when they expire. All other keys wait for the primary's deletion. The rule is Redis's.
///
/// Thread: owned by the node's loop.
public final class ReplicaKeys {
    /// The clock is read once for so many keys.
    private static final int BATCH = 64;

    /// About what a key takes of the Java heap besides its name.
    private static final int KEY_BYTES = 100;

    private final HeapAccount heap;
    private boolean full;
    private final CommandContext ctx;
    private final LongSupplier clockNs;

    /// The key that was looked at last is at the end.
    private final LinkedHashSet<KeyName> keys = new LinkedHashSet<>();

    /// @param clockNs a monotonic clock
    ReplicaKeys(CommandContext ctx, LongSupplier clockNs, HeapAccount heap) {
        this.heap = heap;
        this.ctx = ctx;
        this.clockNs = clockNs;
    }

    /// Notes that a client has changed a key. Whether the key expires is found out later.
    void written(int database, byte[] key) {
        if (keys.add(new KeyName(database, key))) {
            heap.charge(KEY_BYTES + key.length);
            full = !heap.hasRoom(0);
        }
    }

    /// {@return whether clients' writes must be refused until keys have been forgotten}
    boolean isFull() {
        return full;
    }

    /// {@return how many keys are remembered}
    public int size() {
        return keys.size();
    }

    /// Forgets all keys, because the node has become a primary, or its data set is another one.
    public void clear() {
        keys.clear();
        heap.release(heap.bytes());
        full = false;
    }

    /// Deletes those that have expired, and forgets those that do not expire. Each key is looked at once, if there is time.
    void expire(long unixMs, long budgetNs) {
        long deadlineNs = clockNs.getAsLong() + budgetNs;
        for (int left = keys.size(); left > 0; left--) {
            KeyName key = keys.removeFirst();
            if (stays(key, unixMs)) {
                keys.add(key);
            } else {
                heap.release(KEY_BYTES + key.name().length);
            }
            full = !heap.hasRoom(0);
            if (left % BATCH == 0 && clockNs.getAsLong() - deadlineNs > 0) {
                return;
            }
        }
    }

    private boolean stays(KeyName key, long unixMs) {
        Database database = ctx.keyspace().database(key.database());
        int ref = ctx.finder().findByName(database, key.name());
        if (ref == CommandContext.MISSING || !Entry.expires(ctx.entry(ref))) {
            return false;
        }
        if (unixMs <= Entry.expireAtMs(ctx.entry(ref))) {
            return true;
        }
        ctx.deletes().expire(database, ref, false);
        return false;
    }
}
