// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.feed.FeedPosition;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decides whether the log of an archive continues a backup.
///
/// It does if every slot has followed one feed, from before the snapshots were asked for until the log has passed all of them. Each write
/// is then in the backup exactly if its offset is not above that of its feed's snapshot.
///
/// Pure. Thread: the follower's.
final class BaseRules {
    enum Verdict {
        /// The log has not passed all snapshots yet.
        OPEN,
        CONTINUES,
        /// Slots have migrated or were copied, or a primary was replaced.
        DISTURBED
    }

    private final long changesBefore;
    private final long firstSegment;
    private final Map<String, Long> offsets = new TreeMap<>();
    private Verdict verdict = Verdict.OPEN;
    private long lastSegment;
    private long fromMs;

    /// @param openSegment the number of the segment that gets the next change
    BaseRules(FeedRules rules, long openSegment) {
        changesBefore = rules.changes();
        firstSegment = openSegment;
    }

    /// {@return whether a backup that begins now has a chance}
    static boolean mayBegin(FeedRules rules) {
        return rules.following().equals(SlotSet.ALL)
                && rules.incompleteInSource().isEmpty()
                && rules.feeds().stream().allMatch(feed -> rules.stale(feed).isEmpty());
    }

    Verdict verdict() {
        return verdict;
    }

    /// Called before each segment is closed.
    ///
    /// @param snapshots empty until they have begun
    void check(FeedRules rules, List<LogPosition> snapshots, long openSegment) {
        if (verdict != Verdict.OPEN) {
            return;
        }
        if (rules.changes() != changesBefore) {
            verdict = Verdict.DISTURBED;
            return;
        }
        for (String feed : rules.feeds()) {
            FeedPosition position = requireNonNull(rules.position(feed));
            for (LogPosition snapshot : snapshots) {
                if (snapshot.history().equals(position.history())
                        && snapshot.offset() < position.offset()
                        && offsets.putIfAbsent(feed, snapshot.offset()) == null) {
                    fromMs = Math.max(fromMs, position.timeMs());
                }
            }
        }
        if (!snapshots.isEmpty() && offsets.size() == snapshots.size()) {
            verdict = Verdict.CONTINUES;
            lastSegment = openSegment;
        }
    }

    ArchiveIndex.Base base(String name) {
        return new ArchiveIndex.Base(name, fromMs, firstSegment, lastSegment, offsets);
    }
}
