// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries out the restart of one node. The control plane runs no commands on machines, so it only asks its caller to restart the node.
///
/// It asks for as long as the `Preconditions` hold. The step is done when the node has a new `run_id` and is in sync
/// again.
///
/// Thread: that of the workflow.
final class NodeRestart {
    private static final String STOPPED = "no further node was restarted";

    private final StepContext context;
    private final Step.RestartNode step;
    private final SyncProgress progress = new SyncProgress();
    private final HostPort address;

    NodeRestart(StepContext context, Step.RestartNode step) {
        this.context = context;
        this.step = step;
        this.address = step.node().address();
    }

    void run() throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        try {
            context.await(step.text(), context.retry().dataDeadline(), this::restarted);
        } finally {
            context.meter().toRestart(null);
        }
        context.await(
                step.text(), context.retry().dataDeadline(), progress::takeAdvance, this::inSync);
        context.await(step.text(), this::unchanged);
    }

    private @Nullable String restarted() throws NodeException {
        if (!step.runId().equals(context.client().info(address).get("run_id"))) {
            return null;
        }
        context.meter().toRestart(address);
        return commandName("restart") + " is to restart " + address;
    }

    private @Nullable String inSync() throws NodeException, Failure.StepFailed {
        ClusterNode self = StepRunner.self(context, step.node());
        ClusterSnapshot snapshot = context.snapshot();
        ClusterNode member = snapshot.topology().node(self.id()).orElse(self);
        String lag = progress.observe(snapshot, self.id());
        if (lag != null) {
            return lag;
        }
        return RollingRestart.problem(snapshot, member);
    }

    private @Nullable String unchanged() throws NodeException, Failure.StepFailed {
        if (step.appendOnly()
                && Info.number(context.client().info(address), "aof_enabled", 0) == 0) {
            throw changed("its append-only file", clusterctl("config set appendonly=yes"));
        }
        if (!step.users().isEmpty()) {
            NodeConfiguration now = context.client().configuration(address);
            // A user may be deleted while this workflow runs.
            StoredConfiguration stored =
                    Info.configurationVersion(context.client().info(address)) > 0
                            ? new ConfigurationCommands(context.client()).stored(address)
                            : StoredConfiguration.EMPTY;
            List<ConfigItem> lost =
                    step.users().stream()
                            .map(name -> new ConfigItem(ConfigItem.Kind.USER, name))
                            .filter(user ->
                                    !now.values().containsKey(user) && !stored.isDeleted(user))
                            .toList();
            if (!lost.isEmpty() && now.shows(ConfigItem.Kind.USER)) {
                throw changed(
                        "the " + ConfigItem.text(lost),
                        clusterctl("user set", lost.getFirst().name()));
            }
        }
        return null;
    }

    private Failure.StepFailed changed(String lost, Advice fix) {
        return new Failure.StepFailed(
                "CONFIGURATION_LOST",
                address + " has come back without " + lost,
                STOPPED,
                Advice.of(
                        fix,
                        ", then ",
                        clusterctl("restart").asTyped(),
                        " again (or with --accept-changes, if this is intended)"));
    }
}
