// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.load.replay.ValueRebuild;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Where a [Follower] puts the writes: an archive, a standby, or a file.
///
/// Thread: the follower's.
public interface Sink {
    /// {@return whether the feed of this primary is one of its source}
    default boolean accepts(FeedState feed) {
        return true;
    }

    void add(Change change) throws IOException;

    /// Stores the changes so far together with the cursors of `rules`, if that is due.
    ///
    /// @param marked whether a feed has changed its state since the last call
    void flush(FeedRules rules, boolean marked) throws IOException;

    /// {@return whether [#flush] is due before the changes of another feed are added}
    default boolean isFull() {
        return false;
    }

    /// {@return by slot, the longest command that a copy may have; null if there is no limit} The result may be used by any thread.
    default ValueRebuild.@Nullable Limits requestLimits() throws IOException {
        return null;
    }

    /// {@return whether its changes contain the receipts of requests with ids; see [ReceiptWrites]}
    default boolean takesReceipts() {
        return false;
    }

    /// {@return whether stale slots need their keys} If not, they follow their feed from here on as they are.
    default boolean needsCopies() {
        return true;
    }

    /// The source's primaries have reported again.
    default void onReports(FeedRules rules, LossRules.Source source) {}

    /// {@return the stale slots of a feed that may be copied now}
    default SlotSet replaceable(FeedRules rules, String feed, LossRules.Source source)
            throws IOException {
        return rules.stale(feed);
    }

    /// {@return why these slots must not be replaced by a snapshot with so many keys, or null}
    default @Nullable Advice refusesCopy(FeedRules rules, SlotSet slots, long keys)
            throws IOException {
        return null;
    }

    /// Slots have been copied: from the source, or to a source that is a standby. The sink lacks their data for the
    /// times from `sinceMs` up to `untilMs`.
    default void copied(SlotSet slots, long sinceMs, long untilMs) {}
}
