// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static dev.dunlin.node.metrics.Metrics.by;

import dev.dunlin.base.build.Build;
import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.metrics.Reading.Calls;
import dev.dunlin.node.observe.DurabilityFacts;
import dev.dunlin.node.observe.MemoryFacts;
import dev.dunlin.node.observe.Stalls;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.replication.sync.LinkState;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The metrics of a node. Metrics that redis_exporter also exports have its names and labels, so
/// that dashboards made for it work (ADR 23).
///
/// Anyone who reaches the port can read them, so no label has text that a client has chosen.
///
/// Thread: stateless.
final class NodeMetrics {
    /// Databases from this number on share one series.
    private static final int DATABASES_MAX = 16;

    /// A script can begin an error with any word, so only these have a series of their own.
    private static final List<String> ERRORS =
            List.of(
                    "ASK BUSY CLUSTERDOWN CROSSSLOT ERR EXECABORT LOADING MASTERDOWN MISCONF MOVED NOAUTH NOPERM NOREPLICAS NOSCRIPT OOM READONLY TRYAGAIN WRONGPASS WRONGTYPE"
                            .split(" "));

    private static final String OTHER = "other";

    /// The node has written these fields itself, so one that is missing is a bug.
    private record InfoFields(Map<String, String> fields) {
        String text(String name) {
            return Objects.requireNonNull(fields.get(name), name);
        }

        long number(String name) {
            return Long.parseLong(text(name));
        }
    }

    private NodeMetrics() {}

    static void write(Metrics page, Reading node) {
        var info = new InfoFields(Info.parse(node.info()));
        server(page, node, info);
        clients(page, info);
        commands(page, node, info);
        UserMetrics.write(page, node.users());
        stalls(page, info);
        keys(page, node.keyspace(), info);
        memory(page, node.memory());
        files(page, node.persistence(), node.appendOnly());
        replication(page, node.links(), info);
        Reading.Membership membership = node.cluster();
        if (membership != null) {
            cluster(page, membership, info);
        }
    }

    /// Every series exists from the start, because Prometheus sees no increase in the first value
    /// of a new one.
    private static Map<String, Long> errors(Map<String, Long> counted) {
        Map<String, Long> errors = new HashMap<>(Map.of(OTHER, 0L));
        ERRORS.forEach(error -> errors.put(error, 0L));
        counted.forEach((error, count) ->
                errors.merge(ERRORS.contains(error) ? error : OTHER, count, Long::sum));
        return errors;
    }

    private static String database(Reading.Keys keys) {
        return keys.database() < DATABASES_MAX ? "db" + keys.database() : OTHER;
    }

    // spotless:off
    private static void server(Metrics page, Reading node, InfoFields info) {
        Labels labels = Labels.of(
                "dunlin_version", Build.VERSION,
                "redis_version", info.text("redis_version"),
                "redis_mode", info.text("redis_mode"),
                "role", node.links().replica() ? "slave" : "master",
                "maxmemory_policy", node.memory().policy(),
                "tcp_port", info.text("tcp_port"));
        page.info("redis_instance_info", labels, "Versions, mode and role of the node.");
        page.gauge("redis_uptime_in_seconds", info.number("uptime_in_seconds"), "Time since the node was started.");
        page.gauge("redis_cluster_enabled", info.number("cluster_enabled"), "Whether the node runs in cluster mode.");
        page.counter("dunlin_loop_busy_seconds_total", info.number("eventloop_duration_sum") / 1e6,
                "Time in which the node's thread ran or waited for a CPU. At a rate of 1 the node is saturated.");
        node.certificates().stream().mapToLong(each -> each.getNotAfter().toInstant().getEpochSecond()).min().ifPresent(first ->
                page.gauge("dunlin_certificate_expiry_timestamp_seconds", first, "When the first of the node's own certificates expires."));
    }

    private static void clients(Metrics page, InfoFields info) {
        page.gauge("redis_connected_clients", info.number("connected_clients"), "Connections of clients.");
        page.gauge("redis_blocked_clients", info.number("blocked_clients"), "Clients that wait in a command such as BLPOP.");
        page.gauge("dunlin_clients_waiting_for_memory", info.number("clients_waiting_for_memory"), "Clients whose command or request waits for memory.");
        page.gauge("dunlin_clients_memory_room_bytes", info.number("clients_memory_room"), "What the requests and replies of all clients may take now.");
        page.gauge("redis_tracking_clients", info.number("tracking_clients"), "Clients that use CLIENT TRACKING.");
        page.gauge("redis_config_maxclients", info.number("maxclients"), "The directive maxclients.");
        page.counter("redis_connections_received_total", info.number("total_connections_received"), "Connections that were accepted.");
        page.counter("redis_rejected_connections_total", info.number("rejected_connections"), "Connections that were refused.");
        page.counters("dunlin_dropped_clients_total", by("limit", Map.of("input", info.number("client_query_buffer_limit_disconnections"), "output", info.number("client_output_buffer_limit_disconnections"), "memory", info.number("evicted_clients"))),
                "Clients that were disconnected because their buffers exceeded a limit.");
        page.counter("redis_acl_access_denied_auth_total", info.number("acl_access_denied_auth"), "Attempts to authenticate that failed.");
        page.counter("redis_acl_access_denied_cmd_total", info.number("acl_access_denied_cmd"), "Calls refused because the user may not use the command.");
        page.counter("redis_acl_access_denied_key_total", info.number("acl_access_denied_key"), "Calls refused because the user may not use the key.");
        page.counter("redis_acl_access_denied_channel_total", info.number("acl_access_denied_channel"), "Calls refused because the user may not use the channel.");
        page.counter("dunlin_acl_access_denied_db_total", info.number("acl_access_denied_db"), "Calls refused because the user may not use the database.");
        page.counter("dunlin_audit_records_dropped_total", info.number("audit_records_dropped"), "Records of the audit log that were lost because its file was too slow or could not be written.");
        page.counter("redis_net_input_bytes_total", info.number("total_net_input_bytes"),
                "Bytes from clients and from the primary.");
        page.counter("redis_net_output_bytes_total", info.number("total_net_output_bytes"),
                "Bytes to clients and to replicas.");
        page.gauge("redis_pubsub_channels", info.number("pubsub_channels"), "Channels that have subscribers.");
        page.gauge("redis_pubsub_patterns", info.number("pubsub_patterns"), "Patterns that have subscribers.");
    }

    private static void commands(Metrics page, Reading node, InfoFields info) {
        List<Calls> calls = node.commands();
        page.counter("redis_commands_processed_total", info.number("total_commands_processed"), "Calls of all commands.");
        page.counters("redis_commands_total", by("cmd", calls, Calls::name, Calls::count), "Calls of each command that has been used.");
        page.counters("redis_commands_duration_seconds_total", by("cmd", calls, Calls::name, Calls::seconds),
                "Time that these calls took.");
        page.counters("redis_commands_rejected_calls_total", by("cmd", calls, Calls::name, Calls::rejected),
                "Calls that were refused before they ran.");
        page.counters("redis_commands_failed_calls_total", by("cmd", calls, Calls::name, Calls::failed),
                "Calls that ran and ended with an error.");
        page.counters("redis_errors_total", by("err", errors(node.errors())), "Error replies, by their first word.");
        page.gauge("redis_slowlog_length", node.slowCommands(), "Entries in SLOWLOG.");
        Reading.Durations durations = node.durations();
        page.histogram("dunlin_command_duration_seconds", durations.boundsSeconds(), durations.counts(), durations.sumSeconds(),
                "How long commands ran, while latency-tracking is on.");
    }

    private static void stalls(Metrics page, InfoFields info) {
        List<Cause> causes = List.of(Cause.values());
        page.counters("dunlin_stalls_total", by("cause", causes, Cause::word, cause -> info.number(Stalls.countField(cause))),
                "Times that clients waited for 100 ms or more, by cause: command, commit, sync, gc, frozen or memory.");
        page.counters("dunlin_stall_seconds_total", by("cause", causes, Cause::word, cause -> info.number(Stalls.durationField(cause)) / 1e3),
                "Time that these stalls took.");
    }

    private static void keys(Metrics page, List<Reading.Keys> inUse, InfoFields info) {
        List<Reading.Keys> databases = inUse.isEmpty() ? List.of(new Reading.Keys(0, 0, 0)) : inUse;
        page.gauges("redis_db_keys", by("db", databases, NodeMetrics::database, Reading.Keys::keys), "Keys in each database.");
        page.gauges("redis_db_keys_expiring", by("db", databases, NodeMetrics::database, Reading.Keys::expiring),
                "Keys that have a TTL.");
        page.counter("redis_keyspace_hits_total", info.number("keyspace_hits"), "Reads that found their key.");
        page.counter("redis_keyspace_misses_total", info.number("keyspace_misses"), "Reads that did not find their key.");
        page.counter("dunlin_repeated_requests_total", info.number("repeated_requests"), "Requests with an id that had run already, and got their stored reply.");
        page.counter("redis_expired_keys_total", info.number("expired_keys"), "Keys that were deleted because they expired.");
        page.counter("redis_evicted_keys_total", info.number("evicted_keys"), "Keys that were deleted to stay below maxmemory.");
    }

    private static void memory(Metrics page, MemoryFacts memory) {
        page.gauge("redis_memory_used_bytes", memory.used(), "Memory for data, the replication log and clients' buffers.");
        page.gauge("redis_memory_used_peak_bytes", memory.peak(), "The most memory that was used so far.");
        page.gauge("redis_memory_used_rss_bytes", memory.resident(), "Resident memory of the process.");
        page.gauge("redis_memory_max_bytes", memory.max(), "The directive maxmemory; 0 for no limit.");
        page.gauge("redis_config_maxmemory", memory.max(), "The same as redis_memory_max_bytes.");
        page.gauge("redis_total_system_memory_bytes", memory.system(), "Memory of the machine.");
        page.gauge("redis_mem_clients_normal", memory.normalClients(), "Bytes in the buffers of clients.");
        page.gauge("dunlin_receipts", memory.receipts(), "Receipts of requests with ids.");
        page.gauge("dunlin_receipts_bytes", memory.receiptBytes(), "Memory that these receipts take.");
        page.gauge("redis_mem_fragmentation_ratio", memory.fragmentation(), "Resident memory divided by what the process needs.");
        page.gauge("redis_allocator_allocated_bytes", memory.allocated(), "Memory that holds data.");
        page.gauge("redis_allocator_resident_bytes", memory.allocatorResident(), "Memory that was taken from the system for data.");
        page.gauge("redis_lazyfree_pending_objects", memory.pendingEntries(), "Deleted entries whose memory is still to be freed.");
    }

    private static void files(Metrics page, PersistenceFacts persistence, PersistenceFacts.Aof aof) {
        PersistenceFacts.Rdb rdb = persistence.rdb();
        page.gauge("redis_loading_dump_file", persistence.loading() != null, "Whether a data set is being loaded.");
        page.gauge("redis_rdb_changes_since_last_save", rdb.changes(), "Writes that the dump file does not have.");
        page.gauge("redis_rdb_bgsave_in_progress", rdb.saving(), "Whether a save is under way.");
        page.gauge("redis_rdb_last_bgsave_status", rdb.lastOk(), "Whether the last save succeeded.");
        page.gauge("redis_rdb_last_save_timestamp_seconds", rdb.lastSaveMs() / 1000,
                "When the last save succeeded, or else the node was started.");
        page.gauge("redis_aof_enabled", aof.on(), "Whether there is an append-only file.");
        page.gauge("redis_aof_current_size_bytes", aof.bytes(), "Size of the append-only file.");
        page.gauge("redis_aof_rewrite_in_progress", aof.rewriting(), "Whether a rewrite is under way.");
        page.gauge("redis_aof_last_bgrewrite_status", aof.lastRewriteOk(), "Whether the last rewrite succeeded.");
        page.gauge("redis_aof_last_write_status", aof.lastWriteOk(), "Whether the last write to the append-only file succeeded.");
        page.counter("dunlin_aof_delayed_syncs_total", aof.delayed(), "Times that writes waited too long for the disk.");
        page.counter("dunlin_file_checks_total", persistence.files().checks(), "Completed background checks of the node's files.");
        page.counter("dunlin_file_damages_total", persistence.files().damaged(), "Times that a file was found damaged, at startup or by a background check.");
        page.gauge("dunlin_file_awaiting_repair", persistence.files().awaitingRepair(), "Whether the node has started with damaged files, and waits for a full sync.");
        PersistenceFacts.SetAside aside = persistence.files().setAside();
        page.gauge("dunlin_set_aside_copies", aside.copies().size(), "Copies of data that the node has set aside.");
        page.gauge("dunlin_set_aside_bytes", aside.bytes(), "Size of those copies.");
        page.gauge("dunlin_set_aside_failed", aside.lastProblem() != null, "Whether the last attempt to set data aside has failed.");
    }

    private static void replication(Metrics page, Reading.Links links, InfoFields info) {
        page.gauge("redis_connected_slaves", links.replicas(), "Replicas that are connected.");
        page.gauge("redis_master_repl_offset", links.offset(), "Offset of the replication log.");
        page.gauge("dunlin_replica_lag_bytes", links.lagBytesMax(), "What the slowest replica has not acknowledged yet.");
        page.gauge("dunlin_replica_silence_seconds", links.silentMsMax() / 1e3, "The longest time since a replica was last heard from.");
        page.counters("dunlin_syncs_total", by("kind", Map.of("full", info.number("sync_full"), "partial", info.number("sync_partial_ok"))),
                "Syncs that replicas were given.");
        page.gauge("dunlin_replication_spill_bytes", links.spilledBytes(), "The replication stream that waits on disk for lagging replicas.");
        page.counter("dunlin_replicas_dropped_total", links.droppedReplicas(), "Times that a replica, backup or follower was dropped for its lag, or because its snapshot failed.");
        page.counter("dunlin_divergences_total", links.divergences(),
                "Times that a write of the primary could not be applied, or that the files loaded at startup lacked a write.");
        page.counter("dunlin_older_primaries_total", links.olderPrimaries(), "Times that the primary came back without writes that this replica had.");
        if (links.replica()) {
            page.gauge("dunlin_replica_diverged", links.sync().diverged(), "Whether this replica lacks a write that it could not apply.");
            page.gauge("dunlin_replica_refusing_primary", links.sync().refusingPrimary(), "Whether this replica refuses a primary that has older data.");
            LinkState link = links.toPrimary();
            page.gauge("redis_master_link_up", link == LinkState.CONNECTED, "Whether this replica follows its primary.");
            page.gauge("redis_master_sync_in_progress", link == LinkState.TRANSFER || link == LinkState.LOADING,
                    "Whether this replica is in a full sync.");
        }
    }

    private static void cluster(Metrics page, Reading.Membership membership, InfoFields info) {
        ClusterView view = membership.view();
        page.gauge("redis_cluster_state", view.health().ok(), "Whether the cluster's state is ok, as this node sees it.");
        page.gauge("redis_cluster_slots_assigned", view.health().slotsAssigned(), "Slots that have an owner.");
        page.gauge("redis_cluster_slots_ok", view.health().slotsOk(), "Slots whose owner is healthy.");
        page.gauge("redis_cluster_slots_pfail", view.health().slotsPfail(), "Slots whose owner this node suspects.");
        page.gauge("redis_cluster_slots_fail", view.health().slotsFail(), "Slots whose owner has failed.");
        page.gauge("redis_cluster_known_nodes", view.nodes().size(), "Nodes of the cluster.");
        page.gauge("redis_cluster_size", view.health().size(), "Primaries that have slots.");
        page.gauge("redis_cluster_current_epoch", view.currentEpoch(),
                "The cluster's epoch, which rises with elections and slot migrations.");
        page.gauge("dunlin_cluster_owned_slots", view.me().slots().count(), "Slots of this node.");
        page.gauge("dunlin_cluster_open_slots", view.migrating().size() + view.importing().size(),
                "Slots that this node has marked as migrating or importing.");
        page.counter("dunlin_lease_waits_total", info.number("cluster_lease_waits"),
                "Times that clients waited because the primary's lease had lapsed.");
        page.gauge("dunlin_cluster_held_slots", membership.heldSlots().intersect(view.me().slots()).count(),
                "Slots of this node that refuse clients until a backup is loaded.");
        page.gauge("dunlin_backup_last_success_timestamp_seconds", info.number(BackupStatus.MADE_FIELD), "When the last whole backup was made; 0 for never.");
        page.gauge("dunlin_backup_last_failure_timestamp_seconds", info.number(BackupStatus.FAILED_FIELD), "When a backup failed after that; 0 if none did.");
        page.gauge("dunlin_backup_max_age_seconds", info.number(BackupStatus.AGE_MAX_FIELD), "The directive cluster-backup-max-age.");
        ServiceMetrics.write(page, membership.services());
        FeedStatus feed = membership.feed();
        page.gauge("dunlin_standby", feed.role() == Pairing.Role.STANDBY, "Whether this node's cluster is a standby.");
        page.gauge("dunlin_standby_demoted", feed.role() == Pairing.Role.DEMOTED, "Whether this node's cluster was active, and neither accepts writes nor follows.");
        page.gauge("dunlin_standby_generation", feed.generation(), "Rises with each promotion; 0 without a standby.");
        page.gauge("dunlin_standby_lag_seconds", Math.max(0, feed.lagMs()) / 1e3, "The lag of this shard of a standby.");
        page.gauge("dunlin_standby_incomplete_slots", feed.incompleteSlots(), "Slots of this shard of a standby that are being copied, or wait for that.");
        page.gauge("dunlin_archive_lag_seconds", Math.max(0, feed.archiveLagMs()) / 1e3, "Age of the newest time that the archive has reported as restorable; 0 without an archive.");
        durability(page, membership.durability());
    }

    private static void durability(Metrics page, DurabilityFacts facts) {
        ShardRecord record = facts.record();
        page.gauge("dunlin_durability_lossless", facts.isLossless(), "Whether this node's shard is in lossless mode.");
        page.gauge("dunlin_durability_members", record == null ? 0 : record.members().size(), "Members of the shard's in-sync set.");
        page.gauge("dunlin_durability_min_copies", record == null ? 0 : record.copiesMin(), "Members that the shard needs for writes.");
        page.gauge("dunlin_durability_in_sync", facts.inSync(), "Whether this node is in its shard's in-sync set.");
        page.gauge("dunlin_durability_stopped", facts.state() != DurabilityFacts.State.OK,
                "Whether this primary waits for a member, for its keepers, for more copies or for its disk.");
        page.counter("dunlin_durability_losses_accepted_total", record == null ? 0 : record.lossesAccepted(),
                "Times that an operator accepted a loss of writes in this shard.");
        page.gauge("dunlin_durability_uncommitted_bytes", facts.uncommittedBytes(), "Bytes of writes that wait for their commit.");
        page.gauge("dunlin_durability_commit_wait_seconds", facts.commitWaitMs() / 1e3, "For how long replies have waited without any commit.");
        page.counter("dunlin_durability_commit_samples_total", facts.commitSamples(), "Commits whose latency was measured.");
        page.counter("dunlin_durability_commit_seconds_total", facts.commitNanoseconds() / 1e9, "Latency of the measured commits.");
        page.gauge("dunlin_durability_commit_p99_seconds", facts.commitP99Microseconds() / 1e6, "The 99th percentile of the commits of the last one to two minutes.");
        page.counters("dunlin_durability_slow_commit_seconds_total",
                Metrics.by("waited_for", facts.waits().totalsMs().entrySet(), Map.Entry::getKey, total -> total.getValue() / 1e3),
                "Time in commits of half a second or more, by the replica's id, disk or copies.");
        page.counter("dunlin_durability_read_waits_total", facts.readWaits(), "Reads that had to wait for the commit of a write.");
    }
    // spotless:on
}
