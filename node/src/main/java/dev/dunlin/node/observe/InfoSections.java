// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.build.Build;
import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.LocalNode;
import dev.dunlin.base.cluster.SlotHold;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Writes INFO. Sections, names and their order are those of Redis 7.2, because monitoring tools parse them.
///
/// A field for something that a node does not do is 0, as in a Redis that has not done it.
///
/// Thread: stateless.
public final class InfoSections {
    private static final long SECONDS_PER_DAY = 86_400;

    private InfoSections() {}

    /// {@return the text of these sections}
    public static String text(Set<InfoSection> sections, InfoFacts facts) {
        var text = new InfoText();
        for (InfoSection section : InfoSection.values()) {
            if (sections.contains(section)) {
                text.section(section.title());
                write(section, text, facts);
            }
        }
        return text.toString();
    }

    private static void write(InfoSection section, InfoText text, InfoFacts facts) {
        switch (section) {
            case SERVER -> server(text, facts.server());
            case CLIENTS -> clients(text, facts.clients());
            case MEMORY -> memory(text, facts.memory());
            case PERSISTENCE ->
                    PersistenceInfo.write(text, facts.persistence(), facts.appendOnly());
            case STATS -> stats(text, facts.stats());
            case REPLICATION -> text.lines(facts.replication());
            case CPU -> cpu(text, facts.cpu());
            case HOTKEYS -> hotKeys(text, facts.hotKeys());
            case KEYSIZES -> facts.keySizes().forEach(sizes -> sizes.write(text));
            case MODULES -> modules(text);
            case LATENCYSTATS ->
                    facts.commands()
                            .forEach(command -> latency(text, command, facts.latencyPercentiles()));
            case COMMANDSTATS -> facts.commands().forEach(command -> calls(text, command));
            case ERRORSTATS ->
                    facts.errors()
                            .forEach((prefix, count) ->
                                    text.field(
                                            "errorstat_" + prefix.replaceAll("[#:\\r\\n]", "_"),
                                            "count=" + count));
            case CLUSTER -> cluster(text, facts.membership());
            case KEYSPACE -> facts.keyspace().forEach(keys -> keys(text, keys));
        }
    }

    private static void hotKeys(InfoText text, @Nullable HotKeySession session) {
        if (session != null) {
            // The CPU time that counting takes is not measured.
            text.field("hotkeys-tracking-active", session.isActive())
                    .field("hotkeys-cmd-cpu-time", 0);
        }
    }

    private static void modules(InfoText text) {
        for (BuiltInModule module : BuiltInModule.values()) {
            text.field(
                    "module",
                    "name="
                            + module.moduleName()
                            + ",ver="
                            + module.version()
                            + ",api=1,filters=0,usedby=[],using=[],options=[]");
        }
    }

    private static void cluster(InfoText text, InfoFacts.@Nullable Membership membership) {
        text.field("cluster_enabled", membership != null);
        if (membership != null) {
            text.field("cluster_lease_waits", membership.leaseWaits())
                    .field("cluster_lease_wait_max_ms", membership.longestLeaseWaitMs())
                    .field("stored_configuration_version", membership.configurationVersion())
                    .field("announced_location", membership.location())
                    .field("cluster_voters", membership.voters())
                    .field("data_epoch", membership.data().epoch())
                    .field("data_offset", membership.data().offset())
                    .field("write_refusal", membership.writeRefusal())
                    .field("client_pause_left_ms", membership.clientPauseLeftMs())
                    .field("warming_up", membership.warmingUp())
                    .field("login_required", membership.logins().required())
                    .field("masterauth_set", membership.logins().hasMasterauth())
                    .field("masterauth_accepted", membership.logins().acceptsMasterauth())
                    .field("dir_free_bytes", membership.home().freeBytes())
                    .field("save_points", membership.home().savePoints())
                    .field(LocalNode.FIELD, membership.home().local());
            backups(text, membership.backups());
            membership.feed().fields().forEach(text::field);
            membership.directiveSources().forEach(text::field);
            membership.promotion().forEach(text::field);
            membership.flushes().forEach(text::field);
            membership.links().forEach(text::field);
            DurabilityFacts durability = membership.durability();
            if (durability != null) {
                durability.fields().forEach(text::field);
            }
        }
    }

    private static void backups(InfoText text, InfoFacts.Backups backups) {
        text.field(BackupStatus.MADE_FIELD, backups.last().madeSeconds())
                .field(BackupStatus.FAILED_FIELD, backups.last().failedSeconds())
                .field(BackupStatus.PLACE_FIELD, backups.last().place())
                .field(BackupStatus.AGE_MAX_FIELD, backups.ageMaxSeconds())
                .field(SlotHold.SERIAL_FIELD, backups.hold().serial())
                .field(SlotHold.SLOTS_FIELD, backups.hold().slots().toString())
                .field(SlotHold.COMMAND_FIELD, backups.held().command())
                .field(SlotHold.KEPT_FIELD, backups.held().kept().toString())
                .field(CopyAge.TIME_FIELD, backups.age().timeMs())
                .field(CopyAge.FROM_FILES_FIELD, backups.age().fromFiles())
                .field(DataLineage.FIELD, backups.lineage().encode());
        backups.copies().forEach(text::field);
        backups.losses().forEach(text::field);
        backups.services().fields().forEach(text::field);
    }

    private static void server(InfoText text, InfoFacts.Server server) {
        long uptimeSeconds = (server.unixMs() - server.startMs()) / 1000;
        text.field("redis_version", server.redisVersion())
                .field("redis_git_sha1", "00000000")
                .field("redis_git_dirty", 0)
                .field("redis_build_id", "0")
                .field("redis_mode", server.cluster() ? "cluster" : "standalone")
                .field("os", server.os())
                .field("arch_bits", server.archBits())
                .field("monotonic_clock", "System.nanoTime")
                .field("multiplexing_api", server.transport())
                .field("atomicvar_api", "java")
                .field("gcc_version", "0.0.0")
                .field("process_id", server.processId())
                .field("process_supervised", server.supervised() ? "systemd" : "no")
                .field("run_id", server.runId())
                .field("tcp_port", server.port())
                .field("server_time_usec", server.unixMs() * 1000)
                .field("uptime_in_seconds", uptimeSeconds)
                .field("uptime_in_days", uptimeSeconds / SECONDS_PER_DAY)
                .field("hz", server.hz())
                .field("configured_hz", server.configuredHz())
                .field("lru_clock", server.lruClock())
                .field("executable", server.executable())
                .field("config_file", server.configFile())
                .field("io_threads_active", 0);
        if (server.shutdownMs() != null) {
            text.field("shutdown_in_milliseconds", server.shutdownMs());
        }
        listeners(text, server);
        text.field("availability_zone", server.availabilityZone())
                .field("dunlin_version", Build.VERSION)
                .field("dunlin_commit", Build.COMMIT);
    }

    /// Each kind has its own number, whichever others there are.
    private static void listeners(InfoText text, InfoFacts.Server server) {
        String addresses = ",bind=" + String.join(",bind=", server.addresses());
        if (server.port() != 0) {
            text.field("listener0", "name=tcp" + addresses + ",port=" + server.port());
        }
        if (!server.unixSocket().isEmpty()) {
            text.field("listener1", "name=unix,bind=" + server.unixSocket());
        }
        if (server.tlsPort() != 0) {
            text.field("listener2", "name=tls" + addresses + ",port=" + server.tlsPort());
        }
    }

    private static void clients(InfoText text, InfoFacts.Clients clients) {
        text.field("connected_clients", clients.connected())
                .field("cluster_connections", clients.clusterConnections())
                .field("maxclients", clients.max())
                .field("client_recent_max_input_buffer", clients.inputBytesMax())
                .field("client_recent_max_output_buffer", clients.outputBytesMax())
                .field("blocked_clients", clients.blocked())
                .field("clients_waiting_for_memory", clients.waitingForMemory())
                .field("clients_memory_room", clients.roomBytes())
                .field("tracking_clients", clients.tracking())
                .field("pubsub_clients", clients.subscribed())
                .field("watching_clients", clients.awaited().watching())
                .field("clients_in_timeout_table", clients.withTimeout())
                .field("total_watched_keys", clients.awaited().watched())
                .field("total_blocking_keys", clients.awaited().blocking())
                .field("total_blocking_keys_on_nokey", clients.awaited().blockingUnlessDeleted())
                .field("primary_port_clients", clients.onPrimaryPort())
                .field("replica_port_clients", clients.onReplicaPort())
                .field("sentinel_port_clients", clients.onSentinelPort());
    }

    private static void memory(InfoText text, InfoFacts.Memory memory) {
        long dataset = Math.max(0, memory.used() - memory.overhead());
        long sinceStart = Math.max(0, memory.used() - memory.startup());
        text.bytes("used_memory", memory.used())
                .bytes("used_memory_rss", memory.resident())
                .bytes("used_memory_peak", memory.peak())
                .percent("used_memory_peak_perc", memory.used(), memory.peak())
                .field("used_memory_overhead", memory.overhead())
                .field("used_memory_startup", memory.startup())
                .field("used_memory_dataset", dataset)
                .percent("used_memory_dataset_perc", Math.min(dataset, sinceStart), sinceStart)
                .field("allocator_allocated", memory.allocated())
                .field("allocator_active", memory.allocatorResident())
                .field("allocator_resident", memory.allocatorResident())
                .bytes("total_system_memory", memory.system())
                .field("process_memory_limit", memory.limit())
                .field("used_memory_lua", 0)
                .field("used_memory_vm_eval", 0)
                .field("used_memory_lua_human", InfoText.human(0))
                .field("used_memory_scripts_eval", memory.scripts().scriptBytes())
                .field("number_of_cached_scripts", memory.scripts().scripts())
                .field("number_of_functions", memory.scripts().functions())
                .field("number_of_libraries", memory.scripts().libraries())
                .field("used_memory_vm_functions", 0)
                .bytes("used_memory_vm_total", 0)
                .field("used_memory_functions", memory.scripts().libraryBytes())
                .bytes(
                        "used_memory_scripts",
                        memory.scripts().scriptBytes() + memory.scripts().libraryBytes())
                .bytes("maxmemory", memory.max())
                .field("maxmemory_policy", memory.policy());
        ratios(text, memory);
        text.field("mem_not_counted_for_evict", memory.notCounted())
                .field("mem_replication_backlog", memory.log())
                .field("mem_total_replication_buffers", memory.log())
                .field("mem_clients_slaves", memory.replicaClients())
                .field("mem_clients_normal", memory.normalClients())
                .field("mem_cluster_links", 0)
                .field("mem_aof_buffer", 0)
                .field("mem_allocator", "dunlin-slab")
                .field("active_defrag_running", memory.defragPercent())
                .field("lazyfree_pending_objects", memory.pendingEntries())
                .field("lazyfreed_objects", memory.freedEntries());
    }

    private static void ratios(InfoText text, InfoFacts.Memory memory) {
        text.field("allocator_frag_ratio", memory.allocatorFragmentation(), 2)
                .field("allocator_frag_bytes", memory.allocatorResident() - memory.allocated())
                .field("allocator_rss_ratio", 1, 2)
                .field("allocator_rss_bytes", 0)
                .field(
                        "rss_overhead_ratio",
                        ratio(memory.resident(), memory.allocatorResident()),
                        2)
                .field("rss_overhead_bytes", memory.resident() - memory.allocatorResident())
                .field("mem_fragmentation_ratio", memory.fragmentation(), 2)
                .field("mem_fragmentation_bytes", memory.fragmentationBytes());
    }

    private static double ratio(long part, long whole) {
        return whole == 0 ? 0 : (double) part / whole;
    }

    private static void stats(InfoText text, InfoFacts.Stats stats) {
        InfoFacts.Traffic clients = stats.clients();
        InfoFacts.Traffic replication = stats.replication();
        text.field("total_connections_received", stats.connections())
                .field("total_commands_processed", stats.commands())
                .field("instantaneous_ops_per_sec", Math.round(stats.commandsPerSecond()))
                .field("total_net_input_bytes", clients.received() + replication.received())
                .field("total_net_output_bytes", clients.sent() + replication.sent())
                .field("total_net_repl_input_bytes", replication.received())
                .field("total_net_repl_output_bytes", replication.sent())
                .field("instantaneous_input_kbps", clients.receivedPerSecond() / 1024, 2)
                .field("instantaneous_output_kbps", clients.sentPerSecond() / 1024, 2)
                .field("instantaneous_input_repl_kbps", replication.receivedPerSecond() / 1024, 2)
                .field("instantaneous_output_repl_kbps", replication.sentPerSecond() / 1024, 2)
                .field("rejected_connections", stats.rejectedConnections())
                .field("sync_full", stats.fullSyncs())
                .field("sync_partial_ok", stats.partialSyncs())
                .field("sync_partial_err", stats.refusedPartialSyncs())
                .field("expired_subkeys", stats.expiredFields())
                .field("expired_keys", stats.expiredKeys())
                .field("expired_stale_perc", 0, 2)
                .field("expired_time_cap_reached_count", 0)
                .field("expire_cycle_cpu_milliseconds", 0)
                .field("evicted_keys", stats.eviction().keys())
                .field("evicted_clients", stats.eviction().clients())
                .field("evicted_scripts", stats.eviction().scripts())
                .field("total_eviction_exceeded_time", stats.eviction().exceededMs())
                .field("current_eviction_exceeded_time", stats.eviction().exceededNowMs())
                .field("keyspace_hits", stats.hits())
                .field("keyspace_misses", stats.misses())
                .field("pubsub_channels", stats.subscriptions().channels())
                .field("pubsub_patterns", stats.subscriptions().patterns())
                .field("pubsubshard_channels", stats.subscriptions().shardChannels())
                .field("latest_fork_usec", 0)
                .field("total_forks", 0)
                .field("migrate_cached_sockets", stats.migrateConnections())
                .field("slave_expires_tracked_keys", stats.replicaKeysTracked())
                .field("active_defrag_hits", stats.defrag().hits())
                .field("active_defrag_misses", stats.defrag().misses())
                .field("active_defrag_key_hits", stats.defrag().keyHits())
                .field("active_defrag_key_misses", stats.defrag().keyMisses())
                .field("total_active_defrag_time", stats.defrag().totalMs())
                .field("current_active_defrag_time", stats.defrag().currentMs())
                .field("tracking_total_keys", stats.tracked().keys())
                .field("tracking_total_items", stats.tracked().items())
                .field("tracking_total_prefixes", stats.tracked().prefixes())
                .field("unexpected_error_replies", stats.unexpectedErrorReplies())
                .field("total_error_replies", stats.errorReplies())
                .field("dump_payload_sanitizations", 0)
                .field("total_reads_processed", stats.reads())
                .field("total_writes_processed", stats.writes())
                .field("io_threaded_reads_processed", 0)
                .field("io_threaded_writes_processed", 0)
                .field("client_query_buffer_limit_disconnections", stats.inputOverruns())
                .field("client_output_buffer_limit_disconnections", stats.outputOverruns())
                .field("reply_buffer_shrinks", 0)
                .field("reply_buffer_expands", 0);
        loop(text, stats.loop());
        InfoFacts.Denied denied = stats.denied();
        text.field("acl_access_denied_auth", denied.logins())
                .field("acl_access_denied_cmd", denied.commands())
                .field("acl_access_denied_key", denied.keys())
                .field("acl_access_denied_channel", denied.channels())
                .field("acl_access_denied_db", denied.databases())
                .field("audit_records_dropped", stats.auditRecordsDropped())
                .field("cross_slot_commands", stats.crossSlotCommands())
                .field("internal_errors", stats.internalErrors());
    }

    private static void loop(InfoText text, InfoFacts.Loop loop) {
        text.field("eventloop_cycles", loop.turns())
                .field("eventloop_duration_sum", loop.busyUs())
                .field("eventloop_duration_cmd_sum", loop.commandUs())
                .field("instantaneous_eventloop_cycles_per_sec", loop.turnsPerSecond())
                .field("instantaneous_eventloop_duration_usec", loop.turnUs());
    }

    private static void cpu(InfoText text, InfoFacts.Cpu cpu) {
        text.field("used_cpu_sys", cpu.system(), 6)
                .field("used_cpu_user", cpu.user(), 6)
                .field("used_cpu_sys_children", 0, 6)
                .field("used_cpu_user_children", 0, 6)
                .field("used_cpu_sys_main_thread", cpu.loopSystem(), 6)
                .field("used_cpu_user_main_thread", cpu.loopUser(), 6);
    }

    private static void calls(InfoText text, InfoFacts.CommandCalls command) {
        double perCall =
                command.calls() == 0 ? 0 : (double) command.microseconds() / command.calls();
        text.field(
                "cmdstat_" + command.name(),
                "calls="
                        + command.calls()
                        + ",usec="
                        + command.microseconds()
                        + ",usec_per_call="
                        + InfoText.fixed(perCall, 2)
                        + ",rejected_calls="
                        + command.rejected()
                        + ",failed_calls="
                        + command.failed());
    }

    private static void latency(
            InfoText text, InfoFacts.CommandCalls command, List<Double> percentiles) {
        LatencyHistogram histogram = command.histogram();
        if (histogram == null) {
            return;
        }
        var line = new StringJoiner(",");
        for (double percentile : percentiles) {
            double micros = histogram.percentile(percentile) / 1000.0;
            line.add("p" + InfoText.shortest(percentile) + "=" + InfoText.fixed(micros, 3));
        }
        text.field("latency_percentiles_usec_" + command.name(), line.toString());
    }

    private static void keys(InfoText text, InfoFacts.Keys keys) {
        text.field(
                "db" + keys.database(),
                "keys="
                        + keys.keys()
                        + ",expires="
                        + keys.expiring()
                        + ",avg_ttl="
                        + keys.averageTtlMs()
                        + ",subexpiry="
                        + keys.hashesWithFieldTtls());
    }
}
