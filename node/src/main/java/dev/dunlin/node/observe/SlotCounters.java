// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.EnumMap;
import java.util.Map;

/// Counts the commands, time and bytes of each slot.
///
/// Counting costs a little, so it is on only while `cluster-slot-stats-enabled` is set, or for a minute after a request.
///
/// Thread: owned by the node's loop.
public final class SlotCounters {
    private static final long REQUEST_LASTS_MS = 60_000;

    // The fields of `recent`, from the lowest bit. The top bit of each shows that it is full.
    private static final int NANOSECONDS_SHIFT = 10;
    private static final int BYTES_IN_SHIFT = 32;
    private static final int BYTES_OUT_SHIFT = 48;
    private static final long FULL =
            1L << (NANOSECONDS_SHIFT - 1)
                    | 1L << (BYTES_IN_SHIFT - 1)
                    | 1L << (BYTES_OUT_SHIFT - 1)
                    | 1L << (Long.SIZE - 1);
    private static final long NANOSECONDS_LIMIT = 1L << (BYTES_IN_SHIFT - NANOSECONDS_SHIFT - 1);
    private static final long BYTES_LIMIT = 1L << (BYTES_OUT_SHIFT - BYTES_IN_SHIFT - 1);

    /// What is counted for each slot.
    public enum Counter {
        COMMANDS(0, NANOSECONDS_SHIFT),
        NANOSECONDS(NANOSECONDS_SHIFT, BYTES_IN_SHIFT),
        BYTES_IN(BYTES_IN_SHIFT, BYTES_OUT_SHIFT),
        BYTES_OUT(BYTES_OUT_SHIFT, Long.SIZE);

        private final int from;
        private final int to;

        Counter(int from, int to) {
            this.from = from;
            this.to = to;
        }

        private long of(long packed) {
            return packed << (Long.SIZE - to) >>> (Long.SIZE - to + from);
        }
    }

    /// The latest counts of each slot in one word, so that counting touches little memory. Empty until the first command is counted.
    private long[] recent = new long[0];

    /// What has been moved out of `recent`, for each slot.
    private final Map<Counter, long[]> totals = new EnumMap<>(Counter.class);

    private boolean requested;
    private long requestedUntilMs;

    /// Turns counting on for a minute.
    public void request(long steadyMs) {
        requested = true;
        requestedUntilMs = steadyMs + REQUEST_LASTS_MS;
    }

    public boolean isRequested() {
        return requested;
    }

    void tick(long steadyMs) {
        requested &= steadyMs < requestedUntilMs;
    }

    /// Counts one command.
    public void add(int slot, long nanoseconds, long bytesIn, long bytesOut) {
        if (recent.length == 0) {
            recent = new long[Slot.COUNT];
        }
        if (nanoseconds >= NANOSECONDS_LIMIT || (bytesIn | bytesOut) >= BYTES_LIMIT) {
            addToTotals(slot, 1, nanoseconds, bytesIn, bytesOut);
            return;
        }
        long sum =
                recent[slot]
                        + (1
                                | nanoseconds << NANOSECONDS_SHIFT
                                | bytesIn << BYTES_IN_SHIFT
                                | bytesOut << BYTES_OUT_SHIFT);
        if ((sum & FULL) != 0) {
            addToTotals(
                    slot,
                    Counter.COMMANDS.of(sum),
                    Counter.NANOSECONDS.of(sum),
                    Counter.BYTES_IN.of(sum),
                    Counter.BYTES_OUT.of(sum));
            sum = 0;
        }
        recent[slot] = sum;
    }

    private void addToTotals(
            int slot, long commands, long nanoseconds, long bytesIn, long bytesOut) {
        totals(Counter.COMMANDS)[slot] += commands;
        totals(Counter.NANOSECONDS)[slot] += nanoseconds;
        totals(Counter.BYTES_IN)[slot] += bytesIn;
        totals(Counter.BYTES_OUT)[slot] += bytesOut;
    }

    private long[] totals(Counter counter) {
        return totals.computeIfAbsent(counter, _ -> new long[Slot.COUNT]);
    }

    public long get(int slot, Counter counter) {
        return recent.length == 0 ? 0 : totals(counter)[slot] + counter.of(recent[slot]);
    }

    /// Sets the counters of these slots to zero.
    public void reset(SlotSet slots) {
        if (recent.length > 0) {
            slots.forEach(slot -> recent[slot] = 0);
            totals.values().forEach(ofCounter -> slots.forEach(slot -> ofCounter[slot] = 0));
        }
    }
}
