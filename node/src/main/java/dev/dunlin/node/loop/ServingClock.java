// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import java.util.concurrent.atomic.AtomicLong;

/// When the loop last served its sockets. A loop that only runs tasks serves no client, however busy it is.
///
/// A poll gets the time of the first turn after it. So this reads no clock, and needs no fence.
///
/// Thread: owned by the node's loop; any thread may call [#servedNs].
final class ServingClock {
    private final AtomicLong servedNs;
    private long polls;
    private long polledNs;

    ServingClock(long startNs) {
        servedNs = new AtomicLong(startNs);
        polledNs = startNs;
    }

    /// @param pollsNow how often the loop has polled its sockets
    void turn(long pollsNow, long turnNs) {
        if (pollsNow != polls) {
            polls = pollsNow;
            served(turnNs);
        }
    }

    void served(long turnNs) {
        polledNs = turnNs;
        servedNs.setRelease(turnNs);
    }

    /// Leaves one stretch of time out. Only the longest since the last poll counts, so a series of them is still a stall.
    void excuse(long durationNs, long turnNs) {
        long excusedNs = Math.min(durationNs, turnNs - polledNs);
        if (excusedNs > servedNs.get() - polledNs) {
            servedNs.setRelease(polledNs + excusedNs);
        }
    }

    /// {@return a time of the monotonic clock, not after the last turn}
    long servedNs() {
        return servedNs.get();
    }
}
