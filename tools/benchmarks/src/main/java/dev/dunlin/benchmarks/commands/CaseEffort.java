// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.time.Duration;

/// How much a run spends on each case.
///
/// @param rounds windows in which each server is measured
/// @param window CPU time of the server and the client in one window
/// @param warmUp the same for the warm-up of a JVM; it gets up to four times as much while it compiles
/// @param batchMax most operations in flight; also the most keys of a data set with small values
/// @param sizeMax larger data sets are cut to this size
/// @param jobsDivisor the whole jobs get this fraction of their data and connections
public record CaseEffort(
        int rounds, Duration window, Duration warmUp, int batchMax, int sizeMax, int jobsDivisor) {
    private static final int BATCH_MAX = 2000;

    /// {@return the effort for figures that are kept}
    public static CaseEffort full() {
        return new CaseEffort(
                5, Duration.ofMillis(8), Duration.ofMillis(120), BATCH_MAX, Integer.MAX_VALUE, 1);
    }

    /// {@return the effort for a first look}
    public static CaseEffort quick() {
        return new CaseEffort(
                3, Duration.ofMillis(3), Duration.ofMillis(25), BATCH_MAX, Integer.MAX_VALUE, 5);
    }

    public CaseEffort withRounds(int wanted) {
        return new CaseEffort(wanted, window, warmUp, batchMax, sizeMax, jobsDivisor);
    }

    /// {@return the data set, cut to this effort's limits}
    Data fit(Data data) {
        return data.size() <= sizeMax && data.keys() <= batchMax
                ? data
                : data.resized(Math.min(data.size(), sizeMax), Math.min(data.keys(), batchMax));
    }
}
