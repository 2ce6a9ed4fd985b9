// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.planner.ShardLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Plans to let shards exchange replicas, so that the copies of each are in different zones and on different hosts.
public final class SpreadReplicas {
    private SpreadReplicas() {}

    public static Plan plan(ClusterSnapshot snapshot) throws Refused {
        Topology topology = snapshot.topology();
        String problem = RollingRestart.problem(snapshot);
        if (problem != null) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "replicas move only in a healthy cluster, but " + problem,
                    clusterctl("check"));
        }
        List<List<HostPort>> shards =
                topology.primaries().stream()
                        .filter(primary -> !primary.slots().isEmpty())
                        .map(primary ->
                                topology.shardOf(primary).stream()
                                        .map(node -> Objects.requireNonNull(node.address()))
                                        .toList())
                        .toList();
        var steps = new ArrayList<Step>();
        var moved = new ArrayList<Step.Member>();
        var inSync = new ArrayList<Step>();
        var warnings = new ArrayList<String>();
        for (List<HostPort> shard :
                new ShardLayout(shards, snapshot::placeOf)
                        .spread(Set.copyOf(snapshot.answering(node -> !node.isPrimary())))) {
            ClusterNode primary = topology.nodeAt(shard.getFirst()).orElseThrow();
            List<ClusterNode> arriving =
                    shard.stream()
                            .skip(1)
                            .map(address -> topology.nodeAt(address).orElseThrow())
                            .filter(node -> !primary.id().equals(node.primary()))
                            .toList();
            if (arriving.isEmpty()) {
                continue;
            }
            ShardDurability durability = ShardDurability.of(snapshot, primary);
            int staying = shard.size() - arriving.size();
            if (durability.isLossless()) {
                if (staying < durability.newest().copiesMin()) {
                    throw SwitchDurability.tooFewNodes(
                            primary.name(), staying, durability.newest().copiesMin());
                }
                inSync.add(
                        new Step.AwaitInSync(ShardRef.of(topology, primary.id()), primary.name()));
            }
            if (staying == 1) {
                warnings.add(
                        "no replica can take over from "
                                + primary.name()
                                + " until its new replica has the data");
            }
            for (Step.Member replica : SlotChanges.members(arriving)) {
                moved.add(replica);
                steps.add(new Step.AttachReplica(replica, SlotChanges.member(primary)));
            }
        }
        if (!moved.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
            steps.add(new Step.AwaitReplicas(moved));
            steps.addAll(inSync);
        }
        return Plan.of(
                Plan.Kind.SPREAD_REPLICAS, topology.fingerprint(), steps, List.of(), warnings, 0);
    }
}
