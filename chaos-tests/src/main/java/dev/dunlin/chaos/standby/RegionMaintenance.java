// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Scales and restarts a region that has begun with one shard of three nodes.
///
/// Thread: one owner.
final class RegionMaintenance {
    private final Regions regions;
    private final Regions.Region region;
    private final Cluster cluster;

    RegionMaintenance(Regions regions, Regions.Region region) {
        this.regions = regions;
        this.region = region;
        cluster = region.cluster();
    }

    Fault scaleOut() {
        return operation("scale-out", "to two shards of two nodes", () -> scale(2, 1, 2));
    }

    /// The shard that stays may have none of the nodes that the followers were started with.
    Fault scaleIn() {
        return operation("scale-in", "to one shard of three nodes", () -> scale(1, 2, 1));
    }

    Fault restartEach() {
        return operation(
                "restart-each",
                "SIGTERM for one node after the other",
                () -> {
                    for (ChaosNode node : replicasFirst()) {
                        stop(node);
                        ProcessFaults.start(cluster, List.of(node));
                        region.awaitRecovery();
                    }
                });
    }

    Fault restartAll() {
        return operation(
                "restart-all",
                "SIGTERM for all nodes",
                () -> {
                    List<ChaosNode> nodes = replicasFirst();
                    nodes.forEach(RegionMaintenance::stop);
                    // A replica that started long before its primary could be elected with older
                    // files.
                    ProcessFaults.start(cluster, nodes.reversed());
                });
    }

    Fault killPrimary() {
        return region.killPrimary(region.ownerOf(0));
    }

    private Fault operation(String name, String detail, Runnable change) {
        return Fault.operation(region.name() + "-" + name, "-", detail, change);
    }

    private void scale(int shards, int replicas, int newNodes) {
        // The command decides on their shards, so the harness's own numbers mean nothing here.
        List<ChaosNode> fresh = Stream.generate(() -> cluster.addNode(0)).limit(newNodes).toList();
        ProcessFaults.start(cluster, fresh);
        List<String> words = new ArrayList<>(List.of("scale", "--yes", "--settle", "0"));
        words.addAll(List.of("--shards", "" + shards, "--replicas", "" + replicas));
        fresh.forEach(node -> words.add(Clusterctl.addressOf(node)));
        Clusterctl.Result result = regions.run(List.of(), cluster, words.toArray(String[]::new));
        if (!result.isDone()) {
            throw new NotHealedException(region.name() + " does not scale: " + result.summary());
        }
        List<Integer> ports = view(fresh.getFirst()).stream().map(NodeLine::port).toList();
        if (ports.size() != shards * (1 + replicas)) {
            throw new NotHealedException(region.name() + " has scaled to the nodes " + ports);
        }
        cluster.nodes().stream()
                .filter(node -> !ports.contains(node.address().getPort()))
                .forEach(cluster::removeNode);
    }

    private List<ChaosNode> replicasFirst() {
        List<Integer> primaries =
                view(cluster.nodes().getFirst()).stream()
                        .filter(NodeLine::leads)
                        .map(NodeLine::port)
                        .toList();
        return cluster.nodes().stream()
                .sorted(Comparator.comparing(node -> primaries.contains(node.address().getPort())))
                .toList();
    }

    private List<NodeLine> view(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node, Regions.RECOVERY_TIME_MAX)) {
            return probe.nodes();
        }
    }

    private static void stop(ChaosNode node) {
        if (!node.stop(Regions.RECOVERY_TIME_MAX)) {
            throw new NotHealedException(node + " does not end after SIGTERM");
        }
    }
}
