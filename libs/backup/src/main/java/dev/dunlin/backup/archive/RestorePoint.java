// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedMarks;
import java.util.List;
import java.util.Optional;

/// How far the log of an archive is replayed. All times are Unix times in milliseconds. Pure.
///
/// @param timeMs the time that users are told
/// @param lastMarkMs the newest time that a replayed change may have
record RestorePoint(ArchiveIndex.Base base, long timeMs, long lastMarkMs) {
    static final long WHOLE_LOG = Long.MAX_VALUE;

    /// {@return the point that has no write after this time; empty if the archive lacks the time}
    ///
    /// The writes of one step all have the time of the first. So a step counts only if it has ended.
    static Optional<RestorePoint> at(ArchiveIndex index, long timeMs) {
        return index.restorable().stream()
                .filter(interval -> interval.contains(timeMs))
                .findFirst()
                .map(_ -> timeMs - FeedMarks.TIME_STEP_MS + 1)
                .map(markMs -> new RestorePoint(index.baseFor(markMs), timeMs, markMs));
    }

    /// {@return the newest time that all shards have}
    static Optional<RestorePoint> latest(ArchiveIndex index) {
        return lastEnd(index, Long.MAX_VALUE);
    }

    /// {@return the same as [#at], or else the newest earlier time that all shards have}
    static Optional<RestorePoint> atOrBefore(ArchiveIndex index, long timeMs) {
        return at(index, timeMs).or(() -> lastEnd(index, timeMs));
    }

    private static Optional<RestorePoint> lastEnd(ArchiveIndex index, long limitMs) {
        return index.restorable().reversed().stream()
                .filter(interval -> interval.untilMs() <= limitMs)
                .findFirst()
                .map(interval -> interval.untilMs() - 1)
                .map(timeMs -> new RestorePoint(index.baseFor(timeMs), timeMs, timeMs));
    }

    /// {@return the point with every write of these slots} If the log ends in the middle of a new copy of them, it is the [#latest] time.
    static Optional<RestorePoint> endOf(ArchiveIndex index, SlotSet slots) {
        if (index.bases().isEmpty()) {
            return Optional.empty();
        }
        List<Cursor> cursors = Cursor.parse(index.cursor());
        var rules = new FeedRules(cursors);
        boolean copying =
                rules.incompleteInSource().intersects(slots)
                        || cursors.stream()
                                .flatMap(cursor -> cursor.stopped().stream())
                                .anyMatch(
                                        stop -> !stop.complete() && stop.slots().intersects(slots));
        return copying
                ? latest(index)
                : Optional.of(
                        new RestorePoint(index.bases().getLast(), rules.timeMs(slots), WHOLE_LOG));
    }
}
