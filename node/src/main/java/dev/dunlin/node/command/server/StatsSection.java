// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.replication.log.ReplicationStats;

/// INFO's section with counters. It has the order of Redis, so the fields of the features alternate with general ones.
///
/// Thread: the node's loop.
final class StatsSection {
    private StatsSection() {}

    static void write(InfoText text, CommandContext ctx, boolean listsStalls) {
        NodeServices services = ctx.services();
        KeyspaceStats stats = services.stats();
        ReplicationStats replication = services.replication().stats();
        Observation observation = services.observation();
        text.field("total_connections_received", stats.connectionsReceived)
                .field("total_commands_processed", stats.commandsProcessed)
                .field("instantaneous_ops_per_sec", Math.round(observation.commandsPerSecond()))
                .field("total_net_input_bytes", stats.bytesReceived + replication.bytesReceived())
                .field("total_net_output_bytes", stats.bytesSent + replication.bytesSent())
                .field("total_net_repl_input_bytes", replication.bytesReceived())
                .field("total_net_repl_output_bytes", replication.bytesSent());
        observation.writeTrafficInfo(text);
        text.field("rejected_connections", stats.connectionsRejected);
        replication.writeInfo(text);
        text.field("expired_subkeys", stats.expiredFields)
                .field("expired_keys", stats.expiredKeys)
                .field("expired_stale_perc", 0, 2)
                .field("expired_time_cap_reached_count", 0)
                .field("expire_cycle_cpu_milliseconds", 0);
        stats.writeEvictionInfo(text);
        text.field("keyspace_hits", stats.keyspaceHits)
                .field("keyspace_misses", stats.keyspaceMisses);
        services.pubSub().writeInfo(text);
        text.field("latest_fork_usec", 0)
                .field("total_forks", 0)
                .field("migrate_cached_sockets", services.migrator().idleConnections())
                .field("slave_expires_tracked_keys", ctx.replicaKeys().size());
        stats.writeDefragInfo(text);
        services.tracking().writeInfo(text);
        text.field("unexpected_error_replies", stats.unexpectedErrorReplies)
                .field("total_error_replies", stats.errorReplies)
                .field("dump_payload_sanitizations", 0)
                .field("total_reads_processed", stats.reads)
                .field("total_writes_processed", stats.writes)
                .field("io_threaded_reads_processed", 0)
                .field("io_threaded_writes_processed", 0)
                .field("client_query_buffer_limit_disconnections", stats.inputOverruns)
                .field("client_output_buffer_limit_disconnections", stats.outputOverruns)
                .field("reply_buffer_shrinks", 0)
                .field("reply_buffer_expands", 0);
        observation.loop().writeInfo(text);
        observation.stalls().writeStats(text, listsStalls);
        ctx.access().log().writeInfo(text);
        text.field("audit_records_dropped", services.auditLog().dropped())
                .field("cross_slot_commands", stats.crossSlotCommands)
                .field("repeated_requests", stats.repeatedRequests)
                .field("internal_errors", stats.internalErrors);
    }
}
