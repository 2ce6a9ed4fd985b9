// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.node.observe.DurabilityFacts;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// Remembers the commits that took long, and what they waited for, so that a stall can be explained afterwards.
///
/// Pure. Thread: owned by the node's loop.
final class SlowCommits {
    private static final long SLOW_MS = 500;
    private static final long RECENT_MS = 60_000;

    /// More than a shard has nodes. The cause that was seen longest ago is forgotten.
    private static final int CAUSES_MAX = 32;

    private record Slow(String cause, long tookMs, long endMs) {}

    private final ArrayDeque<Slow> recent = new ArrayDeque<>();

    /// A metric needs its series before the first increase.
    private final LinkedHashMap<String, Long> totalsMs = new LinkedHashMap<>(Map.of("disk", 0L));

    private String waitsFor = "";

    /// Call this at each tick.
    ///
    /// @param longestMs the longest commit that has ended since the last tick
    /// @param cause what commits wait for now; empty if none waits
    /// @return what a slow commit has waited for, or empty
    String tick(long longestMs, String cause, long steadyMs) {
        String slowFor = longestMs >= SLOW_MS ? waitsFor : "";
        waitsFor = cause;
        if (!slowFor.isEmpty()) {
            recent.add(new Slow(slowFor, longestMs, steadyMs));
            totalsMs.putLast(slowFor, totalsMs.getOrDefault(slowFor, 0L) + longestMs);
        }
        if (totalsMs.size() > CAUSES_MAX) {
            totalsMs.pollFirstEntry();
        }
        while (!recent.isEmpty() && steadyMs - recent.getFirst().endMs > RECENT_MS) {
            recent.removeFirst();
        }
        return slowFor;
    }

    /// {@return what commits waited for at the last tick; empty if none did}
    String waitsFor() {
        return waitsFor;
    }

    DurabilityFacts.Waits facts() {
        Map<String, Long> recentMs = new HashMap<>();
        recent.forEach(slow -> recentMs.merge(slow.cause, slow.tookMs, Long::sum));
        return new DurabilityFacts.Waits(
                waitsFor,
                recent.size(),
                recent.stream().mapToLong(Slow::tookMs).sum(),
                recentMs.entrySet().stream()
                        .max(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .orElse(""),
                Map.copyOf(totalsMs));
    }
}
