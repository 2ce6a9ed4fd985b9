// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Remembers up to where this node's data is known to be committed, so that it notices a primary that lacks such writes (ADR 72).
///
/// A primary knows that from its members, and a replica from its primary's heartbeats. Pure.
final class CommitMarkRules {
    /// While clients write, the stored mark is at most this old.
    private static final long STORE_MS = 1_000;

    private static final String COMMITTED = "committed ";

    /// @param lossesAccepted the count in the shard's record at that time
    private record Mark(long offset, long keys, long unixMs, long lossesAccepted) {}

    private @Nullable Mark mark;
    private boolean changed;
    private long storedMs;
    private long lossesAccepted;

    /// Whether the loss of the writes up to the mark has been reported.
    private boolean reported;

    /// @param lines those of [#lines]; others are ignored
    /// @throws IllegalArgumentException if one is damaged
    CommitMarkRules(List<String> lines) {
        for (String line : lines) {
            if (line.startsWith(COMMITTED)) {
                Fields fields = Fields.parse(line.substring(COMMITTED.length()));
                mark =
                        new Mark(
                                fields.number("offset"),
                                fields.number("keys"),
                                fields.number("counted"),
                                fields.number("losses-accepted"));
                reported = fields.flag("reported");
            }
        }
    }

    /// {@return what must survive a restart}
    List<String> lines() {
        return mark == null
                ? List.of()
                : List.of(
                        COMMITTED
                                + new Fields()
                                        .add("offset", mark.offset)
                                        .add("keys", mark.keys)
                                        .add("counted", mark.unixMs)
                                        .add("losses-accepted", mark.lossesAccepted)
                                        .add("reported", reported)
                                        .encode());
    }

    /// {@return the end of the last write that is known to be committed, or 0}
    long offset() {
        return mark == null ? 0 : mark.offset;
    }

    /// @param record that of the node's shard, or null
    /// @param committedOffset the end of the last committed write that the node has; negative if it cannot tell now
    /// @return whether [#lines] must be stored
    boolean tick(@Nullable ShardRecord record, long committedOffset, long keys, long unixMs) {
        if (record == null || !record.lossless()) {
            return clear();
        }
        lossesAccepted = record.lossesAccepted();
        boolean isNews =
                committedOffset > offset()
                        || (mark != null && committedOffset == mark.offset && isGivenUp(mark));
        if (isNews) {
            mark = new Mark(committedOffset, keys, unixMs, lossesAccepted);
            reported = false;
            changed = true;
        }
        if (!changed || Math.abs(unixMs - storedMs) < STORE_MS) {
            return false;
        }
        changed = false;
        storedMs = unixMs;
        return true;
    }

    private boolean isGivenUp(Mark known) {
        return known.lossesAccepted != lossesAccepted;
    }

    /// The primary lacks writes before the mark.
    ///
    /// @param dataMs the Unix time of this node's data
    /// @return the loss, unless it was reported before, or an operator has accepted it
    Optional<RestartLoss> lost(SlotSet slots, long dataMs, List<KnownCopy> copies) {
        if (mark == null || reported || isGivenUp(mark)) {
            return Optional.empty();
        }
        reported = true;
        return Optional.of(
                new RestartLoss(
                        Math.max(dataMs, mark.unixMs),
                        slots,
                        0,
                        mark.keys,
                        mark.unixMs,
                        0,
                        false,
                        copies,
                        0,
                        RestartLoss.Kind.OLDER_PRIMARY));
    }

    /// The data is replaced, or no longer that of a lossless shard. {@return whether [#lines] has changed}
    boolean clear() {
        boolean hadMark = mark != null;
        mark = null;
        changed = false;
        return hadMark;
    }
}
