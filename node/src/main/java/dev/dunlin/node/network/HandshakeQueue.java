// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.node.loop.NextTurn;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Spreads the TLS handshakes of clients over the loop's turns, so that connected clients are served meanwhile. It also
/// ends those that take too long. [HandshakeRules] decides both.
///
/// A connection has at most one entry, so `maxclients` limits the queue.
///
/// Thread: owned by the node's loop.
final class HandshakeQueue {
    private final NodeLoop loop;
    private final LongSupplier nowNs;
    private final HandshakeRules rules = new HandshakeRules();

    // In one queue, no handshake would end before all have begun.
    private final SequencedSet<Entry> fresh = new LinkedHashSet<>();
    private final SequencedSet<Entry> begun = new LinkedHashSet<>();

    private boolean scheduled;

    HandshakeQueue(NodeLoop loop, LongSupplier nowNs) {
        this.loop = loop;
        this.nowNs = nowNs;
        // SCRIPT KILL may come over a new connection.
        loop.duringLongTasks(this::runSteps);
    }

    /// Starts the time limit of a handshake.
    ///
    /// @param step processes what the peer has sent so far
    /// @param timeOut closes the connection
    Entry add(Runnable step, Runnable timeOut) {
        var entry = new Entry(step, timeOut);
        entry.startPeriod(1);
        return entry;
    }

    private boolean isEmpty() {
        return fresh.isEmpty() && begun.isEmpty();
    }

    private boolean hasTime() {
        return rules.hasTime(loop.turns(), nowNs.getAsLong());
    }

    private void runSteps() {
        while (!isEmpty() && hasTime()) {
            runFirst(begun);
            runFirst(fresh);
        }
    }

    private static void runFirst(SequencedSet<Entry> queue) {
        if (!queue.isEmpty()) {
            queue.getFirst().run();
        }
    }

    private void schedule() {
        if (!scheduled && !isEmpty()) {
            scheduled = true;
            // A step may run commands, like the handler of a socket. So it is no task of NodeLoop.
            NextTurn.run(
                    loop.eventLoop(),
                    () -> {
                        scheduled = false;
                        runSteps();
                        schedule();
                    });
        }
    }

    /// One handshake.
    final class Entry {
        private final Runnable step;
        private final Runnable timeOut;
        private boolean hasBegun;
        private @Nullable Timer deadline;

        private Entry(Runnable step, Runnable timeOut) {
            this.step = step;
            this.timeOut = timeOut;
        }

        /// Runs the step now, or in a later turn.
        void submit() {
            if (isEmpty() && hasTime()) {
                run();
            } else {
                queue().add(this);
                schedule();
            }
        }

        /// Runs the step now.
        void run() {
            queue().remove(this);
            hasBegun = true;
            long startNs = nowNs.getAsLong();
            step.run();
            rules.onStep(startNs, nowNs.getAsLong());
        }

        boolean hasBegun() {
            return hasBegun;
        }

        /// Called when the handshake has succeeded or failed.
        void remove() {
            queue().remove(this);
            if (deadline != null) {
                deadline.cancel();
            }
        }

        private SequencedSet<Entry> queue() {
            return hasBegun ? begun : fresh;
        }

        private void startPeriod(int number) {
            long workedBeforeNs = rules.workedNs();
            deadline =
                    loop.timer(
                            HandshakeRules.PERIOD_MS,
                            () -> {
                                if (rules.extendsLimit(
                                        number, workedBeforeNs, queue().contains(this))) {
                                    startPeriod(number + 1);
                                } else {
                                    timeOut.run();
                                }
                            });
        }
    }
}
