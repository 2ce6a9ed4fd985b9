// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adapts plans so that the stored configuration says whether the cluster has no replicas on purpose (ADR 116).
///
/// Thread: the caller's; it asks the nodes and blocks.
record ReplicaDeclaration(ConfigurationChanges configuration) {
    private static final String NOT_STORED =
            "the cluster will not remember that it has no replicas on purpose: ";

    /// {@return the plan of a new cluster} Its first node may still have the declaration of a cluster that it has left.
    Plan atCreation(Plan plan, List<NodeProbe> nodes) {
        if (!nodes.stream().allMatch(node -> canStore(node.info()))) {
            return plan;
        }
        boolean none = plan.stepsOf(Step.AttachReplica.class).isEmpty();
        if (!none && Info.configurationVersion(nodes.getFirst().info()) == 0) {
            return plan;
        }
        try {
            var steps = new ArrayList<>(plan.steps());
            int afterJoin = steps.indexOf(plan.stepsOf(Step.JoinNodes.class).getFirst()) + 1;
            configuration
                    .declareAtCreation(nodes.stream().map(NodeProbe::address).toList(), none)
                    .ifPresent(step -> steps.add(afterJoin, step));
            return plan.withSteps(steps);
        } catch (NodeException | Refused e) {
            return plan.withWarnings(List.of(NOT_STORED + e.getMessage()));
        }
    }

    /// {@return the plan of `scale`, which ends with storing these settings and the declaration as one version}
    ///
    /// @param replicas null if the operator has not named their number
    Plan afterScale(
            Plan plan,
            ClusterSnapshot snapshot,
            List<NodeProbe> joining,
            @Nullable Integer replicas,
            Map<String, String> settings)
            throws Refused {
        boolean before = configuration.newest(snapshot).declaresNoReplicas();
        boolean possible =
                allCanStore(snapshot) && joining.stream().allMatch(node -> canStore(node.info()));
        boolean after = (replicas != null && possible) ? replicas == 0 : before;
        return before == after && settings.isEmpty()
                ? plan
                : followedBy(plan, configuration.setAsPart(settings, after));
    }

    /// {@return the plan, which withdraws the declaration if it gives a replica to the last shard without one}
    Plan afterJoin(Plan plan, ClusterSnapshot snapshot, NodeProbe joining) throws Refused {
        Topology topology = snapshot.topology();
        Set<NodeId> followed =
                plan.stepsOf(Step.AttachReplica.class).stream()
                        .map(attach -> attach.primary().id())
                        .collect(Collectors.toSet());
        boolean allHaveReplicas =
                topology.primaries().stream()
                        .filter(primary -> !primary.slots().isEmpty())
                        .allMatch(primary ->
                                followed.contains(primary.id())
                                        || !topology.replicasOf(primary.id()).isEmpty());
        return allHaveReplicas
                        && snapshot.declaresNoReplicas()
                        && allCanStore(snapshot)
                        && canStore(joining.info())
                ? followedBy(plan, configuration.setAsPart(Map.of(), false))
                : plan;
    }

    private static boolean allCanStore(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream()
                .allMatch(node -> canStore(snapshot.infoOf(node)));
    }

    private static boolean canStore(Map<String, String> info) {
        return Info.configurationVersion(info) >= 0;
    }

    private static Plan followedBy(Plan plan, Plan part) {
        var steps = new ArrayList<>(plan.steps());
        steps.addAll(part.steps());
        return plan.withSteps(steps);
    }
}
