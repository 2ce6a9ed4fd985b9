// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.production.Inspection.Member;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The items about disk and memory.
final class CapacityItems {
    private static final long MIB = 1 << 20;

    /// Fragmentation and the old values of a snapshot may each take another eighth of `maxmemory`.
    private static final int MEMORY_PERCENT_MAX = 80;

    /// As in the chart.
    private static final int MEMORY_PERCENT_ADVISED = 60;

    private CapacityItems() {}

    static void persistence(Inspection check) {
        check.failIf(
                check.members(),
                node -> Info.number(node.info(), "aof_enabled", 0) == 0,
                "AOF_OFF",
                "a shard whose nodes all crash loses every write since its last save",
                check.orInChart(
                        Remedy.clusterctl("config set appendonly=yes"),
                        "persistence.appendonly=true",
                        "a release with persistence.enabled=false must be installed again"));
        // The remedy reaches all nodes, and must weaken none.
        boolean always =
                check.withSettings().stream().anyMatch(node -> node.has("appendfsync", "always"));
        check.failIf(
                check.withSettings(),
                node -> node.has("appendfsync", "no"),
                "AOF_NOT_SYNCED",
                "with appendfsync no, a power failure loses all that the kernel has not written",
                check.setting(always ? "appendfsync=always" : "appendfsync=everysec"));
        check.failIf(
                check.withSettings(),
                node ->
                        node.has("appendonly", "yes")
                                && node.has("auto-aof-rewrite-percentage", "0"),
                "AOF_NEVER_REWRITTEN",
                "with auto-aof-rewrite-percentage 0, the append-only file grows until the disk is full",
                check.setting("auto-aof-rewrite-percentage=100"));
    }

    static void memory(Inspection check) {
        List<Member> members = check.members();
        Map<String, List<Member>> machines =
                members.stream()
                        .filter(node -> machineBytes(node) > 0)
                        .collect(
                                Collectors.groupingBy(
                                        node -> check.snapshot().placeOf(node.node()).host(),
                                        TreeMap::new,
                                        Collectors.toList()));
        Remedy limit =
                Remedy.clusterctl("config set", "maxmemory=" + advice(members, machines.values()))
                        .noting("see docs/start/sizing.md");
        Remedy smaller =
                check.orInChart(
                        limit,
                        "resources.requests.memory=SIZE,resources.limits.memory=SIZE",
                        "the chart derives maxmemory from the limit");
        check.failIf(
                members,
                node -> limitBytes(node) == 0,
                "NO_MEMORY_LIMIT",
                "without maxmemory, the data can take all memory, and the kernel may kill the node",
                check.isInChart()
                        ? Remedy.clusterctl("config unset maxmemory")
                                .noting(
                                        "the chart's limit was overridden;"
                                                + " after CONFIG SET, restart the pod instead")
                        : limit);
        machines.forEach((machine, nodes) -> {
            long limitsMib = nodes.stream().mapToLong(node -> limitBytes(node) / MIB).sum();
            long machineMib = machineBytes(nodes.getFirst()) / MIB;
            if (limitsMib > machineMib * MEMORY_PERCENT_MAX / 100) {
                String evidence =
                        "its nodes have %s MiB of maxmemory, more than %s%% of its %s MiB"
                                .formatted(limitsMib, MEMORY_PERCENT_MAX, machineMib);
                check.fail("MEMORY_OVERCOMMITTED", "machine " + machine, evidence, smaller);
            }
        });
        Remedy compare =
                Remedy.NONE.noting("compare maxmemory with it yourself, and add --skip memory");
        check.those(members, node -> machineBytes(node) <= 0)
                .ifPresent(nodes ->
                        check.unknown(nodes, "INFO lacks the memory of the machine", compare));
        Remedy keep =
                check.setting("maxmemory-policy=noeviction").noting("unless all keys are a cache");
        check.those(members, node -> !"noeviction".equals(node.info().get("maxmemory_policy")))
                .ifPresent(nodes ->
                        check.note(
                                "EVICTION_ON",
                                nodes,
                                "a full node deletes keys, also locks and jobs",
                                keep));
    }

    /// {@return a limit that fits every machine and memory limit, or a placeholder if the data would nearly fill it}
    private static String advice(List<Member> members, Collection<List<Member>> machines) {
        long shareBytes =
                machines.stream()
                        .mapToLong(nodes -> machineBytes(nodes.getFirst()) / nodes.size())
                        .min()
                        .orElse(0);
        // A node holds at most 31 GiB.
        long machineMib = Math.min(shareBytes / MIB * MEMORY_PERCENT_ADVISED / 100, 31 << 10);
        long mib =
                members.stream().mapToLong(CapacityItems::fittingMib).reduce(machineMib, Math::min);
        boolean fits =
                members.stream()
                        .allMatch(node ->
                                Info.number(node.info(), "used_memory", 0) / MIB
                                        < mib * MEMORY_PERCENT_MAX / 100);
        return fits ? mib + "mb" : "SIZE";
    }

    /// {@return what fits the limit of the node's process, but at most the advised share of that limit}
    private static long fittingMib(Member node) {
        long limitMib = Info.number(node.info(), "process_memory_limit", 0) / MIB;
        long mib = NodeMemory.fittingBytes(node.info()) / MIB;
        return limitMib == 0 ? mib : Math.min(mib, limitMib * MEMORY_PERCENT_ADVISED / 100);
    }

    private static long limitBytes(Member node) {
        return Info.number(node.info(), "maxmemory", 0);
    }

    private static long machineBytes(Member node) {
        return Info.number(node.info(), "total_system_memory", 0);
    }
}
