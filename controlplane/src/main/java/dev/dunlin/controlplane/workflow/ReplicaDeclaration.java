// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adapts plans so that the stored configuration says whether the cluster has no replicas on purpose (ADR 116).
///
/// Thread: the caller's; it asks the nodes and blocks.
record ReplicaDeclaration(ConfigurationChanges configuration) {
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
        boolean before = configuration.newest(snapshot).declares(Declaration.NO_REPLICAS);
        boolean possible =
                allCanStore(snapshot) && joining.stream().allMatch(node -> canStore(node.info()));
        boolean after = (replicas != null && possible) ? replicas == 0 : before;
        return before == after && settings.isEmpty()
                ? plan
                : plan.followedBy(
                        configuration.setAsPart(settings, Map.of(Declaration.NO_REPLICAS, after)));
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
                        && snapshot.declares(Declaration.NO_REPLICAS)
                        && allCanStore(snapshot)
                        && canStore(joining.info())
                ? plan.followedBy(
                        configuration.setAsPart(Map.of(), Map.of(Declaration.NO_REPLICAS, false)))
                : plan;
    }

    private static boolean allCanStore(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream()
                .allMatch(node -> canStore(snapshot.infoOf(node)));
    }

    private static boolean canStore(Map<String, String> info) {
        return Info.configurationVersion(info) >= 0;
    }
}
