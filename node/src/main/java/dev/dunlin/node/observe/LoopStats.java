// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.function.LongSupplier;

/// How busy the node's loop is: INFO's fields `eventloop_*`.
///
/// Thread: owned by the node's loop.
public final class LoopStats {
    private static final long NANOS_PER_MICRO = 1000;

    /// The busy time comes from a file of the kernel. Reading it at each tick would be a sixth of an idle loop's work.
    private static final long BUSY_SAMPLE_MS = 1000;

    private final LongSupplier busyNs;
    private final RateSampler turnRate = new RateSampler();
    private long turns;
    private long commandNs;

    // The last reading of the busy time, and the average for a turn since the reading before.
    private long sampledMs;
    private long sampledTurns;
    private long sampledBusyNs;
    private long turnNs;

    /// The busy time that INFO has read since the last tick, or -1. So the sum changes at most once in a tick, as the count of turns does.
    private long shownBusyNs = -1;

    // What CONFIG RESETSTAT has found; INFO counts from there.
    private long turnsBefore;
    private long busyNsBefore;

    /// @param busyNs tells how long the loop has had something to do
    LoopStats(LongSupplier busyNs) {
        this.busyNs = busyNs;
    }

    /// Called at each tick.
    ///
    /// @param turnsSoFar how often the loop has looked at its sockets
    public void sample(long steadyMs, long turnsSoFar) {
        turns = turnsSoFar;
        shownBusyNs = -1;
        turnRate.sample(turns, steadyMs);
        if (steadyMs - sampledMs >= BUSY_SAMPLE_MS && turns > sampledTurns) {
            long busyNowNs = busyNs.getAsLong();
            turnNs = (busyNowNs - sampledBusyNs) / (turns - sampledTurns);
            sampledMs = steadyMs;
            sampledTurns = turns;
            sampledBusyNs = busyNowNs;
        }
    }

    /// Adds the time that commands have taken, each with those that it has run.
    public void commandsRan(long spentNs) {
        commandNs += spentNs;
    }

    void reset() {
        turnsBefore = turns;
        busyNsBefore = busyNs.getAsLong();
        shownBusyNs = -1;
        commandNs = 0;
    }

    /// Times are in microseconds, and do not include waiting.
    public void writeInfo(InfoText text) {
        if (shownBusyNs < 0) {
            shownBusyNs = busyNs.getAsLong();
        }
        text.field("eventloop_cycles", turns - turnsBefore)
                .field("eventloop_duration_sum", (shownBusyNs - busyNsBefore) / NANOS_PER_MICRO)
                .field("eventloop_duration_cmd_sum", commandNs / NANOS_PER_MICRO)
                .field("instantaneous_eventloop_cycles_per_sec", Math.round(turnRate.perSecond()))
                .field("instantaneous_eventloop_duration_usec", turnNs / NANOS_PER_MICRO);
    }
}
