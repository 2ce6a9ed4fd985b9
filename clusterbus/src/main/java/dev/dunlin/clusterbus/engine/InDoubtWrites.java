// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.Lineage;
import java.util.Arrays;

/// Finds out what has become of the writes that a lossless primary could not commit itself (ADR 142).
///
/// Each write belongs to a *period*, which ends when the primary loses its term or is cut off. Its uncommitted writes are then *in
/// doubt*. One of them is committed when some primary has committed a log that contains the period's history up to that write. The
/// node gives it up when that can no longer be shown, or after a node timeout.
///
/// Thread: the data node's. It is pure, so the simulation runs it too.
public final class InDoubtWrites {
    /// A longer gap between two ticks is a freeze, unless it is within a third of the node timeout.
    private static final long GAP_MS_MAX = 250;

    /// What is known about a write of a period that has ended.
    public enum Outcome {
        COMMITTED,
        IN_DOUBT,
        /// It is undone, or this node will never know.
        GIVEN_UP
    }

    private static final class Period {
        String history = "";
        long endOffset;

        /// Invariant: `committed` only rises, and `possible` only falls. The writes between them are in doubt.
        long committed = CommitTracker.NOTHING;

        long possible = CommitTracker.NOTHING;
        long waitedMs;

        boolean isInDoubt() {
            return committed < possible;
        }
    }

    private final Period[] periods;
    private int current;
    private boolean hasAny;
    private long revision;
    private long tickMs;

    /// @param periodsMax after so many periods, their numbers are used again
    public InDoubtWrites(int periodsMax) {
        periods = new Period[periodsMax];
        Arrays.setAll(periods, _ -> new Period());
    }

    /// {@return the number of the period to which new writes belong}
    public int period() {
        return current;
    }

    /// {@return the number of the period that has ended last}
    public int lastPeriod() {
        return Math.floorMod(current - 1, periods.length);
    }

    /// {@return the end of the log when that period ended}
    public long lastOffset() {
        return periods[lastPeriod()].endOffset;
    }

    /// {@return whether any write is in doubt}
    public boolean hasAny() {
        return hasAny;
    }

    /// {@return a number that rises whenever an [#outcome] may have changed}
    public long revision() {
        return revision;
    }

    /// @param period one that has ended
    /// @param offset the end of the write in the log
    public Outcome outcome(int period, long offset) {
        Period ended = periods[period];
        if (offset <= ended.committed) {
            return Outcome.COMMITTED;
        }
        return offset <= ended.possible ? Outcome.IN_DOUBT : Outcome.GIVEN_UP;
    }

    /// Ends the current period, and begins the next.
    ///
    /// @param history the replication id of the log
    /// @param committed up to where this node has committed it
    public void endPeriod(String history, long logOffset, long committed) {
        Period ended = periods[current];
        ended.history = history;
        ended.endOffset = logOffset;
        ended.committed = committed;
        ended.possible = logOffset;
        ended.waitedMs = 0;
        current = (current + 1) % periods.length;
        changed();
    }

    /// Takes what the shard's primary says, which may be this node.
    ///
    /// A primary that has not committed its log up to the fork decides nothing about the rest: it may yet be replaced by a node with
    /// more, or with less.
    public void learn(CommittedLog log) {
        if (log.offset() < 0) {
            return;
        }
        for (Period period : periods) {
            if (period.isInDoubt()) {
                long fork = log.lineage().sharedOffset(period.history);
                boolean isFinal = fork == Lineage.UNRELATED || log.offset() >= fork;
                narrow(period, Math.min(fork, log.offset()), isFinal);
            }
        }
    }

    /// Call this about ten times a second. The time of a freeze does not count.
    public void tick(long nodeTimeoutMs, long nowMs) {
        long gapMs = nowMs - tickMs;
        tickMs = nowMs;
        if (!hasAny || gapMs > Math.max(GAP_MS_MAX, nodeTimeoutMs / 3)) {
            return;
        }
        for (Period period : periods) {
            period.waitedMs += gapMs;
            if (period.isInDoubt() && period.waitedMs >= nodeTimeoutMs) {
                narrow(period, period.committed, true);
            }
        }
    }

    private void narrow(Period period, long committed, boolean isFinal) {
        if (committed > period.committed || isFinal) {
            period.committed = Math.clamp(committed, period.committed, period.possible);
            period.possible = isFinal ? period.committed : period.possible;
            changed();
        }
    }

    private void changed() {
        revision++;
        hasAny = false;
        for (Period period : periods) {
            hasAny |= period.isInDoubt();
        }
    }
}
