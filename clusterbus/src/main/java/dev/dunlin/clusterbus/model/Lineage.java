// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.LogPosition;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The replication histories that a log continues (ADR 142).
///
/// @param forks its own history first, which has no end. Then each earlier one, with the offset up to which the log is the same
public record Lineage(List<LogPosition> forks) {
    /// Older histories are forgotten.
    public static final int FORKS_MAX = 16;

    /// That of a log without a history, and of a primary that announces none.
    public static final Lineage NONE = new Lineage(List.of());

    /// In place of an offset: the log is not known to contain any of a history.
    public static final long UNRELATED = -1;

    public Lineage {
        forks = List.copyOf(forks.subList(0, Math.min(forks.size(), FORKS_MAX)));
    }

    /// @param histories the position of a log, and then where each earlier history has ended
    public static Lineage of(List<LogPosition> histories) {
        var forks = histories.toArray(LogPosition[]::new);
        if (forks.length > 0) {
            forks[0] = new LogPosition(forks[0].history(), Long.MAX_VALUE);
        }
        return new Lineage(List.of(forks));
    }

    /// {@return up to which offset the log is that of `history`, or [#UNRELATED]}
    public long sharedOffset(String history) {
        for (LogPosition fork : forks) {
            if (fork.history().equals(history)) {
                return fork.offset();
            }
        }
        return UNRELATED;
    }

    /// {@return whether this log contains some of the other's own history}
    public boolean continues(Lineage other) {
        return !other.forks.isEmpty() && sharedWith(other) != UNRELATED;
    }

    private long sharedWith(Lineage other) {
        return sharedOffset(other.forks.getFirst().history());
    }

    /// {@return this lineage with all that follows from that of a log which it [#continues]}
    public Lineage through(Lineage earlier) {
        if (!continues(earlier)) {
            return this;
        }
        long shared = sharedWith(earlier);
        var ends = new LinkedHashMap<String, Long>();
        forks.forEach(fork -> ends.merge(fork.history(), fork.offset(), Math::max));
        for (LogPosition fork : earlier.forks) {
            ends.merge(fork.history(), Math.min(shared, fork.offset()), Math::max);
        }
        return new Lineage(
                ends.entrySet().stream()
                        .map(end -> new LogPosition(end.getKey(), end.getValue()))
                        .toList());
    }

    /// Written by hand, because periodic work calls it (ADR 6).
    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof Lineage that) || forks.size() != that.forks.size()) {
            return false;
        }
        for (int i = 0; i < forks.size(); i++) {
            LogPosition mine = forks.get(i);
            LogPosition theirs = that.forks.get(i);
            if (mine.offset() != theirs.offset() || !mine.history().equals(theirs.history())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return forks.hashCode();
    }
}
