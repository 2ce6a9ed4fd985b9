// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Locale;
import java.util.Map;

/// A node's memory, as its INFO reports it.
///
/// @param usedBytes what counts towards `maxmemory`
/// @param dataBytes the part of that which FLUSHALL would free
/// @param limitBytes where the node begins to evict keys or to refuse writes; [#UNLIMITED] if it never does
/// @param limitedByProcess whether the memory limit of the process sets that point, so that a higher `maxmemory` would not help
/// @param backlogGrowthBytes how much the replication backlog can still grow
/// @param evicts whether the node evicts keys at its limit
public record NodeMemory(
        long usedBytes,
        long dataBytes,
        long limitBytes,
        boolean limitedByProcess,
        long backlogGrowthBytes,
        boolean evicts,
        long evictedKeys) {
    public static final long UNLIMITED = Long.MAX_VALUE;

    /// What helps a node that is [#limitedByProcess].
    public static final String MORE_PROCESS_MEMORY =
            "raise the memory limit of the nodes (DUNLIN_MEMORY, or that of the container), add shards, or delete keys";

    private static final long DUNLIN_BYTES_MAX = 31L << 30;

    /// The part of the limit that incoming data must leave free for clients' buffers. A Dunlin node
    /// applies the same margin.
    private static final int MARGIN_PART = 32;

    /// A node with less than this part of its limit free is nearly full.
    private static final int TIGHT_PART = 10;

    /// A node of 256 MiB took an eighth less data in a restore than it had held before.
    private static final int UNSURE_PART = 4;

    public static NodeMemory of(Map<String, String> info) {
        long used = number(info, "used_memory") - number(info, "mem_not_counted_for_evict");
        // What the log has beyond the backlog's size is not in `used`.
        long backlog =
                Math.min(
                        number(info, "mem_replication_backlog"),
                        Info.number(info, "repl_backlog_size", UNLIMITED));
        long other =
                number(info, "used_memory_startup") + number(info, "mem_clients_normal") + backlog;
        long configured = number(info, "maxmemory");
        long maxMemory = Info.number(info, "maxmemory_effective", configured);
        long ceiling = isOfDunlin(info) ? DUNLIN_BYTES_MAX : UNLIMITED;
        return new NodeMemory(
                used,
                Math.max(0, used - other),
                maxMemory == 0 ? ceiling : Math.min(maxMemory, ceiling),
                maxMemory != configured && maxMemory < ceiling,
                // The backlog outlasts its last reader, such as a backup.
                number(info, "connected_slaves") == 0 && number(info, "repl_backlog_active") == 0
                        ? 0
                        : Math.max(0, number(info, "repl_backlog_size") - backlog),
                !info.getOrDefault("maxmemory_policy", "noeviction").equals("noeviction"),
                number(info, "evicted_keys"));
    }

    /// {@return whether the node stores its data as Dunlin does}
    public static boolean isOfDunlin(Map<String, String> info) {
        return "dunlin-slab".equals(info.get("mem_allocator"));
    }

    /// {@return the same with a limit that a load can rely on} The memory that a process has free now may go to its heap and its buffers.
    public static NodeMemory forLoad(Map<String, String> info) {
        NodeMemory now = of(info);
        if (!now.limitedByProcess) {
            return now;
        }
        long safeBytes = now.limitBytes - now.limitBytes / UNSURE_PART;
        return new NodeMemory(
                now.usedBytes,
                now.dataBytes,
                Math.min(now.limitBytes, Math.max(safeBytes, fittingBytes(info))),
                true,
                now.backlogGrowthBytes,
                now.evicts,
                now.evictedKeys);
    }

    /// {@return the largest `maxmemory` that fits the limit of the node's process} It is [#UNLIMITED] for a node without
    /// such a limit, and for Redis and Valkey.
    public static long fittingBytes(Map<String, String> info) {
        return number(info, "process_memory_limit") == 0
                ? UNLIMITED
                : Info.number(info, "maxmemory_fitting", UNLIMITED);
    }

    private static long number(Map<String, String> info, String field) {
        return Math.max(0, Info.number(info, field, 0));
    }

    /// {@return the memory in use once so many more bytes of data have been written}
    public long usedBytesWith(long incomingBytes) {
        return usedBytes + incomingBytes + Math.min(incomingBytes, backlogGrowthBytes);
    }

    /// {@return whether so many bytes fit under a limit, with the margin}
    public static boolean fits(long bytes, long limitBytes) {
        return bytes <= limitBytes - limitBytes / MARGIN_PART;
    }

    /// {@return whether so many bytes are more than 90% of a limit}
    public static boolean isTight(long bytes, long limitBytes) {
        return bytes > limitBytes - limitBytes / TIGHT_PART;
    }

    /// {@return how many bytes of data can be written before the node is nearly full}
    public long roomBytes() {
        return limitBytes == UNLIMITED
                ? UNLIMITED
                : Math.max(
                        0, limitBytes - limitBytes / TIGHT_PART - usedBytes - backlogGrowthBytes);
    }

    /// {@return a sentence that compares what a node would need with its limit}
    public static String comparison(Object node, long bytes, long limitBytes) {
        return node
                + " would use about "
                + megabytes(bytes)
                + " of its limit of "
                + megabytes(limitBytes);
    }

    private static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }
}
