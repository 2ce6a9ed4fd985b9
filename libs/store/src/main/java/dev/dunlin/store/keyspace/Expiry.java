// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import java.util.function.LongSupplier;

/// Finds expired keys that no client accesses.
///
/// It cycles through the list of expiring keys of each database, one batch at a time. As long as more than a few percent of a
/// batch had expired it continues immediately, until its time is up. The next run continues where this one stopped.
///
/// Thread: owned by the node's loop.
public final class Expiry {
    /// Receives the expired keys.
    @FunctionalInterface
    public interface Target {
        /// Deletes an expired entry.
        ///
        /// @return whether it was still in its database
        boolean expired(Database database, int ref);
    }

    private static final int BATCH = 20;
    private static final int BATCH_PER_EFFORT = 5;
    private static final int STALE_PERCENT_MAX = 10;

    private final Keyspace keyspace;
    private final LongSupplier clockNs;

    /// By database: the position in its list at which to continue. It goes downwards, because the last entry fills the place of a
    /// deleted one.
    private final int[] positions;

    private int nextDatabase;

    /// @param clockNs a monotonic clock
    public Expiry(Keyspace keyspace, LongSupplier clockNs) {
        this.keyspace = keyspace;
        this.clockNs = clockNs;
        this.positions = new int[keyspace.databases()];
    }

    /// Visits expiring keys for up to `budgetNs`.
    ///
    /// @param unixMs Unix time
    /// @param effort 1 to 10 (`active-expire-effort`). More effort means larger batches, and a smaller share of expired keys at
    /// which to stop
    /// @return whether time ran out before it was done
    public boolean run(long unixMs, int effort, long budgetNs, Target target) {
        long deadlineNs = clockNs.getAsLong() + budgetNs;
        for (int i = 0; i < positions.length; i++) {
            Database database = keyspace.database(nextDatabase);
            if (!runDatabase(database, unixMs, effort, deadlineNs, target)) {
                return true;
            }
            nextDatabase = (nextDatabase + 1) % positions.length;
        }
        return false;
    }

    /// {@return whether the database was done before time ran out}
    private boolean runDatabase(
            Database database, long unixMs, int effort, long deadlineNs, Target target) {
        int batch = BATCH + BATCH_PER_EFFORT * (effort - 1);
        int stalePercentMax = STALE_PERCENT_MAX - (effort - 1);
        int left = database.expiringCount();
        while (left > 0) {
            int visited = Math.min(batch, left);
            int expired = 0;
            for (int i = 0; i < visited && database.expiringCount() > 0; i++) {
                if (visitNext(database, unixMs, target)) {
                    expired++;
                }
            }
            left -= visited;
            if (expired * 100 <= visited * stalePercentMax) {
                return true;
            }
            if (clockNs.getAsLong() - deadlineNs >= 0) {
                return left == 0;
            }
        }
        return true;
    }

    private boolean visitNext(Database database, long unixMs, Target target) {
        int position = positions[database.number()];
        if (position <= 0 || position > database.expiringCount()) {
            position = database.expiringCount();
        }
        positions[database.number()] = --position;
        int ref = database.expiringAt(position);
        Allocator allocator = keyspace.allocator();
        return unixMs > Entry.expireAtMs(allocator.address(ref)) && target.expired(database, ref);
    }
}
