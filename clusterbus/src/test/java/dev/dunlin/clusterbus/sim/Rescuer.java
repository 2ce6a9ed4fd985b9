// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardCopy;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Sends the commands of `clusterctl recover` to the running nodes of a cluster.
final class Rescuer {
    private final SimCluster cluster;
    private final List<SimNode> lost;

    Rescuer(SimCluster cluster, List<SimNode> lost) {
        this.cluster = cluster;
        this.lost = lost;
    }

    /// @param shards each shard's slots before the disaster
    void recover(Map<ShardId, SlotSet> shards) {
        Map<ShardId, List<SimNode>> survivors =
                running().stream()
                        .collect(
                                Collectors.groupingBy(
                                        SimNode::shard, TreeMap::new, Collectors.toList()));
        running().forEach(this::declareAt);
        survivors.values().forEach(nodes -> lead(bestOf(nodes)));
        shards.forEach((shard, slots) -> {
            if (!survivors.containsKey(shard)) {
                startEmpty(shard, slots);
            }
        });
    }

    private List<SimNode> running() {
        return cluster.nodes().stream().filter(SimNode::running).toList();
    }

    private void declareAt(SimNode node) {
        for (SimNode gone : lost) {
            node.declaredLost.add(gone.id());
            assertThat(node.command(new ClusterCommand.DeclareLost(gone.id().value())))
                    .isEqualTo(CommandResult.OK);
        }
    }

    private static SimNode bestOf(List<SimNode> nodes) {
        Optional<ShardRecord> record =
                nodes.stream()
                        .map(node -> node.view().inSync().record())
                        .filter(Objects::nonNull)
                        .reduce((one, other) -> other.isNewerThan(one) ? other : one);
        return ShardCopy.best(
                        nodes.stream()
                                .sorted(Comparator.comparing(node -> !node.view().isPrimary()))
                                .map(node ->
                                        new ShardCopy<>(
                                                node,
                                                new DataPosition(
                                                        node.host.data.stamp().epoch(),
                                                        node.offset()),
                                                record.filter(newest -> newest.hasMember(node.id()))
                                                        .isPresent()))
                                .toList())
                .orElseThrow()
                .node();
    }

    /// A node that leads with its keepers refuses ACCEPT-LOSS.
    private void lead(SimNode node) {
        if (cluster.lossless.isOn) {
            for (int attempt = 0; attempt < 10 && !leadsWithKeepers(node); attempt++) {
                node.command(new ClusterCommand.AcceptLoss());
                cluster.runFor(500);
            }
        } else if (!node.view().isPrimary()) {
            node.command(new ClusterCommand.Failover(ClusterCommand.FailoverMode.TAKEOVER));
        }
    }

    private boolean leadsWithKeepers(SimNode node) {
        InSyncView.Leadership leadership = node.view().inSync().leadership();
        return leadership != null
                && lost.stream().noneMatch(gone -> leadership.written().hasKeeper(gone.id()));
    }

    private void startEmpty(ShardId shard, SlotSet slots) {
        SimNode contact =
                running().stream()
                        .filter(node -> node.view().isPrimary())
                        .findFirst()
                        .orElseThrow();
        if (!cluster.lossless.isOn) {
            contact.command(new ClusterCommand.BumpEpoch());
            contact.command(new ClusterCommand.DelSlots(slots.ranges()));
            contact.command(new ClusterCommand.AddSlots(slots.ranges()));

            return;
        }
        NodeId owner = Objects.requireNonNull(contact.view().owners().owner(slots.next(0)));
        SimNode spare = cluster.addUnknownNode();
        spare.host.files = SimHost.Files.AOF;
        spare.command(new ClusterCommand.Meet(contact.ip, SimCluster.PORT, SimCluster.BUS_PORT));
        cluster.runUntil(() -> spare.view().node(owner) != null, 10, SECONDS);
        assertThat(spare.command(new ClusterCommand.Replicate(owner.value(), true)))
                .isEqualTo(CommandResult.OK);
        cluster.runUntil(
                () -> shard.equals(spare.shard()) && spare.view().inSync().record() != null,
                10,
                SECONDS);
        declareAt(spare);
        cluster.lossless.givenUp(Objects.requireNonNull(spare.view().inSync().record()));
        lead(spare);
    }
}
