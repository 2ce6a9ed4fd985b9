// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.observe.MemoryFacts;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.store.keyspace.FunctionLibraries;
import dev.dunlin.store.keyspace.Keyspace;

/// INFO's section about memory. The MEMORY commands and the metrics use the same figures.
///
/// Thread: the node's loop.
public final class MemorySection {
    private MemorySection() {}

    public static MemoryFacts read(CommandContext ctx) {
        NodeServices services = ctx.services();
        Settings settings = services.settings();
        Observation observation = services.observation();
        Keyspace keyspace = ctx.keyspace();
        long replicas = 0;
        long normal = 0;
        for (Client client : services.clients()) {
            long bytes =
                    client.link().queryBufferBytes()
                            + client.link().outputMemoryBytes()
                            + client.transaction().memoryBytes();
            if (client.replica()) {
                replicas += bytes;
            } else {
                normal += bytes;
            }
        }
        long log = services.replication().log().memoryBytes();
        long used = keyspace.usedBytes() + log + replicas + normal;
        observation.notePeak(used);
        long notCounted =
                Math.max(0, log - services.replication().log().backlogBytes())
                        + keyspace.keptBytes()
                        + (services.stats().clientsBorrow ? normal : 0);
        long max = settings.get(Directives.MAX_MEMORY);
        long besideData = used - notCounted - (keyspace.usedBytes() - keyspace.keptBytes());
        return new MemoryFacts(
                used,
                observation.peakBytes(),
                ProcessStats.residentBytes(),
                observation.startupBytes() + log + replicas + normal,
                observation.startupBytes(),
                keyspace.usedBytes(),
                keyspace.allocator().residentBytes(),
                observation.systemBytes(),
                services.stats().memoryLimitBytes,
                services.stats().maxMemoryFittingBytes,
                max,
                effectiveMax(max, services.stats().dataCeilingBytes, besideData),
                settings.get(Directives.MAX_MEMORY_POLICY),
                log,
                replicas,
                normal,
                notCounted,
                keyspace.garbageEntries(),
                keyspace.freedEntries(),
                services.stats().defragPercent,
                keyspace.receipts().size(),
                keyspace.receipts().bytes(),
                scripts(ctx));
    }

    /// The ceiling is for the data alone, whereas `maxmemory` also covers the backlog and some buffers.
    private static long effectiveMax(long max, long dataCeilingBytes, long besideDataBytes) {
        if (dataCeilingBytes == Long.MAX_VALUE) {
            return max;
        }
        long bytes = Math.max(1, dataCeilingBytes + besideDataBytes);
        return max == 0 ? bytes : Math.min(max, bytes);
    }

    private static MemoryFacts.Scripts scripts(CommandContext ctx) {
        KeyspaceStats stats = ctx.services().stats();
        FunctionLibraries libraries = ctx.keyspace().libraries();
        return new MemoryFacts.Scripts(
                stats.scripts,
                stats.scriptBytes,
                libraries.size() == 0 ? 0 : stats.functions,
                libraries.size(),
                libraries.bytes());
    }

    static void write(InfoText text, MemoryFacts memory) {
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
                .field("maxmemory_fitting", memory.fitting())
                .field("maxmemory_effective", memory.effectiveMax())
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
                .field("mem_receipts", memory.receiptBytes())
                .field("receipts", memory.receipts())
                .field("mem_cluster_links", 0)
                .field("mem_aof_buffer", 0)
                .field("mem_allocator", "dunlin-slab")
                .field("active_defrag_running", memory.defragPercent())
                .field("lazyfree_pending_objects", memory.pendingEntries())
                .field("lazyfreed_objects", memory.freedEntries());
    }

    private static void ratios(InfoText text, MemoryFacts memory) {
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
}
