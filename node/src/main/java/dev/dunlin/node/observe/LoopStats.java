// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

/// How busy the node's loop is: INFO's fields `eventloop_*`.
///
/// Thread: owned by the node's loop.
public final class LoopStats {
    private static final long NANOS_PER_MICRO = 1000;

    private final RateSampler turnRate = new RateSampler();
    private final RateSampler busyRate = new RateSampler();
    private long turns;
    private long busyNs;
    private long commandNs;

    // What CONFIG RESETSTAT has found; INFO counts from there.
    private long turnsBefore;
    private long busyNsBefore;

    /// Called at each tick, with counters that only rise.
    ///
    /// @param turnsSoFar how often the loop has looked at its sockets
    /// @param busyNsSoFar how long it had something to do
    public void sample(long steadyMs, long turnsSoFar, long busyNsSoFar) {
        turns = turnsSoFar;
        busyNs = busyNsSoFar;
        turnRate.sample(turns, steadyMs);
        busyRate.sample(busyNs, steadyMs);
    }

    /// Adds the time that commands have taken, each with those that it has run.
    public void commandsRan(long spentNs) {
        commandNs += spentNs;
    }

    void reset() {
        turnsBefore = turns;
        busyNsBefore = busyNs;
        commandNs = 0;
    }

    public InfoFacts.Loop facts() {
        double perSecond = turnRate.perSecond();
        return new InfoFacts.Loop(
                turns - turnsBefore,
                (busyNs - busyNsBefore) / NANOS_PER_MICRO,
                commandNs / NANOS_PER_MICRO,
                Math.round(perSecond),
                perSecond == 0
                        ? 0
                        : Math.round(busyRate.perSecond() / perSecond / NANOS_PER_MICRO));
    }
}
