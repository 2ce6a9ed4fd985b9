// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Makes the ids of one workload. Its clients share the sessions, so a session's requests go to different slots, as with a client library.
///
/// Thread: any.
final class RequestIds {
    /// So many sessions rest before one is used again. A late repeat then often finds its session where it was, and often not.
    private static final int RESTING = 64;

    private final String run;
    private final Deque<Id> finished = new ArrayDeque<>();
    private int names;

    /// @param number its position in the session called `name`; 0 for an application's id
    record Id(String run, int name, long number, long madeMs) {
        boolean isOwn() {
            return number == 0;
        }

        /// {@return the words before a command}
        List<String> prefix() {
            return isOwn()
                    ? List.of("ONCE", "ID", run + "-" + name)
                    : List.of("ONCE", "SEQ", run + "-" + name + ":" + number + ":" + madeMs);
        }

        /// {@return its name in the history}
        String text() {
            return isOwn() ? "o" + name : "s" + name + ":" + number;
        }
    }

    /// @param run differs between the runs on one cluster
    RequestIds(String run) {
        this.run = run;
    }

    synchronized Id own() {
        return new Id(run, names++, 0, 0);
    }

    /// {@return the next id of a session that has no request under way} Its time is that of the harness, whose clock no fault moves.
    synchronized Id ofSession() {
        long nowMs = System.currentTimeMillis();
        if (finished.size() < RESTING) {
            return new Id(run, names++, 1, nowMs);
        }
        Id last = finished.removeFirst();
        return new Id(run, last.name, last.number + 1, nowMs);
    }

    /// The request has its answer, so its session may go on.
    synchronized void finish(Id id) {
        if (!id.isOwn()) {
            finished.addLast(id);
        }
    }
}
