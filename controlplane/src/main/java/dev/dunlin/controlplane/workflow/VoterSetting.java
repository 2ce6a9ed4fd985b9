// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adapts plans so that the stored `cluster-voters` suits the members (ADR 44).
///
/// Thread: the caller's; it asks the nodes and blocks.
record VoterSetting(ConfigurationChanges configuration) {
    /// {@return whether all nodes of a new cluster are to vote} They do unless that does not suit it, somebody has chosen the setting, or a node
    /// cannot vote.
    static boolean allVoteAtCreation(int shards, List<NodeProbe> nodes) {
        long machines = nodes.stream().map(node -> node.place().host()).distinct().count();
        return Voting.suitsAll(shards, nodes.size(), machines)
                && nodes.stream().allMatch(VoterSetting::leavesTheChoice)
                && DirectiveSource.of(nodes.getFirst().info(), Voting.DIRECTIVE)
                        .map(DirectiveSource::stored)
                        .isEmpty();
    }

    private static boolean leavesTheChoice(NodeProbe node) {
        return DirectiveSource.of(node.info(), Voting.DIRECTIVE)
                .filter(source -> source.own().isEmpty())
                .isPresent();
    }

    /// {@return the plan, which first lets only primaries vote if a Redis or a Valkey joins} Nothing can be stored once that is a member.
    ///
    /// One or two shards would lose their failover, so there `check` only reports the difference.
    Plan beforeJoin(Plan plan, ClusterSnapshot snapshot, List<NodeProbe> joining) throws Refused {
        var voting = new Voting(snapshot);
        Optional<NodeProbe> other =
                joining.stream().filter(node -> Voting.lacksDirective(node.info())).findFirst();
        if (other.isEmpty() || voting.applies() || !voting.allVote()) {
            return plan;
        }
        var steps = new ArrayList<>(plan.steps());
        steps.addAll(
                0,
                configuration
                        .setSettingsAsPart(Map.of(Voting.DIRECTIVE, Voting.PRIMARIES))
                        .steps());
        return plan.withSteps(steps)
                .withWarnings(
                        List.of(
                                "only primaries will vote, because "
                                        + other.get().address()
                                        + " does not vote as a replica"));
    }
}
