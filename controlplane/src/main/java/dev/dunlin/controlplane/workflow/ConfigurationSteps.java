// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.controlplane.configuration.ConfigurationCopy;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.ClusterNode;
import dev.dunlin.controlplane.topology.HostPort;
import java.util.ArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps that change a node's settings, users and function libraries.
///
/// Thread: that of the workflow.
final class ConfigurationSteps {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationSteps.class);

    private ConfigurationSteps() {}

    static void copy(StepContext context, Step.CopyConfiguration step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        HostPort node = step.node().address();
        context.await(
                step.text(),
                () -> {
                    ClusterNode _ = StepRunner.self(context, step.node());
                    var primaries = new ArrayList<NodeConfiguration>();
                    for (HostPort primary : ConfigurationPlans.owners(context.snapshot())) {
                        primaries.add(context.client().configuration(primary));
                    }
                    if (primaries.isEmpty()) {
                        return "no primary answers";
                    }
                    for (var item :
                            ConfigurationCopy.missing(
                                            primaries,
                                            context.client().configuration(node),
                                            step.kinds())
                                    .entrySet()) {
                        configure(context.client(), node, item.getKey(), item.getValue());
                    }
                    return null;
                });
    }

    /// A setting may be refused because it needs a restart. Then the node still joins, and `check` reports the difference.
    private static void configure(NodeClient client, HostPort node, ConfigItem item, String value)
            throws NodeException, Failure.StepFailed {
        try {
            client.configure(node, item, value);
        } catch (NodeException e) {
            if (e.isTransient()) {
                throw e;
            }
            // An error of ACL SETUSER quotes a rule, which may be a password hash.
            String reason = e.text().replaceAll("[0-9a-f]{64}", "...");
            if (item.kind() != ConfigItem.Kind.SETTING) {
                throw new Failure.StepFailed(
                        "NOT_COPIED",
                        "cannot copy the " + item + " to " + reason,
                        "the node has not joined",
                        e.adviceOr(
                                "clusterctl add-node --no-copy "
                                        + node
                                        + " (then configure the node yourself)"));
            }
            LOG.warn("setting not copied to a new node name={} reason=\"{}\"", item.name(), reason);
        }
    }
}
