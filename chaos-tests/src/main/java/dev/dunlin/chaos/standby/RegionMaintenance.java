// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Scales and restarts a region that has begun with one shard of three nodes.
///
/// `clusterctl` migrates slots in groups that shrink on a busy machine, where half of them would take half an hour.
/// So it changes the members, and CLUSTER MIGRATESLOTS moves most of the slots.
///
/// Thread: one owner.
final class RegionMaintenance {
    private static final int HALF = HashSlot.COUNT / 2;
    private static final int GROUP_SLOTS = 2048;

    /// What a shard that leaves still has when `clusterctl scale` begins.
    private static final int LAST_SLOTS = 16;

    private final Regions regions;
    private final Regions.Region region;
    private final Cluster cluster;

    RegionMaintenance(Regions regions, Regions.Region region) {
        this.regions = regions;
        this.region = region;
        cluster = region.cluster();
    }

    Fault scaleOut() {
        return operation(
                "scale-out",
                "to two shards of two nodes",
                () -> {
                    ChaosNode primary = startNode();
                    run("add-node", Clusterctl.addressOf(primary));

                    region.awaitRecovery();
                    migrate(HALF, HALF, primary);
                    scale(2, 1);
                });
    }

    /// The shard that stays may have none of the nodes that the followers were started with.
    Fault scaleIn() {
        return operation(
                "scale-in",
                "to one shard of three nodes",
                () -> {
                    // The command keeps the shard of the lowest address.
                    List<NodeLine> view = view(cluster.nodes().getFirst());
                    NodeLine lowest =
                            Collections.min(view, Comparator.comparingInt(NodeLine::port));
                    boolean firstStays =
                            view.stream()
                                    .anyMatch(line ->
                                            line.owns(0)
                                                    && (line.equals(lowest)
                                                            || line.id()
                                                                    .equals(lowest.primaryId())));
                    migrate(
                            firstStays ? HALF : 0,
                            HALF - LAST_SLOTS,
                            region.ownerOf(firstStays ? 0 : HALF));
                    scale(1, 2);
                });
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

    /// The commands decide on its shard, so the harness's own number means nothing here.
    private ChaosNode startNode() {
        ChaosNode node = cluster.addNode(0);
        ProcessFaults.start(cluster, List.of(node));
        return node;
    }

    private void run(String... arguments) {
        Clusterctl.Result result = regions.run(List.of(), cluster, arguments);
        if (!result.isDone()) {
            throw new NotHealedException(region.name() + " does not scale: " + result.summary());
        }
    }

    private void migrate(int firstSlot, int count, ChaosNode target) {
        String id =
                view(target).stream()
                        .filter(NodeLine::isMyself)
                        .findAny()
                        .orElseThrow(() -> new NotHealedException(target + " does not answer"))
                        .id();
        for (int first = firstSlot; first < firstSlot + count; first += GROUP_SLOTS) {
            int last = Math.min(first + GROUP_SLOTS, firstSlot + count) - 1;
            repeat(
                    region.ownerOf(first),
                    () ->
                            view(target).stream()
                                    .anyMatch(line -> line.isMyself() && line.owns(last)),
                    "CLUSTER",
                    "MIGRATESLOTS",
                    "SLOTSRANGE",
                    "" + first,
                    "" + last,
                    "NODE",
                    id);
        }
        region.awaitRecovery();
    }

    /// Sends a command until it has had its effect. The node refuses it while an earlier one is under way.
    private void repeat(ChaosNode node, BooleanSupplier done, String... command) {
        List<Outcome> replies = new ArrayList<>();
        try (NodeProbe probe = cluster.probe(node, Regions.RECOVERY_TIME_MAX)) {
            if (!Cluster.await(
                    Regions.RECOVERY_TIME_MAX,
                    Duration.ofSeconds(1),
                    () -> replies.add(probe.invoke(command)) && done.getAsBoolean())) {
                throw new NotHealedException(
                        String.join(" ", command) + " has no effect: " + replies.getLast());
            }
        }
    }

    /// Both sizes need one new node.
    private void scale(int shards, int replicas) {
        ChaosNode fresh = startNode();
        run(
                "scale",
                "--yes",
                "--settle=0",
                "--max-latency-rise=0",
                "--shards=" + shards,
                "--replicas=" + replicas,
                Clusterctl.addressOf(fresh));
        List<Integer> ports = view(fresh).stream().map(NodeLine::port).toList();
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
