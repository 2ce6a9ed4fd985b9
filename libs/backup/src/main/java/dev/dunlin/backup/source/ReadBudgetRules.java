// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import dev.dunlin.backup.server.ServerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/// Decides how much of one server's memory and time its reader may use.
///
/// A server keeps the replies to a pipeline in its memory, where they count towards `maxmemory`. Beyond that limit, it evicts keys or refuses
/// writes. So a pipeline may only ask for a part of the free memory.
///
/// Thread: one at a time.
public final class ReadBudgetRules {
    static final long PIPELINE_BYTES_MAX = 4 << 20;

    /// A full cache has no free memory, and must still be copied.
    static final long PIPELINE_BYTES_MIN = 64 << 10;

    /// What a value or an element of unknown size is assumed to take: 1 MiB, and as much again for the allocator and for other clients.
    private static final long UNKNOWN_BYTES = 2 << 20;

    /// A value up to this size is never refused, or a cache could not be followed while it fills up.
    static final long ORDINARY_BYTES_MAX = 1 << 20;

    /// By default, a server closes the connection of a subscriber for which so much waits. A client cannot lower that.
    static final long SUBSCRIBER_BYTES_MAX = 32 << 20;

    private static final int UNKNOWN_COUNT_MIN = 8;
    private static final int UNKNOWN_COUNT_MAX = 512;

    /// For so long after an eviction, the server counts as full. The memory that it has just freed is not ours to take.
    private static final Duration FULL_TIME = Duration.ofSeconds(10);

    /// An idle connection may be closed.
    private static final Duration REST_MAX = Duration.ofSeconds(2);

    private long maxmemory;
    private long freeBytes = Long.MAX_VALUE;
    private long evictedKeys = -1;
    private Duration fullFor = Duration.ZERO;

    /// Whether the server has been seen to evict keys at its present maxmemory.
    private boolean fullCache;

    /// Takes the server's INFO, read while none of our replies waited there. {@return whether it has evicted keys since the last one}
    boolean observe(ServerInfo info, Duration sinceLast) {
        boolean evicted = evictedKeys >= 0 && info.number("evicted_keys") > evictedKeys;
        evictedKeys = info.number("evicted_keys");
        fullFor = evicted ? FULL_TIME : fullFor.minus(sinceLast);
        if (maxmemory != info.number("maxmemory")) {
            // Evictions under another limit say nothing about this one.
            maxmemory = info.number("maxmemory");
            fullFor = Duration.ZERO;
            fullCache = false;
        }
        if (fullFor.isPositive()) {
            freeBytes = 0;
        } else if (maxmemory == 0) {
            freeBytes = Long.MAX_VALUE;
        } else {
            long used = info.number("used_memory") - info.number("mem_not_counted_for_evict");
            freeBytes = Math.max(0, maxmemory - used);
        }
        fullCache |= evictedKeys > 0 && freeBytes <= maxmemory / 20;
        return evicted;
    }

    /// {@return how far the server is below its maxmemory}
    public long freeBytes() {
        return freeBytes;
    }

    /// {@return how large the replies to one pipeline may be}
    public long pipelineBytes() {
        return Math.clamp(freeBytes / 4, PIPELINE_BYTES_MIN, PIPELINE_BYTES_MAX);
    }

    /// {@return how many values or elements of unknown size one pipeline may ask for}
    int unknownCountMax() {
        return Math.clamp(freeBytes / UNKNOWN_BYTES, UNKNOWN_COUNT_MIN, UNKNOWN_COUNT_MAX);
    }

    /// {@return whether the server has a maxmemory}
    public boolean isLimited() {
        return maxmemory > 0;
    }

    /// {@return whether the reply for a value of this size fits into the free memory} The allocator rounds a reply up by as much as a
    /// quarter, and other clients go on writing.
    boolean hasRoomFor(long bytes) {
        return bytes <= Math.max(PIPELINE_BYTES_MIN, freeBytes / 4 * 3);
    }

    /// {@return whether one value of this size may be read whole} A server that already evicts keys or refuses writes has room for
    /// nothing, and must still be copied. Only there may a value exceed the free memory, by a tenth of maxmemory.
    public boolean allowsWhole(long bytes) {
        boolean fullAnyway = fullCache || freeBytes == 0;
        return bytes <= ORDINARY_BYTES_MAX
                || hasRoomFor(bytes)
                || (fullAnyway
                        && bytes - Math.max(PIPELINE_BYTES_MAX, maxmemory / 10) <= freeBytes);
    }

    /// {@return the first of the values, as many as one pipeline may ask for} That is at least one.
    public <T> List<T> nextPipeline(List<T> values, ToLongFunction<T> bytes) {
        return firstGroup(values, bytes, pipelineBytes());
    }

    /// {@return the items in their order, in groups of at most so many bytes} A larger item is alone in its group.
    public static <T> List<List<T>> groups(List<T> items, ToLongFunction<T> bytes, long bytesMax) {
        List<List<T>> groups = new ArrayList<>();
        for (int from = 0; from < items.size(); from += groups.getLast().size()) {
            groups.add(firstGroup(items.subList(from, items.size()), bytes, bytesMax));
        }
        return groups;
    }

    private static <T> List<T> firstGroup(List<T> items, ToLongFunction<T> bytes, long bytesMax) {
        long sum = bytes.applyAsLong(items.getFirst());
        for (int count = 1; count < items.size(); count++) {
            sum += bytes.applyAsLong(items.get(count));
            if (sum > bytesMax) {
                return items.subList(0, count);
            }
        }
        return items;
    }

    /// {@return how long to wait, so that the server spends at most half of its time on the reader}
    ///
    /// @param busy how long it has worked for the reader during `elapsed`
    static Duration restAfterReading(Duration busy, Duration elapsed) {
        return rest(busy, elapsed, 50);
    }

    /// {@return how long a follower waits after a round, so that the server spends 3% of its time on it} The wait has a limit, because
    /// what changes meanwhile lengthens the final pause.
    public static Duration restAfterRound(Duration busy, Duration elapsed) {
        return rest(busy, elapsed, 3);
    }

    private static Duration rest(Duration busy, Duration elapsed, int percent) {
        long restNs = busy.toNanos() / percent * 100 - elapsed.toNanos();
        return Duration.ofNanos(Math.clamp(restNs, 0, REST_MAX.toNanos()));
    }

    /// {@return whether a read changes which keys the server evicts first} Some services hide their policy.
    static boolean evictsByUse(ServerInfo info) {
        return info.text("maxmemory_policy").matches("|.*-l[rf]u");
    }
}
