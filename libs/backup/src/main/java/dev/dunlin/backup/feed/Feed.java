// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// What [FeedRules] know about one feed.
///
/// Thread: the follower's.
final class Feed {
    /// Slots that have already got a part of the feed that is being read again for others.
    record Ahead(SlotSet slots, FeedPosition position) {}

    /// The replication id in which the offsets count. It changes only when a connection begins.
    String history;

    /// The end of the last record that was read. A connection continues here.
    ///
    /// Invariant: it rises with each record. Only [#continueIn] lowers it, and never below `persistedOffset`.
    long offset;

    /// The end of the last record that the source's files keep too. Later records, such as idle marks, change no data.
    /// So a log that ends between this and `offset` lacks no write, and is no fork.
    ///
    /// Invariant: `persistedOffset <= offset`, and it never decreases.
    private long persistedOffset;

    /// The database that is selected at `offset`. A log that is continued does not repeat its SELECT.
    int database;

    /// The Unix time that the next writes get; 0 until one is known.
    ///
    /// Invariant: it never decreases, even if a clock does. It is not below the time at which a slot of `following` has
    /// left another feed.
    long timeMs;

    /// The slots that the log owns at `offset`. Two feeds may claim a slot, because each is read at its own pace.
    SlotSet claimed;

    /// The slots that have all writes of this feed so far, and get the next ones.
    ///
    /// Invariant: no other feed's `following` has one of them.
    SlotSet following = SlotSet.EMPTY;

    /// The stamp of the newest arrival that the log has at `offset`; 0 until a mark has been read.
    long arrivalStamp;

    /// An entry ends when the feed has been read up to its `persistedOffset`.
    private final List<Ahead> ahead = new ArrayList<>();

    /// Invariant: the union of the slots of `ahead`.
    private SlotSet skipped = SlotSet.EMPTY;

    Feed(FeedPosition position) {
        history = position.history();
        offset = position.offset();
        persistedOffset = position.persistedOffset();
        database = position.database();
        timeMs = position.timeMs();
        claimed = position.claimed();
    }

    FeedPosition position() {
        return new FeedPosition(history, offset, persistedOffset, database, timeMs, claimed);
    }

    /// {@return the position of a slot, which may be ahead}
    FeedPosition positionOf(int slot) {
        return ahead.stream()
                .filter(each -> each.slots().contains(slot))
                .map(Ahead::position)
                .findAny()
                .orElseGet(this::position);
    }

    /// {@return which writes these slots have, if they follow this feed}
    List<SlotOrigin> originsOf(String id, SlotSet slots) {
        List<SlotOrigin> origins = new ArrayList<>();
        for (Ahead each : ahead) {
            FeedPosition at = each.position();
            origins.add(
                    new SlotOrigin(
                            each.slots().intersect(slots),
                            id,
                            new LogPosition(at.history(), at.persistedOffset())));
        }
        origins.add(
                new SlotOrigin(
                        slots.minus(skipped), id, new LogPosition(history, persistedOffset)));
        origins.removeIf(origin -> origin.slots().isEmpty());
        return origins;
    }

    List<Ahead> ahead() {
        return ahead;
    }

    /// {@return the slots for which the next record is nothing new}
    SlotSet skipped() {
        return skipped;
    }

    void addAhead(SlotSet slots, FeedPosition position) {
        ahead.add(new Ahead(slots, position));
        skipped = skipped.union(slots);
    }

    void removeAhead(Predicate<Ahead> ended) {
        if (ahead.removeIf(ended)) {
            skipped = ahead.stream().map(Ahead::slots).reduce(SlotSet.EMPTY, SlotSet::union);
        }
    }

    /// Goes on in the present history of a log that has all writes so far.
    void continueIn(FeedState log) {
        offset = Math.min(offset, log.endOf(history));
        history = log.history();
        Invariant.check(
                persistedOffset <= offset, "a feed continues in a log that lacks its writes");
    }

    /// @param persisted whether files keep the record
    void advance(long endOffset, boolean persisted) {
        Invariant.check(endOffset > offset, "a record of a feed is read twice");
        offset = endOffset;
        persistedOffset = persisted ? endOffset : persistedOffset;
        if (!ahead.isEmpty()) {
            removeAhead(each -> each.position().persistedOffset() <= endOffset);
        }
    }
}
