// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.configuration.ClusterConfiguration;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The directive that a running workflow sets on some nodes until it ends, so that a shard without slots keeps its roles.
///
/// That is no drift. To set it back would turn these nodes into replicas of another shard.
public record HeldSetting(String workflowId, List<HostPort> nodes) {
    public static final ConfigItem ITEM =
            new ConfigItem(ConfigItem.Kind.SETTING, Step.AllowReplicaMigration.NAME);

    static Optional<HeldSetting> of(List<Workflow.Status> running) {
        return running.stream()
                .flatMap(workflow ->
                        workflow.plan().stepsOf(Step.AllowReplicaMigration.class).stream()
                                .map(step ->
                                        new HeldSetting(
                                                workflow.id(),
                                                step.nodes().stream()
                                                        .map(Step.Member::address)
                                                        .toList())))
                .findFirst();
    }

    /// {@return what the nodes will have when the workflow has ended}
    ClusterConfiguration released(ClusterConfiguration now) {
        var after = new TreeMap<>(now.nodes());
        for (HostPort address : nodes) {
            after.computeIfPresent(
                    address,
                    (_, node) -> {
                        var values = new TreeMap<>(node.values());
                        values.replace(ITEM, "yes");
                        return new NodeConfiguration(values, node.unreadable());
                    });
        }
        return new ClusterConfiguration(now.stored(), after, now.primaries());
    }

    Refused refusal() {
        return new Refused(
                Refused.Code.BUSY,
                "workflow "
                        + workflowId
                        + " sets "
                        + ITEM.name()
                        + " until it ends, so that a shard without slots keeps its roles",
                Advice.of(clusterctl("workflow watch", workflowId), " (then try again)"));
    }
}
