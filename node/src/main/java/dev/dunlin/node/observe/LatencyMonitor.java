// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The events that kept the node from serving for `latency-monitor-threshold` or longer, by kind.
///
/// Kinds have Redis's names: `command` and `fast-command`, depending on the command's own flag, `expire-cycle`, `aof-write` and others.
/// `commit` is Dunlin's own.
///
/// Thread: owned by the node's loop.
public final class LatencyMonitor {
    /// How many samples are kept of each kind.
    private static final int SAMPLES_MAX = 160;

    /// @param timeSeconds Unix time; of several events within one second only the longest is kept
    public record Sample(long timeSeconds, long latencyMs) {}

    /// Everything that is known about one kind of event.
    public static final class Event {
        private final ArrayDeque<Sample> samples = new ArrayDeque<>();
        private long allTimeMaxMs;

        /// {@return the samples, the oldest first}
        public List<Sample> samples() {
            return new ArrayList<>(samples);
        }

        public Sample latest() {
            return samples.getLast();
        }

        public long allTimeMaxMs() {
            return allTimeMaxMs;
        }

        private void add(long timeSeconds, long latencyMs) {
            allTimeMaxMs = Math.max(allTimeMaxMs, latencyMs);
            Sample last = samples.peekLast();
            if (last != null && last.timeSeconds == timeSeconds) {
                if (latencyMs > last.latencyMs) {
                    samples.removeLast();
                    samples.addLast(new Sample(timeSeconds, latencyMs));
                }
                return;
            }
            samples.addLast(new Sample(timeSeconds, latencyMs));
            if (samples.size() > SAMPLES_MAX) {
                samples.removeFirst();
            }
        }
    }

    private final Map<String, Event> events = new TreeMap<>();

    public void add(String event, long timeSeconds, long latencyMs) {
        events.computeIfAbsent(event, first -> new Event()).add(timeSeconds, latencyMs);
    }

    /// @param thresholdMs `latency-monitor-threshold`
    public void addIfSlow(String event, long spentNs, long thresholdMs, long unixMs) {
        long spentMs = TimeUnit.NANOSECONDS.toMillis(spentNs);
        if (thresholdMs > 0 && spentMs >= thresholdMs) {
            add(event, unixMs / 1000, spentMs);
        }
    }

    /// {@return all events by the name of their kind}
    public Map<String, Event> events() {
        return events;
    }

    public @Nullable Event event(String name) {
        return events.get(name);
    }

    /// Forgets one kind of event.
    ///
    /// @return whether there were any
    public boolean reset(String event) {
        return events.remove(event) != null;
    }
}
