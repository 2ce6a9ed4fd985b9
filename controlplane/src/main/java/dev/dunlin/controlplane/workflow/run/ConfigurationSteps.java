// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ConfigurationCopy;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.ConfigurationPlans;
import dev.dunlin.controlplane.workflow.plan.ConfigurationPreconditions;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps that change a node's settings, users and function libraries.
///
/// Thread: that of the workflow.
final class ConfigurationSteps {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationSteps.class);

    /// How often a node that has just answered is tried, before it is left to fetch a version.
    private static final int ATTEMPTS_MAX = 2;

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
                                Advice.of(
                                        clusterctl("add-node --no-copy", node),
                                        " (then configure the node yourself)")));
            }
            LOG.warn("setting not copied to a new node name={} reason=\"{}\"", item.name(), reason);
        }
    }

    /// Gives each node that is about to join the stored configuration of the cluster. So no node can own a slot or be elected without it.
    static void giveStored(StepContext context, Step.JoinNodes step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var commands = new ConfigurationCommands(context.client());
        var secrets = new BusSecretSteps(context);
        context.await(
                "give the stored configuration to the new nodes",
                () -> {
                    HostPort peer = step.peer().address();
                    StoredConfiguration stored =
                            Info.configurationVersion(context.client().info(peer)) > 0
                                    ? commands.stored(peer)
                                    : StoredConfiguration.EMPTY;
                    if (step.busSecretFile() != null) {
                        stored = secrets.begin(step.peer(), stored, step.busSecretFile());
                    }
                    Optional<String> secretFile = StoredBusSecret.fileIn(stored);
                    for (Step.Member node : step.nodes()) {
                        long own = Info.configurationVersion(context.client().info(node.address()));
                        // A node may still have the configuration of a cluster that it has left.
                        if ((secretFile.isPresent() || (own >= 0 && own + stored.version() > 0))
                                && context.client().clusterNodes(node.address()).size() == 1) {
                            ClusterNode _ = StepRunner.self(context, node);
                            if (secretFile.isPresent()) {
                                secrets.passOn(peer, node.address(), stored, secretFile.get());
                            } else {
                                commands.overwrite(node.address(), stored);
                            }
                        }
                    }
                    return null;
                });
    }

    static void store(StepContext context, Step.StoreConfiguration step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        StoredConfiguration next;
        StoredConfiguration before;
        try {
            next = context.store().configurations().read(step.digest());
            before = context.store().configurations().read(step.previousDigest());
        } catch (IOException e) {
            throw new Failure.StepFailed(
                    "NOT_READ",
                    "version " + step.version() + " cannot be read: " + e,
                    "this step changed nothing",
                    "run the command again");
        }
        var change = new AtomicReference<>(new Change(before, next));
        if (step.followsOthers()) {
            context.await(
                    step.text(),
                    () -> {
                        change.set(new Change(before, next).after(preconditions(context).newest()));
                        return null;
                    });
        }
        Change due = Objects.requireNonNull(change.get());
        store(context, step, due.before(), due.next());
    }

    private record Change(StoredConfiguration before, StoredConfiguration next) {
        /// {@return the same change on top of `newest`, if only other items have changed meanwhile}
        Change after(StoredConfiguration newest) {
            Map<ConfigItem, String> set = next.setSince(before);
            if (newest.version() <= before.version()
                    || newest.equals(next)
                    || newest.equals(next.revertedTo(before))) {
                return this;
            }
            Map<Declaration, Boolean> declared = next.declaredSince(before);
            if (newest.values().entrySet().containsAll(set.entrySet())
                    && newest.declaring(declared).equals(newest)) {
                return new Change(newest, newest);
            }
            return set.keySet().stream()
                            .allMatch(item -> newest.value(item).equals(before.value(item)))
                    ? new Change(newest, newest.next(set, List.of()).declaring(declared))
                    : this;
        }
    }

    private static void store(
            StepContext context,
            Step.StoreConfiguration step,
            StoredConfiguration before,
            StoredConfiguration next)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        StoredConfiguration reverted = next.revertedTo(before);
        Optional<String> secretFile =
                StoredBusSecret.fileIn(next)
                        .filter(_ -> next.changedSince(before).contains(StoredBusSecret.ITEM));
        context.await(
                step.text(),
                () -> {
                    String obstacle = obstacle(preconditions(context), before, next);
                    if (obstacle == null && secretFile.isPresent()) {
                        new BusSecretSteps(context)
                                .share(
                                        secretFile.get(),
                                        StoredBusSecret.fileIn(before).equals(secretFile));
                    }
                    return obstacle;
                });
        var commands = new ConfigurationCommands(context.client());
        // One node with a full disk must not give a deleted user back to the others. It fetches
        // the version, and applies it without storing it.
        boolean revokes =
                next.changedSince(before).stream().allMatch(next::isDeleted)
                        && !next.changedSince(before).isEmpty();
        Outcome stored = onAllNodes(context, step, node -> commands.store(node, next), !revokes);
        if (stored.refusals().isEmpty() || (revokes && stored.hasQuorum())) {
            return;
        }
        // After a crash in the middle of a rollback, the step gets here too: a node that has been
        // rolled back refuses `next` as too old.
        var found = new HashSet<StoredConfiguration>();
        List<NodeException> left =
                onAllNodes(context, step, node -> found.add(commands.stored(node)), false)
                        .refusals();
        boolean changed = found.contains(next) || found.contains(reverted);
        if (changed) {
            left =
                    onAllNodes(context, step, node -> commands.store(node, reverted), false)
                            .refusals();
        }
        throw new Failure.StepFailed(
                "REFUSED",
                "version "
                        + next.version()
                        + " was refused by "
                        + (found.contains(reverted)
                                ? "a node earlier"
                                : stored.refusals().getFirst().text()),
                !changed
                        ? "nothing was changed"
                        : "the old content was restored as version "
                                + reverted.version()
                                + (left.isEmpty() ? "" : ", except on " + left.getFirst().text()),
                left.isEmpty() ? clusterctl("config get") : clusterctl("check"));
    }

    private static ConfigurationPreconditions preconditions(StepContext context)
            throws NodeException {
        return new ConfigurationPreconditions(
                new ConfigurationCommands(context.client()),
                context.known().round(),
                context.snapshot());
    }

    /// Checks the preconditions again, because the plan may be old. Once a node has the new version, all will get it.
    ///
    /// @return what to wait for, or null
    private static @Nullable String obstacle(
            ConfigurationPreconditions preconditions,
            StoredConfiguration before,
            StoredConfiguration next)
            throws NodeException, Failure.StepFailed {
        List<HostPort> answering = preconditions.snapshot().answering(_ -> true);
        if (!preconditions.isQuorum(answering)) {
            return preconditions.withoutQuorum(answering);
        }
        StoredConfiguration newest = preconditions.newest();
        if (newest.equals(next) || newest.equals(next.revertedTo(before))) {
            return null;
        }
        if (!newest.equals(before)) {
            Refused stale = ConfigurationPreconditions.stale(before.version(), newest.version());
            throw new Failure.StepFailed(
                    stale.code().name(),
                    stale.text(),
                    "the cluster keeps version " + newest.version(),
                    stale.advice());
        }
        try {
            preconditions.requireAllCanStore();
            var _ = preconditions.require(before, next);
            return null;
        } catch (Refused e) {
            if (e.code() == Refused.Code.UNREACHABLE) {
                return e.text();
            }
            throw new Failure.StepFailed("REFUSED", e.text(), "nothing was changed", e.advice());
        }
    }

    @FunctionalInterface
    private interface NodeAction {
        void run(HostPort node) throws NodeException;
    }

    /// @param hasQuorum whether enough nodes have accepted
    private record Outcome(List<NodeException> refusals, boolean hasQuorum) {}

    /// Goes through the members in the order of their addresses, so that the first decides between two control planes. It waits only
    /// until a majority has answered: the others fetch the version from these.
    private static Outcome onAllNodes(
            StepContext context, Step step, NodeAction action, boolean stopsAtRefusal)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var refusals = new LinkedHashMap<HostPort, NodeException>();
        var accepted = new HashSet<HostPort>();
        var failures = new HashMap<HostPort, Integer>();
        var hasQuorum = new AtomicBoolean();
        context.await(
                step.text(),
                () -> {
                    ConfigurationPreconditions cluster = preconditions(context);
                    String retried = null;
                    for (HostPort node : cluster.snapshot().answering(_ -> true)) {
                        if (stopsAtRefusal && !refusals.isEmpty()) {
                            return null;
                        }
                        try {
                            if (!accepted.contains(node) && !refusals.containsKey(node)) {
                                action.run(node);
                                accepted.add(node);
                            }
                        } catch (NodeException e) {
                            if (!e.isTransient()) {
                                refusals.put(node, e);
                            } else if (failures.merge(node, 1, Integer::sum) < ATTEMPTS_MAX) {
                                retried = e.text();
                            }
                        }
                    }
                    hasQuorum.set(cluster.isQuorum(accepted));
                    return retried != null || hasQuorum.get() || !refusals.isEmpty()
                            ? retried
                            : cluster.withoutQuorum(accepted);
                });
        return new Outcome(List.copyOf(refusals.values()), hasQuorum.get());
    }
}
