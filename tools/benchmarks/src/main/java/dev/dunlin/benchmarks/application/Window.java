// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import java.util.List;
import org.HdrHistogram.Histogram;

/// What was measured in a part of a run. Latencies count from when a request was due.
///
/// @param cpuSeconds CPU time of all nodes
/// @param compilerSeconds the part of it that JIT compilers took
record Window(
        int fromSeconds,
        int toSeconds,
        long requests,
        double cpuSeconds,
        double compilerSeconds,
        double p50Ms,
        double p99Ms,
        double p999Ms,
        double longestMs) {

    /// {@return the intervals, which last from `fromSeconds` to `toSeconds`, taken together}
    static Window of(
            int fromSeconds, int toSeconds, List<Histogram> latencies, List<CpuSampler.Used> cpu) {
        Histogram all = latencies.getFirst().copy();
        latencies.stream().skip(1).forEach(all::add);
        return new Window(
                fromSeconds,
                toSeconds,
                all.getTotalCount(),
                cpu.stream().mapToLong(CpuSampler.Used::nanos).sum() / 1e9,
                cpu.stream().mapToLong(CpuSampler.Used::compilerNanos).sum() / 1e9,
                all.getValueAtPercentile(50) / 1e6,
                all.getValueAtPercentile(99) / 1e6,
                all.getValueAtPercentile(99.9) / 1e6,
                all.getMaxValue() / 1e6);
    }

    /// {@return CPU time in µs for one request; without requests, for one second}
    double cpuMicros() {
        return micros(cpuSeconds);
    }

    double compilerMicros() {
        return micros(compilerSeconds);
    }

    private double micros(double seconds) {
        return 1e6 * seconds / (requests > 0 ? requests : toSeconds - fromSeconds);
    }
}
