// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.log.ReplicationLog;
import java.util.Optional;

/// Settings of replication. The text of each component gives its name in Redis.
///
/// @param timeoutMs `repl-timeout`
/// @param pingPeriodMs `repl-ping-replica-period`
/// @param backlogBytes `repl-backlog-size`
/// @param backlogTtlMs `repl-backlog-ttl`, 0 to keep the backlog without replicas, too
/// @param disklessSync `repl-diskless-sync`: send the data set while it is being created, with a mark at its end
/// @param snapshotDelayMs `repl-diskless-sync-delay`: how long to wait for more replicas to share a snapshot
/// @param snapshotReplicasMax `repl-diskless-sync-max-replicas`: do not wait longer once this many replicas are
///     waiting, 0 for no such limit
/// @param outputLimit `client-output-buffer-limit replica` and `repl-spill-limit`
/// @param user `masteruser`
/// @param password `masterauth`
/// @param listeningPort port announced to the primary (`replica-announce-port`, else `port`)
/// @param announceIp `replica-announce-ip`
/// @param refusesOlderPrimary `replica-refuse-older-primary`
public record ReplicationConfig(
        long timeoutMs,
        long pingPeriodMs,
        long backlogBytes,
        long backlogTtlMs,
        boolean disklessSync,
        long snapshotDelayMs,
        int snapshotReplicasMax,
        LogReaderLimit outputLimit,
        Optional<String> user,
        Optional<String> password,
        int listeningPort,
        Optional<String> announceIp,
        boolean refusesOlderPrimary) {

    /// {@return Redis 7.0's defaults for a node that listens on `port`}
    public static ReplicationConfig defaults(int port) {
        return new ReplicationConfig(
                60_000,
                10_000,
                ReplicationLog.BACKLOG_BYTES,
                3_600_000,
                true,
                5_000,
                0,
                LogReaderLimit.REPLICA,
                Optional.empty(),
                Optional.empty(),
                port,
                Optional.empty(),
                false);
    }

    /// {@return a copy with other settings for snapshots}
    public ReplicationConfig withSnapshots(boolean diskless, long delayMs, int replicasMax) {
        return new ReplicationConfig(
                timeoutMs,
                pingPeriodMs,
                backlogBytes,
                backlogTtlMs,
                diskless,
                delayMs,
                replicasMax,
                outputLimit,
                user,
                password,
                listeningPort,
                announceIp,
                refusesOlderPrimary);
    }

    /// {@return a copy with other times}
    public ReplicationConfig withTimes(long otherTimeoutMs, long otherPingPeriodMs) {
        return new ReplicationConfig(
                otherTimeoutMs,
                otherPingPeriodMs,
                backlogBytes,
                backlogTtlMs,
                disklessSync,
                snapshotDelayMs,
                snapshotReplicasMax,
                outputLimit,
                user,
                password,
                listeningPort,
                announceIp,
                refusesOlderPrimary);
    }

    public PsyncHandshake.Identity identity() {
        return new PsyncHandshake.Identity(user, password, listeningPort, announceIp);
    }
}
