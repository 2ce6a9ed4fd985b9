// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import java.util.ArrayDeque;
import java.util.Iterator;

/// Actions that wait for a commit, other than replies: messages for other nodes, and steps of a hand-over or a slot migration.
///
/// An action waits for all writes up to the end of the turn in which it was added. So it covers the whole transaction or script that it is part of.
///
/// Thread: owned by the node's loop.
final class CommitWaits {
    private static final long UNSET = Long.MAX_VALUE;

    private static final class Wait {
        final long bytes;
        final Runnable action;
        long offset = UNSET;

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

    boolean isEmpty() {
        return waits.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /// Runs the actions that are due, in order. Must not be called in the middle of a command.
    void release(long logOffset, long committed) {
        for (Iterator<Wait> newest = waits.descendingIterator(); newest.hasNext(); ) {
            Wait wait = newest.next();
            if (wait.offset != UNSET) {
                break;
            }
            wait.offset = logOffset;
        }
        while (!waits.isEmpty() && waits.getFirst().offset <= committed) {
            Wait due = waits.removeFirst();
            bytes -= due.bytes;
            due.action.run();
        }
    }

    /// Drops all actions, because their writes may never be committed.
    void clear() {
        waits.clear();
        bytes = 0;
    }
}
