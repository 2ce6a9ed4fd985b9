// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps the requests of one slot, or of one node's connection, in order while some are sent again.
///
/// After a failure, nothing is sent until all attempts have ended. The next round sends all that waits, oldest first, and later requests wait until
/// that round has ended without a failure.
///
/// Thread: the sender's, except for [#interrupt].
final class Lane<R> {
    record Place<R>(R request, long number, boolean isBarrier) {}

    private static final long MAX_PAUSE_MS = 200;

    private final Queue<Place<R>> waiting =
            new PriorityQueue<>(Comparator.comparingLong(Place::number));
    private volatile boolean interrupted;
    private long newest;
    private long roundEnd = Long.MAX_VALUE;
    private int underWay;
    private boolean barrierUnderWay;
    private long pauseMs = 5;
    private boolean pausing;

    void add(R request, boolean isBarrier) {
        waiting.add(new Place<>(request, ++newest, isBarrier));
    }

    /// {@return the request to send now, if any}
    @Nullable Place<R> next() {
        Place<R> first = waiting.peek();
        if (first == null || interrupted || barrierUnderWay) {
            return null;
        }
        if (underWay > 0 && (first.isBarrier || first.number > roundEnd)) {
            return null;
        }
        if (first.number > roundEnd) {
            roundEnd = Long.MAX_VALUE;
        }
        underWay++;
        barrierUnderWay = first.isBarrier;
        return waiting.remove();
    }

    /// Called by the thread that sees a failure, at once, so that no later request goes first on a new channel.
    void interrupt() {
        interrupted = true;
    }

    void ended(Place<R> place, boolean resend) {
        underWay--;
        barrierUnderWay = false;
        if (resend) {
            interrupted = true;
            waiting.add(place);
        }
    }

    /// {@return after how long to call `endPause`, or 0 if no pause begins}
    long beginPauseMs() {
        if (!interrupted || pausing) {
            return 0;
        }
        pausing = true;
        pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS);
        return pauseMs;
    }

    /// {@return the waiting requests that are overdue, which leave the lane}
    List<R> endPause(Predicate<R> isOverdue) {
        pausing = false;
        List<R> overdue = new ArrayList<>();
        waiting.removeIf(place -> isOverdue.test(place.request) && overdue.add(place.request));
        if (underWay == 0) {
            interrupted = false;
            roundEnd = newest;
        }
        return overdue;
    }

    boolean isIdle() {
        return underWay == 0 && waiting.isEmpty() && !pausing;
    }
}
