// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.LogPosition;
import dev.dunlin.base.feed.SlotOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// What [FeedRules] know about one feed.
final class Feed {
    /// Slots that have already got a part of the feed that is being read again for others.
    record Ahead(SlotSet slots, FeedPosition position) {}

    String history;
    long offset;
    long written;
    int database;
    long timeMs;
    SlotSet claimed;

    /// The slots that have all writes of this feed so far, and get the next ones.
    SlotSet following = SlotSet.EMPTY;

    private final List<Ahead> ahead = new ArrayList<>();
    private SlotSet skipped = SlotSet.EMPTY;

    Feed(FeedPosition position) {
        history = position.history();
        offset = position.offset();
        written = position.written();
        database = position.database();
        timeMs = position.timeMs();
        claimed = position.claimed();
    }

    FeedPosition position() {
        return new FeedPosition(history, offset, written, database, timeMs, claimed);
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
                            new LogPosition(at.history(), at.written())));
        }
        origins.add(new SlotOrigin(slots.minus(skipped), id, new LogPosition(history, written)));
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

    /// @param kept whether files keep the record
    void advance(long endOffset, boolean kept) {
        offset = endOffset;
        written = kept ? endOffset : written;
        if (!ahead.isEmpty()) {
            removeAhead(each -> each.position().written() <= endOffset);
        }
    }
}
