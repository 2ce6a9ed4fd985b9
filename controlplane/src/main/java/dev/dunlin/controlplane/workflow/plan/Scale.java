// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.planner.PlannedMigration;
import dev.dunlin.controlplane.planner.ShardLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans to bring the cluster to a number of shards, and of replicas for each. Nodes join first, then slots move, then nodes leave.
///
/// Drained nodes leave first, then replicas on crowded machines, and then those with the highest addresses, which are usually the newest.
public final class Scale {
    /// Redis Cluster is not meant for more.
    private static final int SHARDS_MAX = 1000;

    private static final int REPLICAS_MAX = 16;

    /// @param shards null to keep their number
    /// @param replicas null to let each shard keep its own; a new one then gets as many as most others have
    public record Size(@Nullable Integer shards, @Nullable Integer replicas) {}

    private final ClusterSnapshot snapshot;
    private final Topology topology;
    private final Set<NodeId> drained;

    /// The nodes that stay, of each shard that the cluster is to have, its primary first. A new shard has none.
    private final List<List<ClusterNode>> staying = new ArrayList<>();

    /// How many nodes each of these shards is to have.
    private final List<Integer> sizes = new ArrayList<>();

    private final List<ClusterNode> leavingPrimaries = new ArrayList<>();
    private final List<ClusterNode> leavingReplicas = new ArrayList<>();

    public Scale(ClusterSnapshot snapshot, Size size, Set<NodeId> drained) throws Refused {
        this.snapshot = snapshot;
        this.topology = snapshot.topology();
        this.drained = drained;
        for (ClusterNode node : topology.nodes()) {
            if (snapshot.answerOf(node).isEmpty() || !node.isUsable()) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name() + " is down",
                        Preconditions.whenDown(
                                snapshot,
                                node,
                                Advice.of(
                                        "start it again, or ",
                                        clusterctl("replace-node", node.name(), "HOST:PORT"),
                                        " (or remove-node)")));
            }
        }
        Comparator<ClusterNode> leavesLast =
                Comparator.comparing((ClusterNode node) -> drained.contains(node.id()))
                        .thenComparing(node -> Objects.requireNonNull(node.address()));
        List<List<ClusterNode>> shards =
                topology.primaries().stream()
                        .map(topology::shardOf)
                        .sorted(
                                Comparator.comparing((List<ClusterNode> shard) ->
                                                shard.getFirst().slots().isEmpty())
                                        .thenComparing(
                                                shard -> Collections.min(shard, leavesLast),
                                                leavesLast))
                        .toList();
        int count = Objects.requireNonNullElse(size.shards(), shards.size());
        int replicas = Objects.requireNonNullElse(size.replicas(), usualReplicas(shards));
        requireValid(count, replicas);
        for (int i = 0; i < Math.max(count, shards.size()); i++) {
            List<ClusterNode> shard = i < shards.size() ? shards.get(i) : List.of();
            List<ClusterNode> ordered =
                    Stream.concat(
                                    shard.stream().limit(1),
                                    shard.stream().skip(1).sorted(leavesLast))
                            .toList();
            int wanted =
                    i >= count
                            ? 0
                            : size.replicas() == null && !shard.isEmpty()
                                    ? shard.size()
                                    : replicas + 1;
            ordered.stream()
                    .skip(wanted)
                    .forEach(node ->
                            (node.isPrimary() ? leavingPrimaries : leavingReplicas).add(node));
            if (i < count) {
                staying.add(new ArrayList<>(ordered.stream().limit(wanted).toList()));
                sizes.add(wanted);
            }
        }
        VoterPlans.spread(snapshot, staying, leavingReplicas, drained);
        requireVoters();
    }

    private int nodesAfter() {
        return sizes.stream().mapToInt(Integer::intValue).sum();
    }

    private void requireVoters() throws Refused {
        var voting = new Voting(snapshot);
        if (nodesAfter() == 2 && voting.applies() && voting.allVote()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "two nodes cannot fail over: one node alone is no majority",
                    Advice.of(
                            clusterctl("scale --replicas 2").asTyped(),
                            " (or do without automatic failover: ",
                            clusterctl("config set cluster-voters=primaries"),
                            ")"));
        }
        if (nodesAfter() < SwitchDurability.KEEPERS && ShardDurability.anyHasRecord(snapshot)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "lossless mode needs " + SwitchDurability.KEEPERS + " nodes as keepers",
                    Advice.of(
                            clusterctl("scale --replicas 2").asTyped(),
                            " (or first ",
                            clusterctl("durability async"),
                            ")"));
        }
    }

    /// {@return the value of `cluster-voters` that a cluster with one or two shards is to store for its new size; empty if it needs none}
    public Optional<String> newVoters() {
        var voting = new Voting(snapshot);
        boolean all = Voting.suitsAll(sizes.size(), nodesAfter());
        // The nodes of one shard often have `all` from their own files, which the new nodes may
        // lack.
        boolean grows = all && sizes.size() >= PlacementPlanner.PRIMARIES_MIN;
        // Only Dunlin nodes have the directive.
        boolean possible =
                topology.nodes().stream()
                        .allMatch(node -> !snapshot.settingOf(node, "primary-port").isEmpty());
        return voting.applies() && possible && (grows || voting.allVote() != all)
                ? Optional.of(all ? Voting.ALL : Voting.PRIMARIES)
                : Optional.empty();
    }

    private static int usualReplicas(List<List<ClusterNode>> shards) {
        return shards.stream()
                .filter(shard -> !shard.getFirst().slots().isEmpty())
                .collect(Collectors.groupingBy(shard -> shard.size() - 1, Collectors.counting()))
                .entrySet()
                .stream()
                .max(
                        Map.Entry.<Integer, Long>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    private void requireValid(int count, int replicas) throws Refused {
        // A sharded cluster keeps enough primaries for a majority.
        int shardsMin =
                new Voting(snapshot).owners().size() < PlacementPlanner.PRIMARIES_MIN
                        ? 1
                        : PlacementPlanner.PRIMARIES_MIN;
        if (count < shardsMin || count > SHARDS_MAX || replicas < 0 || replicas > REPLICAS_MAX) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "a cluster has "
                            + shardsMin
                            + " to "
                            + SHARDS_MAX
                            + " shards, each with 0 to "
                            + REPLICAS_MAX
                            + " replicas",
                    clusterctl("scale --help"));
        }
        var copies = DefaultCopies.of(snapshot);
        for (ShardDurability shard : ShardDurability.all(snapshot)) {
            if (shard.isLossless() && replicas + 1 < copies.after(shard, replicas + 1)) {
                throw SwitchDurability.tooFewNodes(
                        shard.primary().name(), replicas + 1, shard.newest().copiesMin());
            }
        }
    }

    /// {@return how many empty nodes the plan needs}
    public int nodesNeeded() {
        return nodesAfter() - staying.stream().mapToInt(List::size).sum();
    }

    public Plan plan(List<NodeProbe> fresh, int settleMs) throws Refused {
        if (fresh.size() != nodesNeeded()) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "this size needs " + nodesNeeded() + " empty nodes, not " + fresh.size(),
                    clusterctl("scale --help"));
        }
        var steps = new ArrayList<Step>();
        Topology joined = join(fresh, steps);
        List<PlannedMigration> moves = moves(joined);
        steps.addAll(SlotChanges.steps(joined, moves));
        if (!moves.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
        }
        if (!leavingPrimaries.isEmpty()) {
            steps.add(new Step.AwaitClients(SlotChanges.members(leavingPrimaries), settleMs));
        }
        for (ClusterNode node :
                Stream.concat(leavingReplicas.stream(), leavingPrimaries.stream()).toList()) {
            Preconditions.requireRemovable(snapshot, node);
            steps.add(new Step.ForgetNode(SlotChanges.member(node), copiesLeft(node)));
        }
        if (!leavingReplicas.isEmpty() || !leavingPrimaries.isEmpty()) {
            steps.add(new Step.AwaitAgreement());
        }
        var warnings = new ArrayList<Advice>();
        if (new Voting(snapshot).allVote()
                && newVoters().isEmpty()
                && !fresh.isEmpty()
                && nodesAfter() > Voting.VOTERS_MAX) {
            warnings.add(
                    Advice.of(
                            "all "
                                    + nodesAfter()
                                    + " nodes will vote, so every primary pings every node; for less traffic: ",
                            clusterctl("config set cluster-voters=primaries")));
        }
        return Plan.of(
                Plan.Kind.SCALE,
                topology.fingerprint(),
                steps,
                SlotChanges.table(joined, moves),
                warnings,
                0);
    }

    /// {@return how many nodes that are in service stay in the shard that this node leaves}
    private int copiesLeft(ClusterNode leaving) {
        return (int)
                staying.stream()
                        .filter(shard ->
                                !shard.isEmpty() && shard.getFirst().id().equals(leaving.primary()))
                        .flatMap(List::stream)
                        .filter(node -> RollingRestart.ownProblem(snapshot, node) == null)
                        .count();
    }

    /// Adds the steps with which the nodes join. {@return the topology after these}
    private Topology join(List<NodeProbe> fresh, List<Step> steps) throws Refused {
        if (fresh.isEmpty()) {
            return topology;
        }
        var probes = new HashMap<HostPort, NodeProbe>();
        for (NodeProbe node : fresh) {
            node.requireNew(topology);
            probes.put(node.address(), node);
        }
        steps.add(
                new Step.JoinNodes(
                        fresh.stream().map(NodeProbe::member).toList(), FillPlace.peer(topology)));
        var layout =
                new ShardLayout(
                        staying.stream()
                                .map(shard ->
                                        shard.stream()
                                                .map(node -> Objects.requireNonNull(node.address()))
                                                .toList())
                                .toList(),
                        address ->
                                Optional.ofNullable(probes.get(address))
                                        .map(NodeProbe::place)
                                        .orElseGet(() -> snapshot.placeOf(address)));
        var nodes = new ArrayList<>(topology.nodes());
        var replicas = new ArrayList<Step.Member>();
        for (List<HostPort> shard :
                layout.fill(sizes, fresh.stream().map(NodeProbe::address).toList())) {
            NodeProbe first = probes.get(shard.getFirst());
            ClusterNode primary =
                    first == null
                            ? topology.nodeAt(shard.getFirst()).orElseThrow()
                            : first.asMember(null);
            if (first != null) {
                nodes.add(primary);
            }
            for (NodeProbe replica :
                    shard.stream()
                            .skip(1)
                            .flatMap(address -> Stream.ofNullable(probes.get(address)))
                            .toList()) {
                nodes.add(replica.asMember(primary.id()));
                replicas.add(replica.member());
                steps.add(new Step.AttachReplica(replica.member(), SlotChanges.member(primary)));
            }
        }
        steps.add(new Step.AwaitAgreement());
        if (!replicas.isEmpty()) {
            steps.add(new Step.AwaitReplicas(replicas));
        }
        return new Topology(nodes);
    }

    /// Slots move only if a shard leaves or has none, so a change of replicas alone keeps the slots as they are.
    private List<PlannedMigration> moves(Topology joined) throws Refused {
        var weights = new HashMap<>(RebalanceSlots.withoutDrained(joined, drained));
        leavingPrimaries.forEach(node -> weights.put(node.id(), 0.0));
        if (joined.primaries().stream()
                .allMatch(node -> node.slots().isEmpty() == weights.containsKey(node.id()))) {
            return List.of();
        }
        SlotChanges.requireNoOpenSlots(topology);
        return RebalanceSlots.moves(joined, weights, 0, false);
    }
}
