// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.BusSecretPlans;
import dev.dunlin.controlplane.workflow.plan.CreateCluster;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.LoginPlans;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.OneShardPlans;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans a new cluster, with the defaults that are stored in it.
///
/// Thread: any; calls ask the nodes and block.
public record Creations(Changes changes) {
    /// Chooses the roles of the nodes. `acceptNoFailover` allows one shard with two nodes.
    public Plan create(
            List<HostPort> addresses,
            int replicas,
            boolean acceptNoFailover,
            DurabilityChoice.Request request)
            throws Refused {
        changes.known().expectNewCluster();
        List<NodeProbe> nodes = changes.probe(addresses);
        requireNoFailedCreation(nodes);
        Creation creation = plan(nodes, CreateCluster.place(nodes, replicas), request);
        Plan plan = creation.plan();
        LoginPlans.requireMasterauth(plan, nodes);
        BusSecretPlans.requireRights(new ConfigurationCommands(changes.client()), plan);
        if (plan.shards().size() == 1 && !creation.storesVoters()) {
            OneShardPlans.requireVoters(changes.client(), nodes, acceptNoFailover);
        }
        return changes.keep(plan);
    }

    /// Plans a cluster of a platform's blank nodes. The shards are given, the primary of each first.
    ///
    /// @param asked null for the default
    public Plan ofShards(List<List<HostPort>> shards, @Nullable Durability asked) throws Refused {
        List<NodeProbe> nodes = changes.probe(shards.stream().flatMap(List::stream).toList());
        return changes.keep(
                plan(
                                nodes,
                                PlacementPlanner.given(shards),
                                new DurabilityChoice.Request(asked, true))
                        .plan());
    }

    /// Plans to give these shards their first slots, after the creation of a lossless cluster was interrupted.
    ///
    /// @param shardSize how many nodes a shard is to have
    public Plan finish(List<PlacementPlanner.Shard> shards, Durability asked, int shardSize)
            throws Refused {
        ClusterSnapshot snapshot = changes.settled();
        var places = new ArrayList<HostPort>();
        for (PlacementPlanner.Shard shard : shards) {
            places.add(shard.primary());
            places.addAll(shard.replicas());
        }
        List<NodeProbe> nodes = changes.probe(places);
        new LoginPlans(changes.logins()).requireAtCreation(nodes);
        DurabilityChoice choice =
                DurabilityChoice.lossless(
                        new DurabilityChoice.Request(asked, true), nodes, shardSize);
        Plan plan = CreateCluster.finish(snapshot, nodes, shards, choice.durability());
        if (!choice.isMissingOn(nodes)) {
            return changes.keep(plan);
        }
        Plan storing =
                new ConfigurationChanges(changes)
                        .setAsPart(choice.directives(), choice.declarations());
        return changes.keep(plan.withSteps(storing.steps()).followedBy(plan));
    }

    private record Creation(Plan plan, boolean storesVoters) {}

    private Creation plan(
            List<NodeProbe> nodes,
            PlacementPlanner.Placement placement,
            DurabilityChoice.Request request)
            throws Refused {
        new LoginPlans(changes.logins()).requireAtCreation(nodes);
        int shardSize =
                1
                        + placement.shards().stream()
                                .mapToInt(shard -> shard.replicas().size())
                                .min()
                                .orElse(0);
        DurabilityChoice choice = DurabilityChoice.of(request, nodes, shardSize);
        Plan plan =
                CreateCluster.plan(nodes, placement, choice.durability())
                        .withWarnings(choice.warnings());
        var settings = new HashMap<>(choice.directives());
        boolean allVote = VoterSetting.allVoteAtCreation(placement.shards().size(), nodes);
        if (allVote) {
            settings.put(Voting.DIRECTIVE, Voting.ALL);
        }
        var declarations = new HashMap<>(choice.declarations());
        declarations.put(Declaration.NO_REPLICAS, nodes.size() == placement.shards().size());
        try {
            return new Creation(storing(plan, nodes, settings, declarations), allVote);
        } catch (NodeException e) {
            if (e.isTransient()) {
                throw new Refused(
                        Refused.Code.UNREACHABLE,
                        "no answer from " + e.text(),
                        e.adviceOr("run the command again"));
            }
            var warnings = new ArrayList<String>();
            if (allVote) {
                warnings.add(
                        "only primaries will vote, because cluster-voters cannot be stored: "
                                + e.text());
            }
            Stream.of(Declaration.values())
                    .filter(each -> declarations.getOrDefault(each, false))
                    .forEach(each ->
                            warnings.add(
                                    "it cannot be stored that "
                                            + each.text(true)
                                            + ": "
                                            + e.text()));
            DurabilityChoice left = choice.unstored(request, nodes, e.text());
            return new Creation(
                    CreateCluster.plan(nodes, placement, left.durability())
                            .withWarnings(left.warnings())
                            .withWarnings(warnings),
                    false);
        }
    }

    /// The first node may still have the declarations of a cluster that it has left.
    private Plan storing(
            Plan plan,
            List<NodeProbe> nodes,
            Map<String, String> settings,
            Map<Declaration, Boolean> declarations)
            throws Refused, NodeException {
        boolean needless =
                settings.isEmpty()
                        && !declarations.containsValue(true)
                        && Info.configurationVersion(nodes.getFirst().info()) == 0;
        if (needless
                || nodes.stream().anyMatch(node -> Info.configurationVersion(node.info()) < 0)) {
            return plan;
        }
        var steps = new ArrayList<>(plan.steps());
        // No node is a replica yet, so no election can overlap with a change of the voters.
        int afterJoin = steps.indexOf(plan.stepsOf(Step.JoinNodes.class).getFirst()) + 1;
        new ConfigurationChanges(changes)
                .setAtCreation(
                        nodes.stream().map(NodeProbe::address).toList(), settings, declarations)
                .ifPresent(step -> steps.add(afterJoin, step));
        return plan.withSteps(steps);
    }

    /// A creation that has failed leaves nodes that are not empty. It can go on, and needs no reset.
    private void requireNoFailedCreation(List<NodeProbe> nodes) throws Refused {
        Set<NodeId> ids = nodes.stream().map(NodeProbe::id).collect(Collectors.toSet());
        boolean begun = nodes.stream().anyMatch(node -> node.knownNodes() > 1 || node.slots() > 0);
        for (Workflow.Status last : changes.runner().list(1)) {
            Set<NodeId> planned =
                    last.plan().stepsOf(Step.JoinNodes.class).stream()
                            .flatMap(join ->
                                    Stream.concat(Stream.of(join.peer()), join.nodes().stream()))
                            .map(Step.Member::id)
                            .collect(Collectors.toSet());
            if (begun
                    && last.state() == Workflow.State.FAILED
                    && last.plan().kind() == Plan.Kind.CREATE_CLUSTER
                    && planned.equals(ids)) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        "workflow "
                                + last.id()
                                + " has begun to create a cluster of these nodes, and has failed; it can continue",
                        clusterctl("workflow retry", last.id()));
            }
        }
    }
}
