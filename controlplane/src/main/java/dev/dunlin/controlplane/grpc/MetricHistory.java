// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.v1.MetricSample;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The latest samples of the cluster's metrics, in memory.
///
/// Thread: any.
final class MetricHistory {
    /// One hour, at one sample in four seconds.
    static final int SAMPLES_MAX = 900;

    private final Deque<MetricSample> samples = new ArrayDeque<>();

    synchronized void add(MetricSample sample) {
        // The clock may have been set back.
        samples.removeIf(old -> old.getTimeMs() >= sample.getTimeMs());
        samples.addLast(sample);
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    synchronized List<MetricSample> after(long unixMs) {
        return samples.stream().filter(sample -> sample.getTimeMs() > unixMs).toList();
    }
}
