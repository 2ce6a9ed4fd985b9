// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import org.jspecify.annotations.Nullable;

/// The longest operations on the files since the loop last took them, for LATENCY and the stalls.
///
/// Thread: any.
public final class LongestWaits {
    @FunctionalInterface
    public interface Listener {
        /// @param event Redis's name for it in LATENCY; null if it has none
        /// @param tookNs 0 if there was none
        /// @param endNs time of the monotonic clock
        void waited(@Nullable String event, long tookNs, long endNs);
    }

    private static final class Longest {
        private final @Nullable String event;
        private final LongAccumulator longestNs = new LongAccumulator(Math::max, 0);
        private volatile long endNs;

        Longest(@Nullable String event) {
            this.event = event;
        }

        void ended(long tookNs) {
            if (tookNs > longestNs.get()) {
                endNs = System.nanoTime();
                longestNs.accumulate(tookNs);
            }
        }

        void take(Listener listener) {
            listener.waited(event, longestNs.getThenReset(), endNs);
        }
    }

    private final Longest writes = new Longest("aof-write");
    private final Longest syncs = new Longest("aof-fsync-always");
    private final Longest renames = new Longest("aof-rename");
    private final Longest overdueSyncs = new Longest(null);

    LongestWaits() {}

    void wrote(long tookNs) {
        writes.ended(tookNs);
    }

    /// Only for a sync that replies wait for.
    void synced(long tookNs) {
        syncs.ended(tookNs);
    }

    /// For the sync of `everysec`. Writes wait only for the part that goes beyond [AofFeed#HELD_MS_MAX].
    void syncedInBackground(long tookNs) {
        overdueSyncs.ended(tookNs - TimeUnit.MILLISECONDS.toNanos(AofFeed.HELD_MS_MAX));
    }

    /// A rewrite has moved its files into place.
    void renamed(long tookNs) {
        renames.ended(tookNs);
    }

    void take(Listener each) {
        writes.take(each);
        syncs.take(each);
        renames.take(each);
        overdueSyncs.take(each);
    }
}
