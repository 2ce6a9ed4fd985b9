// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.time.Duration;

/// How much a run spends on each case.
///
/// @param rounds windows in which each server is measured
/// @param window CPU time of the server and the client in one window
/// @param warmUp the same for the warm-up of a JVM; it gets up to four times as much while it compiles
/// @param batchMax most operations in flight
/// @param jobsDivisor the whole jobs get this fraction of their data and connections
record CaseEffort(int rounds, Duration window, Duration warmUp, int batchMax, int jobsDivisor) {
    private static final int BATCH_MAX = 2000;

    /// {@return the effort for figures that are kept}
    static CaseEffort full() {
        return new CaseEffort(5, Duration.ofMillis(6), Duration.ofMillis(100), BATCH_MAX, 1);
    }

    /// {@return the effort for a first look} It also suffices for growth, where only large factors matter.
    static CaseEffort quick() {
        return new CaseEffort(3, Duration.ofMillis(3), Duration.ofMillis(25), BATCH_MAX, 5);
    }

    CaseEffort withRounds(int wanted) {
        return new CaseEffort(wanted, window, warmUp, batchMax, jobsDivisor);
    }

    /// {@return the rounds of a start and of a sync, which take seconds each}
    int jobRounds() {
        return Math.max(1, rounds - 2);
    }
}
