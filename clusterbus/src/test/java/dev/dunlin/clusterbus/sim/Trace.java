// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

/// A running hash of everything that happened, and its last lines as text for a failure report.
public final class Trace {
    private static final int LINES_MAX = 400;

    /// Formatted only if somebody reads it.
    private record Line(long micros, String who, String what) {
        String text() {
            return String.format("%9.3f %s %s", micros / 1e6, who, what);
        }
    }

    private final Deque<Line> lines = new ArrayDeque<>();
    final boolean verbose;
    private long hash = 1;

    Trace(boolean verbose) {
        this.verbose = verbose;
    }

    void add(long... values) {
        for (long value : values) {
            hash = (hash ^ value) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
    }

    void say(SimClock clock, String who, String what) {
        var line = new Line(clock.nowMicros() - SimClock.START_MS * 1000, who, what);
        if (verbose) {
            System.out.println(line.text());
        }
        if (lines.size() >= LINES_MAX) {
            lines.removeFirst();
        }
        lines.addLast(line);
    }

    /// {@return a hash that is equal for equal runs}
    public long hash() {
        return hash;
    }

    /// {@return the last lines}
    public String tail() {
        return lines.stream().map(Line::text).collect(Collectors.joining("\n"));
    }
}
