// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.controlplane.workflow.journal.BackoffLimits;
import java.util.ArrayDeque;
import java.util.Deque;

/// Decides how long a slot migration pauses because latency or replica lag has risen.
///
/// The pause is a multiple of the time that the migration has just worked. The multiple doubles while a limit is exceeded, and
/// halves otherwise. It is limited, so a migration that is to relieve an overloaded shard always ends.
///
/// Thread: that of the workflow.
final class Backoff {
    private static final int FACTOR_MAX = 4;
    private static final long PAUSE_NS_MAX = 10_000_000_000L;

    /// The median of so many latencies counts, so that one slow answer changes nothing.
    private static final int SAMPLES = 5;

    private final BackoffLimits limits;
    private final Deque<Long> latenciesNs = new ArrayDeque<>();
    private long bestNs = Long.MAX_VALUE;
    private int factor;
    private String reason = "";

    Backoff(BackoffLimits limits) {
        this.limits = limits;
    }

    /// Takes account of one measurement.
    void observe(long latencyNs, long lagBytes) {
        bestNs = Math.min(bestNs, latencyNs);
        latenciesNs.addLast(latencyNs);
        if (latenciesNs.size() > SAMPLES) {
            latenciesNs.removeFirst();
        }
        long riseMs =
                (latenciesNs.stream().sorted().toList().get((latenciesNs.size() - 1) / 2) - bestNs)
                        / 1_000_000;
        boolean slow = limits.latencyRiseMs() > 0 && riseMs > limits.latencyRiseMs();
        boolean lags = limits.replicaLagBytes() > 0 && lagBytes > limits.replicaLagBytes();
        if (slow || lags) {
            factor = Math.clamp(2L * factor, 1, FACTOR_MAX);
            reason =
                    slow
                            ? "latency has risen by " + riseMs + " ms"
                            : "a replica lags by " + lagBytes + " bytes";
        } else {
            factor /= 2;
        }
    }

    /// {@return how long to pause after working for so long}
    long pauseNs(long workedNs) {
        return Math.min(PAUSE_NS_MAX, factor * workedNs);
    }

    /// {@return which limit was exceeded last}
    String reason() {
        return reason;
    }
}
