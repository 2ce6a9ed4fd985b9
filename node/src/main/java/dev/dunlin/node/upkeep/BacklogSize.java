// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.upkeep;

import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.eviction.EvictionPolicy;
import dev.dunlin.node.replication.log.ReplicationLog;

/// How much of the log a node keeps for replicas that reconnect.
///
/// The default never makes a node refuse a write. Unless the node may evict every key, most of it only uses memory that is free.
///
/// @param reservedBytes is always kept, and counts towards `maxmemory`
/// @param wantedBytes is kept as far as it fits below `maxmemory`
public record BacklogSize(long reservedBytes, long wantedBytes) {
    // Limits of the default.
    private static final long SMALL_NODE_BYTES = 128L << 20;
    private static final int MAX_MEMORY_PART = 16;
    private static final int BUFFER_MEMORY_PART = 3;
    private static final long PROCESS_BYTES_MAX = 256L << 20;

    /// {@return the size for `repl-backlog-size`} The default is reduced on a small node, but not below that of Redis.
    public static BacklogSize of(Settings settings, BufferShares shares) {
        Setting<Long> directive = Directives.REPL_BACKLOG_BYTES;
        long configured = settings.get(directive);
        if (configured != directive.defaultValue() || settings.isGiven(directive)) {
            long bytes = Math.max(configured, ReplicationLog.BACKLOG_BYTES_MIN);
            return new BacklogSize(bytes, bytes);
        }
        long room =
                Math.min(PROCESS_BYTES_MAX, shares.directBytes() / BUFFER_MEMORY_PART)
                        / settings.nodesInProcess();
        long maxMemory = settings.get(Directives.MAX_MEMORY);
        if (maxMemory > 0) {
            room = Math.min(room, (maxMemory - SMALL_NODE_BYTES) / MAX_MEMORY_PART);
        }
        long wanted = Math.clamp(room, ReplicationLog.BACKLOG_BYTES, configured);
        boolean canBeFull =
                maxMemory > 0
                        && !EvictionPolicy.of(settings.get(Directives.MAX_MEMORY_POLICY))
                                .evictsAnyKey();
        return new BacklogSize(canBeFull ? ReplicationLog.BACKLOG_BYTES : wanted, wanted);
    }
}
