// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/// The samples of one server, one for each interval.
///
/// @param betweenTurnsNanos its CPU time while other servers had their turns
record Measured(
        int intervalSeconds,
        List<Histogram> latencies,
        List<CpuSampler.Used> cpu,
        long betweenTurnsNanos) {
    List<Window> windows(List<Integer> endsSeconds) {
        List<Window> windows = new ArrayList<>();
        int fromSeconds = 0;
        for (int toSeconds : endsSeconds) {
            int from = fromSeconds / intervalSeconds;
            int to = toSeconds / intervalSeconds;
            windows.add(
                    Window.of(
                            fromSeconds,
                            toSeconds,
                            latencies.subList(from, to),
                            cpu.subList(from, to)));
            fromSeconds = toSeconds;
        }
        return windows;
    }

    List<Window> intervals() {
        return windows(
                IntStream.rangeClosed(1, cpu.size()).mapToObj(i -> i * intervalSeconds).toList());
    }
}
