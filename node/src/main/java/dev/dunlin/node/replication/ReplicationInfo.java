// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.primary.DroppedReplicas;
import dev.dunlin.node.replication.primary.ReplicaAcks;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.replica.DroppedLog;
import dev.dunlin.node.replication.replica.ReplicaRole;
import dev.dunlin.node.replication.replica.SyncStatus;
import dev.dunlin.node.replication.sync.LinkState;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// INFO's replication section. Clients and monitors parse it, so names, order and the old words for the roles are those of
/// Redis 7.0.
///
/// @param priority `replica-priority`
/// @param readOnly `replica-read-only`
/// @param announced `replica-announced`
/// @param failoverState `no-failover`, `waiting-for-sync` or `failover-in-progress`
/// @param lagMaxSeconds how long ago a replica may have been heard from to count for `min-replicas-to-write`; 0 without that rule
public record ReplicationInfo(
        int priority,
        boolean readOnly,
        boolean announced,
        String failoverState,
        int lagMaxSeconds,
        PeerAddresses peers) {
    /// Redis's defaults.
    public static final ReplicationInfo DEFAULTS =
            new ReplicationInfo(100, true, true, "no-failover", 0, PeerAddresses.OF_LINKS);

    /// Appends the lines of the section, without its title.
    public void write(StringBuilder text, Replication replication, long steadyMs) {
        Optional<PeerAddresses.Address> primary = peers.primaryOf(replication);
        field(text, "role", primary.isPresent() ? "slave" : "master");
        primary.ifPresent(address -> writeLink(text, replication, address, steadyMs));
        if (primary.isPresent() && replication.primary().isEmpty()) {
            // The replicas are listed on the primary port.
            field(text, "connected_slaves", 0);
        } else {
            writeReplicas(text, replication, steadyMs);
        }
        field(text, "master_failover_state", failoverState);
        field(text, "master_replid", replication.history().id());
        field(text, "master_replid2", replication.history().previous());
        ReplicationLog log = replication.log();
        field(text, "master_repl_offset", log.offset());
        field(text, "second_repl_offset", replication.history().forkOffset());
        field(text, "repl_backlog_active", flag(log.backlogActive()));
        field(text, "repl_backlog_size", log.backlogBytes());
        field(text, "repl_backlog_first_byte_offset", log.backlogFirstByte());
        field(text, "repl_backlog_histlen", log.backlogHistoryBytes());
    }

    /// Appends the lines that Redis does not have. They come last in the section.
    public static void writeSyncStatus(StringBuilder text, Replication replication) {
        if (replication.isReplica()) {
            SyncStatus status = replication.asReplica().syncStatus();
            field(text, "replica_diverged", flag(status.diverged()));
            field(text, "replica_refusing_primary", flag(status.refusingPrimary()));
            field(text, "master_sync_failures", status.failures());
            field(text, "master_sync_retry_in_seconds", Math.ceilDiv(status.retryInMs(), 1000));
            String error = replication.asReplica().syncError();
            if (error != null) {
                field(text, "master_sync_error", plain(error));
            }
            String linkError = replication.asReplica().linkError();
            if (!linkError.isEmpty() && linkState(replication) != LinkState.TRANSFER) {
                field(text, "master_link_error", plain(linkError));
            }
        }
        field(text, "total_divergences", replication.stats().divergences());
        field(text, "total_older_primaries", replication.stats().olderPrimaries());
        DroppedLog dropped = replication.asReplica().droppedLog();
        if (dropped.number() > 0) {
            field(text, "dropped_logs", dropped.number());
            field(text, "dropped_log_bytes", dropped.bytes());
            field(text, "dropped_log_ms_ago", replication.asReplica().droppedLogMsAgo());
        }
        addresses(text, "replicas_outside_cluster", replication.asPrimary().outsideReplicas());
        addresses(text, "replicas_refused", replication.asPrimary().refusedReplicas());
        field(text, "repl_spill_bytes", replication.spilledBytes());
        int index = 0;
        for (DroppedReplicas.Drop drop : replication.asPrimary().droppedReplicas()) {
            field(
                    text,
                    "replica_dropped_" + index++,
                    "addr="
                            + plain(drop.address())
                            + ",reason="
                            + drop.failure().reason().label()
                            + ",detail="
                            + plain(drop.failure().detail()));
        }
    }

    /// {@return the text without what INFO's parsers take for separators} It may quote a peer.
    private static String plain(String text) {
        return text.replace(",", "").replaceAll("[^ -~]|=", " ");
    }

    private static void addresses(StringBuilder text, String name, List<String> addresses) {
        if (!addresses.isEmpty()) {
            field(text, name, String.join(",", addresses));
        }
    }

    /// {@return the state of the link to [PeerAddresses#primaryOf]} A primary is always in sync with itself.
    public static LinkState linkState(Replication replication) {
        return replication.primary().isEmpty()
                ? LinkState.CONNECTED
                : replication.asReplica().linkState();
    }

    private void writeLink(
            StringBuilder text,
            Replication replication,
            PeerAddresses.Address address,
            long steadyMs) {
        LinkState state = linkState(replication);
        boolean ownData = replication.primary().isEmpty();
        long heardMs = ownData ? steadyMs : replication.asReplica().linkHeardMs();
        boolean up = state == LinkState.CONNECTED;
        boolean syncing = state == LinkState.TRANSFER || state == LinkState.LOADING;
        field(text, "master_host", address.host());
        field(text, "master_port", address.port());
        field(text, "master_link_status", up ? "up" : "down");
        field(text, "master_last_io_seconds_ago", up ? seconds(steadyMs - heardMs) : -1);
        field(text, "master_sync_in_progress", flag(syncing));
        field(
                text,
                "slave_read_repl_offset",
                ownData ? replication.log().offset() : replication.asReplica().receivedOffset());
        field(text, "slave_repl_offset", replication.log().offset());
        if (syncing) {
            writeTransfer(text, replication, steadyMs);
        }
        if (!up) {
            long sinceMs = replication.asReplica().linkDownSinceMs();
            field(
                    text,
                    "master_link_down_since_seconds",
                    sinceMs == ReplicaRole.NEVER_UP ? -1 : seconds(steadyMs - sinceMs));
        }
        // Sentinel never promotes a replica with priority 0.
        field(text, "slave_priority", replication.asReplica().isDiverged() ? 0 : priority);
        field(text, "slave_read_only", flag(readOnly));
        field(text, "replica_announced", flag(announced));
    }

    private static void writeTransfer(StringBuilder text, Replication replication, long steadyMs) {
        long total = Math.max(0, replication.asReplica().transferTotalBytes());
        long read = replication.asReplica().transferReceivedBytes();
        double percent = total == 0 ? 0 : 100.0 * read / total;
        field(text, "master_sync_total_bytes", total);
        field(text, "master_sync_read_bytes", read);
        field(text, "master_sync_left_bytes", total - read);
        field(text, "master_sync_perc", String.format(Locale.ROOT, "%.2f", percent));
        field(
                text,
                "master_sync_last_io_seconds_ago",
                seconds(steadyMs - replication.asReplica().linkHeardMs()));
    }

    private void writeReplicas(StringBuilder text, Replication replication, long steadyMs) {
        ReplicaAcks acks = replication.asPrimary().acks();
        field(text, "connected_slaves", acks.connections().size());
        if (lagMaxSeconds > 0) {
            field(text, "min_slaves_good_slaves", acks.countGood(lagMaxSeconds, steadyMs));
        }
        int index = 0;
        for (ReplicaProgress replica : acks.connections()) {
            PeerAddresses.Address address = peers.of(replica);
            field(
                    text,
                    "slave" + index++,
                    "ip="
                            + address.host()
                            + ",port="
                            + address.port()
                            + ",state="
                            + replica.state().infoName()
                            + ",offset="
                            + replica.ackOffset()
                            + ",lag="
                            + seconds(replica.lagMs(steadyMs)));
        }
    }

    private static long seconds(long durationMs) {
        return durationMs / 1000;
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private static void field(StringBuilder text, String name, long value) {
        text.append(name).append(':').append(value).append("\r\n");
    }

    private static void field(StringBuilder text, String name, Object value) {
        text.append(name).append(':').append(value).append("\r\n");
    }
}
