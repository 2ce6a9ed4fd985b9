// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.sync.ReplicationConfig;

/// Decides which part of a lagging replica's log goes to disk, and when the replica is dropped. Writes never wait for it (ADR 65).
///
/// ```
///  slowest replica                                                     end of the log
///        v                                                                   v
///        |<---- on disk ---->|<-- being written -->|<-- stays in memory ---->|
///                            |<----- at most the backlog and hardBytes ----->|
///        |<----------------------- at most spillBytes ---------------------->|
/// ```
final class LagRules {
    /// A short pause of a replica needs no disk, even with a small backlog.
    private static final long RESIDENT_BYTES_MAX = 16 << 20;

    /// Between two writes to disk, a replica that has read all files gets ahead of the next write.
    private static final long STEP_BYTES_MAX = 4 << 20;

    /// The memory of a batch is freed only when all of it is written.
    private static final long BATCH_BYTES_MAX = 16 << 20;

    /// How long the log in memory may exceed [LogReaderLimit#lastingBytes].
    static final long PEAK_MS_MAX = 2_000;

    /// How long a replica outlasts a full disk, while the log of an absent follower makes room for it.
    static final long FREEING_MS_MAX = 5_000;

    private static final int FILES = 64;
    private static final long FILE_BYTES_MIN = 1 << 20;
    private static final long FILE_BYTES_MAX = 1 << 30;

    private LagRules() {}

    /// {@return how many bytes to write to disk now; 0 for none}
    ///
    /// @param inMemoryBytes the log that replicas need, and that is not on disk
    static long batchBytes(LogReaderLimit limit, long inMemoryBytes, long backlogBytes) {
        long resident = Math.max(backlogBytes, Math.min(RESIDENT_BYTES_MAX, limit.hardBytes() / 8));
        long excess = inMemoryBytes - resident;
        boolean due = excess > Math.min(STEP_BYTES_MAX, limit.hardBytes() / 8);
        return due && limit.spillBytes() > 0 ? Math.min(excess, BATCH_BYTES_MAX) : 0;
    }

    /// {@return the size of one file} Disk space is freed in whole files, and each takes a file descriptor.
    static long fileBytes(LogReaderLimit limit) {
        return Math.clamp(limit.spillBytes() / FILES, FILE_BYTES_MIN, FILE_BYTES_MAX);
    }

    /// {@return whether a replica lags too much} A lag that memory alone could hold is always allowed.
    static boolean isOverLimit(
            LogReaderLimit limit, long lagBytes, long backlogBytes, boolean diskWorks) {
        return limit.overHard(lagBytes, backlogBytes)
                && (!diskWorks || lagBytes > limit.spillBytes());
    }

    /// {@return whether so much of the log may be in memory only for [#PEAK_MS_MAX]}
    static boolean isPeak(LogReaderLimit limit, long bytes, long backlogBytes) {
        return limit.lastingBytes() > 0 && bytes - backlogBytes > limit.lastingBytes();
    }

    /// {@return whether a replica whose socket is full has read nothing for too long}
    ///
    /// @param delaysOthers whether other replicas wait for it, because they share its snapshot. It must go before they time out
    static boolean isStalled(
            ReplicationConfig config,
            ReplicaProgress replica,
            long lagBytes,
            boolean delaysOthers,
            long steadyMs) {
        long idleMs = steadyMs - replica.tookMs();
        LogReaderLimit limit = config.outputLimit();
        return switch (replica.state()) {
            case WAIT_SNAPSHOT, AWAIT_ACK -> false;
            case SEND_SNAPSHOT -> delaysOthers && idleMs > config.timeoutMs() / 2;
            case ONLINE ->
                    !replica.isLoading()
                            && limit.softBytes() > 0
                            && lagBytes > limit.softBytes()
                            && idleMs > limit.softMs();
        };
    }
}
