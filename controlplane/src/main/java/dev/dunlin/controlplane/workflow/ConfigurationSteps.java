// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.clusterbus.model.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ConfigurationCopy;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.Info;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.ClusterNode;
import dev.dunlin.controlplane.topology.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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

    /// Gives each node that is about to join the stored configuration of the cluster. So no node can own a slot or be elected without it.
    static void giveStored(StepContext context, Step.JoinNodes step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var commands = new ConfigurationCommands(context.client());
        context.await(
                "give the stored configuration to the new nodes",
                () -> {
                    HostPort peer = step.peer().address();
                    StoredConfiguration stored =
                            Info.configurationVersion(context.client().info(peer)) > 0
                                    ? commands.stored(peer)
                                    : StoredConfiguration.EMPTY;
                    for (Step.Member node : step.nodes()) {
                        long own = Info.configurationVersion(context.client().info(node.address()));
                        // A node may still have the configuration of a cluster that it has left.
                        if (own >= 0
                                && own + stored.version() > 0
                                && context.client().clusterNodes(node.address()).size() == 1) {
                            ClusterNode _ = StepRunner.self(context, node);
                            commands.overwrite(node.address(), stored);
                        }
                    }
                    return null;
                });
    }

    static void store(StepContext context, Step.StoreConfiguration step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        StoredConfiguration next;
        StoredConfiguration reverted;
        try {
            next = context.store().configurations().read(step.digest());
            reverted =
                    next.revertedTo(context.store().configurations().read(step.previousDigest()));
        } catch (IOException e) {
            throw new Failure.StepFailed(
                    "NOT_READ",
                    "version " + step.version() + " cannot be read: " + e,
                    "this step changed nothing",
                    "run the command again");
        }
        var commands = new ConfigurationCommands(context.client());
        Optional<NodeException> refusal =
                onAllNodes(context, step, node -> commands.store(node, next), true).stream()
                        .findFirst();
        if (refusal.isEmpty()) {
            return;
        }
        // After a crash in the middle of a rollback, the step gets here too: a node that has been
        // rolled back refuses `next` as too old.
        var found = new HashSet<StoredConfiguration>();
        List<NodeException> left =
                onAllNodes(context, step, node -> found.add(commands.stored(node)), false);
        boolean changed = found.contains(next) || found.contains(reverted);
        if (changed) {
            left = onAllNodes(context, step, node -> commands.store(node, reverted), false);
        }
        throw new Failure.StepFailed(
                "REFUSED",
                "version "
                        + step.version()
                        + " was refused by "
                        + (found.contains(reverted) ? "a node earlier" : refusal.get().text()),
                !changed
                        ? "nothing was changed"
                        : "the old content was restored as version "
                                + reverted.version()
                                + (left.isEmpty() ? "" : ", except on " + left.getFirst().text()),
                left.isEmpty() ? "clusterctl config get" : "clusterctl check");
    }

    @FunctionalInterface
    private interface NodeAction {
        void run(HostPort node) throws NodeException;
    }

    /// Goes through the members in the order of their addresses, so that the first decides between two control planes. It waits for
    /// those that do not answer. {@return the refusals}
    private static List<NodeException> onAllNodes(
            StepContext context, Step step, NodeAction action, boolean stopsAtRefusal)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var refusals = new ArrayList<NodeException>();
        var done = new HashSet<HostPort>();
        context.await(
                step.text(),
                () -> {
                    for (HostPort node :
                            context.snapshot().topology().nodes().stream()
                                    .flatMap(member -> Stream.ofNullable(member.address()))
                                    .sorted()
                                    .toList()) {
                        try {
                            if (!done.contains(node) && (refusals.isEmpty() || !stopsAtRefusal)) {
                                action.run(node);
                            }
                        } catch (NodeException e) {
                            if (e.isTransient()) {
                                throw e;
                            }
                            refusals.add(e);
                        }
                        done.add(node);
                    }
                    return null;
                });
        return refusals;
    }
}
