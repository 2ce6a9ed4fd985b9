// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.engine.InDoubtWrites;
import java.util.ArrayDeque;
import java.util.Iterator;

/// Actions that wait for a commit, other than replies: messages for other nodes, and steps of a hand-over or a slot migration.
///
/// An action waits for all writes up to the end of the turn in which it was added. So it covers the whole transaction or script that it is part of.
///
/// Thread: owned by the node's loop.
final class CommitWaits {
    private static final long UNSET = Long.MAX_VALUE;
    private static final int CURRENT = -1;

    private static final class Wait {
        final long bytes;
        final Runnable action;
        long offset = UNSET;
        int period = CURRENT;
        boolean needsCommit = true;

        Wait(long bytes, Runnable action) {
            this.bytes = bytes;
            this.action = action;
        }
    }

    private final ArrayDeque<Wait> waits = new ArrayDeque<>();
    private long bytes;

    /// @param actionBytes how much memory the action keeps
    void add(long actionBytes, Runnable action) {
        waits.add(new Wait(actionBytes, action));
        bytes += actionBytes;
    }

    /// Adds an action that waits only for the actions before it.
    void addBehind(long actionBytes, Runnable action) {
        add(actionBytes, action);
        waits.getLast().needsCommit = false;
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /// Runs the actions that are due, in order. Must not be called in the middle of a command.
    void release(long logOffset, long committed) {
        setOffsets(logOffset);
        while (!waits.isEmpty()
                && waits.getFirst().period == CURRENT
                && waits.getFirst().offset <= committed) {
            takeFirst().action.run();
        }
    }

    /// The writes of all present actions are in doubt. [#settle] runs or drops them, and later actions wait behind them.
    void periodEnded(int period, long logOffset) {
        setOffsets(logOffset);
        for (Wait wait : waits) {
            wait.period = wait.period == CURRENT ? period : wait.period;
        }
    }

    /// Runs the actions of ended periods whose writes are committed, in order, and drops those whose writes are given up.
    void settle(InDoubtWrites writes) {
        while (!waits.isEmpty() && waits.getFirst().period != CURRENT) {
            var outcome = writes.outcome(waits.getFirst().period, waits.getFirst().offset);
            if (outcome == InDoubtWrites.Outcome.IN_DOUBT) {
                return;
            }
            Wait first = takeFirst();
            if (outcome == InDoubtWrites.Outcome.COMMITTED) {
                first.action.run();
            }
        }
    }

    private Wait takeFirst() {
        Wait first = waits.removeFirst();
        bytes -= first.bytes;
        return first;
    }

    private void setOffsets(long logOffset) {
        for (Iterator<Wait> newest = waits.descendingIterator(); newest.hasNext(); ) {
            Wait wait = newest.next();
            if (wait.offset != UNSET) {
                break;
            }
            wait.offset = wait.needsCommit ? logOffset : CommitTracker.NOTHING;
        }
    }

    /// Drops the actions that wait for more than `committed`. Call this right after [#release].
    ///
    /// @return how many they were
    int dropUncommitted(long committed) {
        int before = waits.size();
        waits.removeIf(wait -> wait.offset > committed);
        bytes = waits.stream().mapToLong(wait -> wait.bytes).sum();
        return before - waits.size();
    }

    /// Drops all actions, because their writes may never be committed.
    void clear() {
        waits.clear();
        bytes = 0;
    }
}
