// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks where the nodes run, which stored configuration they have, whether their files are intact, and whether their TTLs are plausible.
final class NodeChecks {
    /// `clusterctl import` moves expiry times 1,100 years ahead while it runs. A mean TTL above 100 years is taken for that.
    private static final long HELD_TTL_MS = 100 * 365 * 86_400_000L;

    private final ClusterSnapshot snapshot;
    private final Topology topology;
    private final Findings findings;

    private NodeChecks(ClusterSnapshot snapshot, Findings findings) {
        this.findings = findings;
        this.snapshot = snapshot;
        this.topology = snapshot.topology();
    }

    /// @param changing whether a workflow is running
    static void run(ClusterSnapshot snapshot, boolean changing, Findings findings) {
        var checks = new NodeChecks(snapshot, findings);
        findings.run("placement", checks::places);
        findings.run("INFO", checks::unreadableFields);
        findings.run("TTLs", checks::heldTtls);
        findings.run("damaged files", checks::damagedFiles);
        findings.run("logged writes", checks::failedWrites);
        if (!changing) {
            findings.run("stored configuration", checks::storedVersions);
            findings.run("replicas outside the cluster", checks::outsideReplicas);
        }
    }

    private void places() {
        long hosts =
                topology.nodes().stream()
                        .filter(node -> snapshot.answerOf(node).isPresent())
                        .map(node -> snapshot.placeOf(node).host())
                        .distinct()
                        .count();
        for (ClusterNode primary : topology.primaries()) {
            List<ClusterNode> shard = topology.shardOf(primary);
            if (primary.slots().isEmpty() || shard.size() == 1) {
                continue;
            }
            Remedy remedy = Remedy.clusterctl("rebalance --spread-replicas");
            if (hosts > 1
                    && shard.stream().map(node -> snapshot.placeOf(node).host()).distinct().count()
                            == 1) {
                findings.add(
                        new Finding(
                                Finding.Check.SHARED_HOST,
                                Finding.Severity.WARN,
                                "shard of " + primary.name(),
                                "all its copies are on one host",
                                remedy.noting("or add a replica on another host")));
            } else if (snapshot.isInOneZone(primary)) {
                findings.add(
                        new Finding(
                                Finding.Check.SHARED_ZONE,
                                Finding.Severity.WARN,
                                "shard of " + primary.name(),
                                "all its copies are in the zone "
                                        + snapshot.placeOf(primary).zone(),
                                remedy.noting("or add a replica in another zone")));
            }
        }
    }

    private void outsideReplicas() {
        for (ClusterNode node : topology.nodes()) {
            outsideReplicas(
                    node,
                    "replicas_refused",
                    "is refused its writes, but may still serve old data to old users");
            outsideReplicas(
                    node,
                    "replicas_outside_cluster",
                    "receives its writes, but does not count as a copy");
        }
    }

    private void outsideReplicas(ClusterNode node, String field, String consequence) {
        String addresses = snapshot.infoOf(node).get(field);
        if (addresses != null) {
            findings.add(
                    new Finding(
                            Finding.Check.REPLICA_NOT_A_MEMBER,
                            Finding.Severity.INFO,
                            "node " + node.name(),
                            Stream.of(addresses.split(",", -1))
                                            .map(HostPort::canonical)
                                            .collect(Collectors.joining(","))
                                    + " is not in the cluster and "
                                    + consequence,
                            Remedy.NONE.noting(
                                    "stop that server if it was removed; if it is a member, set its replica-announce-ip and replica-announce-port")));
        }
    }

    private void unreadableFields() {
        for (ClusterNode node : topology.nodes()) {
            List<String> names =
                    snapshot.answerOf(node)
                            .map(ClusterSnapshot.Report.Answered::unreadable)
                            .orElse(List.of());
            if (!names.isEmpty()) {
                findings.add(
                        new Finding(
                                Finding.Check.CHECK_FAILED,
                                Finding.Severity.WARN,
                                "node " + node.name(),
                                "these fields of its INFO cannot be read: "
                                        + String.join(", ", names),
                                Remedy.NONE.noting(
                                        "use clusterctl and a control plane of that node's release")));
            }
        }
    }

    private void heldTtls() {
        topology.primaries().stream()
                .filter(node ->
                        Info.ofDatabases(snapshot.infoOf(node), "avg_ttl")
                                .anyMatch(ttlMs -> ttlMs > HELD_TTL_MS))
                .findFirst()
                .ifPresent(node ->
                        findings.add(
                                new Finding(
                                        Finding.Check.TTLS_HELD,
                                        Finding.Severity.INFO,
                                        "node " + node.name(),
                                        "its mean TTL is above 100 years; keys do not expire during an import, or after one was interrupted",
                                        Remedy.clusterctl("import --release-times")
                                                .noting("only if an import was interrupted"))));
    }

    private void damagedFiles() {
        for (ClusterNode node : topology.nodes()) {
            Map<String, String> info = snapshot.infoOf(node);
            if (Info.number(info, "file_awaiting_repair", 0) > 0) {
                findings.add(
                        new Finding(
                                Finding.Check.FILES_DAMAGED,
                                Finding.Severity.WARN,
                                "node " + node.name(),
                                "its files are damaged, so it has no data until it gets a full sync",
                                Remedy.NONE.noting(
                                        "start the other nodes of its shard, if they are down")));
            } else if (Info.number(info, "file_damages", 0) > 0) {
                findings.add(
                        new Finding(
                                Finding.Check.FILES_DAMAGED,
                                Finding.Severity.INFO,
                                "node " + node.name(),
                                "it has found a damaged file since it started; its log names the file",
                                Remedy.clusterctl("replace-node", node.name())
                                        .noting("check its disk; if this recurs")));
            }
        }
    }

    private void failedWrites() {
        for (ClusterNode node : topology.nodes()) {
            long failed = Info.number(snapshot.infoOf(node), "file_failed_writes", 0);
            if (failed > 0) {
                findings.add(
                        new Finding(
                                Finding.Check.LOGGED_WRITES_FAILED,
                                Finding.Severity.WARN,
                                "node " + node.name(),
                                "its data lacks "
                                        + failed
                                        + " of the writes in its append-only file;"
                                        + " its log names their keys",
                                Remedy.clusterctl("call BGREWRITEAOF")
                                        .noting("after you have repaired those keys")));
            }
        }
    }

    private void storedVersions() {
        long newest =
                topology.nodes().stream()
                        .mapToLong(node -> Info.configurationVersion(snapshot.infoOf(node)))
                        .max()
                        .orElse(0);
        for (ClusterNode node : topology.nodes()) {
            long own = Info.configurationVersion(snapshot.infoOf(node));
            if (newest > 0 && own < newest && snapshot.answerOf(node).isPresent()) {
                findings.add(
                        new Finding(
                                Finding.Check.CONFIGURATION_OUTDATED,
                                Finding.Severity.WARN,
                                "node " + node.name(),
                                own < 0
                                        ? "it cannot store the cluster's configuration"
                                        : "it has version "
                                                + own
                                                + " of the stored configuration, and others have "
                                                + newest,
                                own < 0
                                        ? Remedy.clusterctl("replace-node", node.name())
                                                .noting("Redis and Valkey store none")
                                        : Remedy.clusterctl("config sync")));
            }
        }
    }
}
