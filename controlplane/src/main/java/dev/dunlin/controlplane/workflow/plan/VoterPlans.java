// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.topology.Place;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps the nodes of a cluster spread when members join or leave, so that no machine or zone has half of them.
public final class VoterPlans {
    /// Two copies of a shard in one place count for more than any number of other nodes there.
    private static final int SAME_SHARD_WEIGHT = 100_000;

    private VoterPlans() {}

    /// {@return a warning for each machine or zone whose loss would stop the cluster after the plan, but not before}
    public static List<String> warnings(
            Plan plan, ClusterSnapshot snapshot, List<NodeProbe> joining) {
        Set<NodeId> leaving =
                plan.stepsOf(Step.ForgetNode.class).stream()
                        .map(step -> step.node().id())
                        .collect(Collectors.toSet());
        List<ClusterNode> nodes = snapshot.topology().nodes();
        List<ClusterNode> staying =
                nodes.stream().filter(node -> !leaving.contains(node.id())).toList();
        // A node that does not answer does not tell its place.
        if (!new Voting(snapshot).allVote()
                || staying.stream().anyMatch(node -> snapshot.answerOf(node).isEmpty())) {
            return List.of();
        }
        Set<String> crowded =
                crowded(
                        Stream.concat(
                                        staying.stream().map(snapshot::placeOf),
                                        joining.stream().map(NodeProbe::place))
                                .toList());
        crowded.removeAll(crowded(nodes.stream().map(snapshot::placeOf).toList()));
        return crowded.stream()
                .map(name ->
                        name
                                + " will have at least half of the voters, so its loss would stop the cluster")
                .toList();
    }

    private static Set<String> crowded(List<Place> voters) {
        var counts = new TreeMap<String, Integer>();
        for (Place place : voters) {
            counts.merge("machine " + place.host(), 1, Integer::sum);
            if (!place.zone().isEmpty()) {
                counts.merge("zone " + place.zone(), 1, Integer::sum);
            }
        }
        counts.values().removeIf(count -> 2 * count < voters.size());
        return counts.keySet();
    }

    /// Exchanges replicas that stay for replicas of the same shard that leave, as long as that spreads the remaining nodes better.
    ///
    /// @param staying the nodes of each shard, its primary first
    /// @param drained these never come to stay
    static void spread(
            ClusterSnapshot snapshot,
            List<List<ClusterNode>> staying,
            List<ClusterNode> leaving,
            Set<NodeId> drained) {
        var places = new HashMap<NodeId, Place>();
        snapshot.topology().nodes().forEach(node -> places.put(node.id(), snapshot.placeOf(node)));
        Function<ClusterNode, Place> placeOf =
                node -> Objects.requireNonNull(places.get(node.id()));
        // Each exchange lowers the sum over all pairs of nodes, so this ends.
        boolean improved = true;
        while (improved) {
            improved = false;
            for (List<ClusterNode> shard : staying) {
                for (int i = 1; i < shard.size(); i++) {
                    for (int j = 0; j < leaving.size(); j++) {
                        ClusterNode stays = shard.get(i);
                        ClusterNode leaves = leaving.get(j);
                        if (shard.getFirst().id().equals(leaves.primary())
                                && !drained.contains(leaves.id())
                                && closeness(placeOf.apply(leaves), stays, staying, placeOf)
                                        < closeness(
                                                placeOf.apply(stays), stays, staying, placeOf)) {
                            shard.set(i, leaves);
                            leaving.set(j, stays);
                            improved = true;
                        }
                    }
                }
            }
        }
    }

    /// {@return how close `replica` would be to the other nodes that stay, if it were at `place`}
    private static long closeness(
            Place place,
            ClusterNode replica,
            List<List<ClusterNode>> staying,
            Function<ClusterNode, Place> placeOf) {
        long sum = 0;
        for (List<ClusterNode> shard : staying) {
            long weight = shard.contains(replica) ? SAME_SHARD_WEIGHT : 1;
            for (ClusterNode other : shard) {
                sum += other.equals(replica) ? 0 : weight * place.closeness(placeOf.apply(other));
            }
        }
        return sum;
    }
}
