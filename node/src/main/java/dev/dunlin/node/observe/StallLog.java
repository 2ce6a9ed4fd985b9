// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Counts all stalls, and keeps the latest and the longest, so that a flood of short ones does not push out the one that matters.
///
/// Pure. Thread: owned by the node's loop.
final class StallLog {
    static final int LATEST = 32;
    static final int LONGEST = 32;

    /// After this time, a long stall makes way for shorter ones.
    static final long PREFERRED_MS = TimeUnit.DAYS.toMillis(1);

    private final List<NodeStall> kept = new ArrayList<>();
    private final Map<Cause, Long> counts = new EnumMap<>(Cause.class);
    private final Map<Cause, Long> totalsMs = new EnumMap<>(Cause.class);
    private long total;

    /// @param startMs Unix time
    void add(long startMs, long durationMs, Reason reason) {
        kept.add(new NodeStall(++total, startMs, durationMs, reason));
        counts.merge(reason.cause(), 1L, Long::sum);
        totalsMs.merge(reason.cause(), durationMs, Long::sum);
        if (kept.size() > LATEST + LONGEST) {
            Comparator<NodeStall> worth =
                    Comparator.comparingLong(stall ->
                            startMs - stall.startMs() > PREFERRED_MS ? 0 : stall.durationMs());
            kept.remove(Collections.min(kept.subList(0, kept.size() - LATEST), worth));
        }
    }

    long total() {
        return total;
    }

    long count(Cause cause) {
        return counts.getOrDefault(cause, 0L);
    }

    long totalMs(Cause cause) {
        return totalsMs.getOrDefault(cause, 0L);
    }

    /// {@return the stalls that are kept, by number}
    List<NodeStall> kept() {
        return List.copyOf(kept);
    }
}
