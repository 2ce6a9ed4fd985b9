// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.clusterbus.model.Slot;
import dev.dunlin.clusterbus.model.SlotSet;
import java.util.Arrays;

/// Counts the commands, time and bytes of each slot.
///
/// Counting costs a little, so it is on only while `cluster-slot-stats-enabled` is set, or for a minute after a request.
///
/// Thread: owned by the node's loop.
public final class SlotCounters {
    private static final long REQUEST_LASTS_MS = 60_000;
    private static final int COUNTERS = Counter.values().length;

    /// What is counted for each slot.
    public enum Counter {
        COMMANDS,
        NANOSECONDS,
        BYTES_IN,
        BYTES_OUT
    }

    /// The counters of a slot are adjacent, so that they share a cache line. Empty until the first command is counted.
    private long[] counters = new long[0];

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
        if (counters.length == 0) {
            counters = new long[Slot.COUNT * COUNTERS];
        }
        int at = slot * COUNTERS;
        counters[at]++;
        counters[at + 1] += nanoseconds;
        counters[at + 2] += bytesIn;
        counters[at + 3] += bytesOut;
    }

    public long get(int slot, Counter counter) {
        return counters.length == 0
                ? 0
                : counters[
                        slot * COUNTERS
                                + switch (counter) {
                                    case COMMANDS -> 0;
                                    case NANOSECONDS -> 1;
                                    case BYTES_IN -> 2;
                                    case BYTES_OUT -> 3;
                                }];
    }

    /// Sets the counters of these slots to zero.
    public void reset(SlotSet slots) {
        if (counters.length > 0) {
            slots.forEach(slot -> Arrays.fill(counters, slot * COUNTERS, (slot + 1) * COUNTERS, 0));
        }
    }
}
