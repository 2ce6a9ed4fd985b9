// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.planner.PlannedMigration;
import dev.dunlin.controlplane.workflow.known.Cordons;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Plans to take the primaries off a node or a host, and to put them back.
public final class Drain {
    private Drain() {}

    /// A primary hands over to a replica elsewhere, as far from the other primaries as possible. If it has none, its slots move to the other shards.
    ///
    /// @param drained the members that are drained already
    public static Plan plan(
            ClusterSnapshot snapshot, Target target, Set<NodeId> drained, int settleMs)
            throws Refused {
        Topology topology = snapshot.topology();
        var unavailable = new HashSet<>(drained);
        target.nodes().forEach(node -> unavailable.add(node.id()));
        var primaries = new ArrayList<Step.Member>();
        var failovers = new ArrayList<Step>();
        var leaders = new ArrayList<>(new Voting(snapshot).owners());
        leaders.removeAll(target.nodes());
        boolean movesSlots = false;
        var weights = new HashMap<NodeId, Double>();
        for (ClusterNode node :
                target.nodes().stream().filter(each -> !each.slots().isEmpty()).toList()) {
            primaries.add(SlotChanges.member(SlotChanges.requirePrimary(node)));
            List<ClusterNode> elsewhere =
                    topology.replicasOf(node.id()).stream()
                            .filter(replica -> !unavailable.contains(replica.id()))
                            .toList();
            if (elsewhere.isEmpty()) {
                weights.put(node.id(), 0.0);
                movesSlots = true;
            } else {
                ClusterNode replica =
                        elsewhere.stream()
                                .filter(each -> RollingRestart.problem(snapshot, each) == null)
                                .min(
                                        Failover.byPriority(snapshot)
                                                .thenComparingInt(
                                                        each -> closeness(snapshot, each, leaders)))
                                .orElseThrow(() ->
                                        new Refused(
                                                Refused.Code.PRECONDITION,
                                                "no replica can take over from "
                                                        + node.name()
                                                        + ": "
                                                        + RollingRestart.problem(
                                                                snapshot, elsewhere.getFirst()),
                                                clusterctl("check")));
                leaders.add(replica);
                failovers.addAll(Failover.steps(SlotChanges.member(replica), primaries.getLast()));
            }
        }
        var steps = new ArrayList<Step>();
        steps.add(
                new Step.Cordon(
                        target.key(),
                        target.name(),
                        primaries.stream().map(Step.Member::id).toList()));
        List<PlannedMigration> moves = movesSlots ? moves(topology, weights, target) : List.of();
        steps.addAll(SlotChanges.steps(topology, moves));
        if (!moves.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
        }
        steps.addAll(failovers);
        if (!primaries.isEmpty()) {
            steps.add(new Step.AwaitClients(primaries, settleMs));
        }
        return Plan.of(
                Plan.Kind.DRAIN,
                topology.fingerprint(),
                steps,
                SlotChanges.table(topology, moves),
                warnings(snapshot, target, unavailable, weights.keySet()),
                0);
    }

    private static int closeness(
            ClusterSnapshot snapshot, ClusterNode node, List<ClusterNode> others) {
        return others.stream()
                .mapToInt(other -> snapshot.placeOf(node).closeness(snapshot.placeOf(other)))
                .sum();
    }

    private static List<PlannedMigration> moves(
            Topology topology, Map<NodeId, Double> weights, Target target) throws Refused {
        SlotChanges.requireNoOpenSlots(topology);
        long left =
                topology.primaries().stream()
                        .filter(node -> !node.slots().isEmpty() && !weights.containsKey(node.id()))
                        .count();
        if (left == 0) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "every shard has all its nodes on " + target.name() + " or on drained hosts",
                    Advice.of(clusterctl("add-node --replica HOST:PORT"), " (on another host)"));
        }
        return RebalanceSlots.moves(topology, weights, 0, true);
    }

    /// {@return what happens to each shard while the target is down}
    private static List<Advice> warnings(
            ClusterSnapshot snapshot, Target target, Set<NodeId> unavailable, Set<NodeId> emptied) {
        var warnings = new ArrayList<Advice>();
        var alone = new ArrayList<String>();
        String meanwhile = "while " + target.name() + " is down, ";
        List<ShardDurability> shards =
                ShardDurability.all(snapshot).stream()
                        .filter(shard ->
                                shard.hasSlots() && !emptied.contains(shard.primary().id()))
                        .toList();
        for (ShardDurability shard : shards) {
            List<ClusterNode> left =
                    shard.nodes().stream()
                            .filter(node -> !unavailable.contains(node.id()))
                            .toList();
            List<NodeId> keepers = shard.newest().keepers();
            boolean lacksKeepers =
                    2 * keepers.stream().filter(unavailable::contains).count() >= keepers.size();
            if (shard.isLossless() && (left.size() < shard.newest().copiesMin() || lacksKeepers)) {
                warnings.add(
                        Advice.of(
                                meanwhile
                                        + "the lossless shard of "
                                        + shard.primary().name()
                                        + " refuses writes: it lacks "
                                        + (lacksKeepers
                                                ? "a majority of its keepers"
                                                : "the copies that min-copies demands")));
            } else if (left.size() == 1 && shard.nodes().size() > 1) {
                alone.add(left.getFirst().name());
            }
        }
        if (new Voting(snapshot)
                .stopsWithout(node ->
                        unavailable.contains(node.id()) || snapshot.answerOf(node).isEmpty())) {
            warnings.add(
                    Advice.of(
                            meanwhile
                                    + "the cluster refuses writes: the other nodes are no majority"));
        }
        if (!alone.isEmpty()) {
            warnings.add(
                    Advice.of(
                            meanwhile
                                    + "no replica can take over from "
                                    + String.join(", ", alone)));
        }
        if (!emptied.isEmpty()
                && shards.size() < PlacementPlanner.PRIMARIES_MIN
                && !new Voting(snapshot).allVote()) {
            warnings.add(Advice.of(RemoveNode.fewPrimaries(shards.size())));
        }
        return warnings;
    }

    /// {@return the plan that removes the mark, and promotes the former primaries that are replicas now}
    public static Plan uncordon(ClusterSnapshot snapshot, Cordons.Cordon cordon, String name)
            throws Refused {
        Topology topology = snapshot.topology();
        var steps = new ArrayList<Step>(List.of(new Step.Uncordon(cordon.target(), name)));
        var warnings = new ArrayList<Advice>();
        var replaced = new HashSet<NodeId>();
        for (ClusterNode node :
                cordon.primaries().stream().flatMap(id -> topology.node(id).stream()).toList()) {
            Optional<ClusterNode> primary =
                    Optional.ofNullable(node.primary()).flatMap(topology::node);
            String problem = RollingRestart.problem(snapshot, node);
            if (problem != null) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        name + " is not back in service: " + problem,
                        Advice.of(
                                clusterctl("status --watch"),
                                " (run the command again when it is)"));
            }
            if (primary.isPresent() && replaced.add(primary.get().id())) {
                steps.addAll(
                        Failover.steps(
                                SlotChanges.member(node), SlotChanges.member(primary.get())));
            } else if (node.isPrimary() && node.slots().isEmpty()) {
                warnings.add(
                        Advice.of(
                                node.name() + " gets slots again with: ", clusterctl("rebalance")));
            }
        }
        return Plan.of(Plan.Kind.UNCORDON, topology.fingerprint(), steps, List.of(), warnings, 0);
    }
}
