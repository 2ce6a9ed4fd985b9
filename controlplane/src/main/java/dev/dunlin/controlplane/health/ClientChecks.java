// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Checks whether clients can connect and write. Nodes with the same problem share one finding.
final class ClientChecks {
    /// Far above the time of a commit, and below the usual timeouts of clients.
    private static final long COMMIT_WAIT_MS_MAX = 1000;

    /// A shorter pause is probably a part of maintenance.
    private static final long PAUSE_MS_MAX = 10_000;

    private final ClusterSnapshot snapshot;
    private final List<Finding> findings = new ArrayList<>();

    private ClientChecks(ClusterSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    static List<Finding> run(ClusterSnapshot snapshot) {
        var checks = new ClientChecks(snapshot);
        checks.memory(false);
        checks.memory(true);
        checks.writes();
        checks.maxMemory();
        checks.add(
                Check.CONNECTIONS_REFUSED,
                Severity.ERROR,
                snapshot.answering(node -> isFull(snapshot.infoOf(node))),
                "new connections are refused, because maxclients is reached",
                Remedy.clusterctl("config set maxclients=NUMBER")
                        .noting("close idle connections, or allow more"));
        return checks.findings;
    }

    /// @param byProcess whether to check the nodes that reach the memory limit of their process before `maxmemory`, or the others
    private void memory(boolean byProcess) {
        Predicate<Map<String, String>> chosen =
                info -> NodeMemory.of(info).limitedByProcess() == byProcess;
        String limit = byProcess ? "the memory limit of the process" : "maxmemory";
        Remedy moreMemory =
                byProcess
                        ? Remedy.NONE.noting(NodeMemory.MORE_PROCESS_MEMORY)
                        : Remedy.clusterctl("config set maxmemory=SIZE")
                                .noting("delete keys, add shards, or raise the limit");
        add(
                Check.WRITES_REFUSED,
                Severity.ERROR,
                primaries(chosen.and(ClientChecks::isOutOfMemory)),
                "writes get OOM, because " + limit + " is reached and nothing can be evicted",
                moreMemory);
        add(
                Check.MEMORY_NEAR_LIMIT,
                Severity.WARN,
                primaries(chosen.and(info -> isTight(info) && !isOutOfMemory(info))),
                "more than 90% of " + limit + " is used, and writes are refused at the limit",
                moreMemory);
    }

    private void writes() {
        add(
                Check.WRITES_REFUSED,
                Severity.ERROR,
                primaries(info -> "NOREPLICAS".equals(info.get("write_refusal"))),
                "writes get NOREPLICAS, because fewer replicas than min-replicas-to-write are connected",
                Remedy.clusterctl("config set min-replicas-to-write=0")
                        .noting("start or add replicas, or do without them"));
        add(
                Check.WRITES_REFUSED,
                Severity.ERROR,
                primaries(info ->
                        "MISCONF".equals(info.get("write_refusal"))
                                || "err".equals(info.get("aof_last_write_status"))),
                "writes get MISCONF, because a file cannot be written",
                Remedy.NONE.noting("free or repair the disk; the node's log names the file"));
        List<HostPort> waiting =
                primaries(info ->
                        Info.number(info, "durability_commit_wait_ms", 0) >= COMMIT_WAIT_MS_MAX);
        add(
                Check.COMMITS_WAITING,
                Severity.ERROR,
                waiting,
                "replies wait, because nothing was committed for more than a second"
                        + CommitChecks.waitsFor(snapshot, waiting),
                Remedy.clusterctl("durability")
                        .noting("a member of the in-sync set is slow or down"));
        add(
                Check.WRITES_PAUSED,
                Severity.WARN,
                primaries(info -> Info.number(info, "client_pause_left_ms", 0) > PAUSE_MS_MAX),
                "writes wait, because CLIENT PAUSE holds them for more than 10 further seconds",
                Remedy.clusterctl("call CLIENT UNPAUSE")
                        .noting("unless the pause is still needed"));
    }

    private void maxMemory() {
        List<HostPort> nodes =
                snapshot.answering(node ->
                        Info.number(snapshot.infoOf(node), "maxmemory", 0)
                                > NodeMemory.fittingBytes(snapshot.infoOf(node)));
        // The advised command changes all nodes, so its size must fit all of them.
        long mib =
                snapshot.topology().nodes().stream()
                        .mapToLong(node -> NodeMemory.fittingBytes(snapshot.infoOf(node)) >> 20)
                        .min()
                        .orElse(0);
        boolean wouldStopWrites =
                !primaries(info -> NodeMemory.of(info).usedBytes() >> 20 >= mib && !canEvict(info))
                        .isEmpty();
        add(
                Check.MAXMEMORY_TOO_HIGH,
                Severity.WARN,
                nodes,
                "maxmemory does not fit the memory limit, which leaves " + mib + " MiB for data",
                mib == 0 || wouldStopWrites
                        ? Remedy.NONE.noting("raise the memory limit, or lower the Java heap")
                        : Remedy.clusterctl("config set", "maxmemory=" + mib + "mb")
                                .noting(
                                        "or raise the memory limit; a cache evicts what is above this size"));
    }

    /// The connections of replicas count towards the limit, but are not among `connected_clients`.
    private static boolean isFull(Map<String, String> info) {
        return Info.number(info, "connected_clients", 0) + Info.number(info, "connected_slaves", 0)
                >= Info.number(info, "maxclients", Long.MAX_VALUE);
    }

    /// The limit of a process moves with its free memory, so within 1% of it some writes are refused already.
    private static boolean isOutOfMemory(Map<String, String> info) {
        NodeMemory memory = NodeMemory.of(info);
        long marginBytes = memory.limitedByProcess() ? memory.limitBytes() / 100 : 0;
        return memory.usedBytes() > memory.limitBytes() - marginBytes && !canEvict(info);
    }

    private static boolean isTight(Map<String, String> info) {
        NodeMemory memory = NodeMemory.of(info);
        return NodeMemory.isTight(memory.usedBytes(), memory.limitBytes()) && !canEvict(info);
    }

    /// A node that evicts refuses no writes, unless it has no key that its policy allows.
    private static boolean canEvict(Map<String, String> info) {
        return NodeMemory.of(info).evicts()
                && (!info.getOrDefault("maxmemory_policy", "").startsWith("volatile")
                        || Info.ofDatabases(info, "expires").anyMatch(keys -> keys > 0));
    }

    /// SHARD_STOPPED reports a lossless shard that refuses writes.
    private List<HostPort> primaries(Predicate<Map<String, String>> affected) {
        return snapshot.answering(node ->
                !node.slots().isEmpty()
                        && affected.test(snapshot.infoOf(node))
                        && !ShardDurability.of(snapshot, node).isStopped());
    }

    private void add(
            Check check, Severity severity, List<HostPort> nodes, String evidence, Remedy remedy) {
        if (!nodes.isEmpty()) {
            findings.add(
                    new Finding(
                            check,
                            severity,
                            (nodes.size() == 1 ? "node " : "nodes ")
                                    + ConfigurationChecks.names(nodes),
                            evidence,
                            remedy));
        }
    }
}
