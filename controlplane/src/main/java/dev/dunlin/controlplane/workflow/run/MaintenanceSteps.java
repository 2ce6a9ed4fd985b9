// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps that take nodes out of service.
///
/// Thread: that of the workflow.
final class MaintenanceSteps {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceSteps.class);

    /// If a node had to redirect no client for this long, then every client that uses one of the moved keys more often than that knows
    /// the new owner. This has to be longer than five seconds, because some libraries wait that long before they refresh their slot map.
    private static final int QUIET_MS_DEFAULT = 10_000;

    /// How much longer than that the step waits at most, because some clients never refresh their slot map.
    private static final long PATIENCE_NS = 15_000_000_000L;

    private static final int DIRECTIVE_ATTEMPTS_MAX = 2;

    private MaintenanceSteps() {}

    static void awaitClients(StepContext context, Step.AwaitClients step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        long quietNs = (step.quietMs() == 0 ? QUIET_MS_DEFAULT : step.quietMs()) * 1_000_000L;
        long beganNs = context.pacer().nowNs();
        long[] redirects = {-1};
        long[] changedNs = {beganNs};
        context.await(
                step.text(),
                context.retry().deadline().plusNanos(quietNs),
                () -> {
                    long now = 0;
                    for (Step.Member node : step.nodes()) {
                        now += redirects(context, node);
                    }
                    long nowNs = context.pacer().nowNs();
                    if (now != redirects[0]) {
                        redirects[0] = now;
                        changedNs[0] = nowNs;
                    }
                    if (nowNs - changedNs[0] >= quietNs) {
                        return null;
                    }
                    String names =
                            step.nodes().stream()
                                    .map(node -> node.address().toString())
                                    .collect(Collectors.joining(", "));
                    if (nowNs - beganNs >= quietNs + PATIENCE_NS) {
                        LOG.warn(
                                "no longer waiting for clients that are still redirected nodes=\"{}\" redirects={}",
                                names,
                                now);
                        return null;
                    }
                    return "clients may still ask " + names;
                });
    }

    /// {@return how many commands the node has answered with MOVED so far; 0 if it is gone}
    private static long redirects(StepContext context, Step.Member node) throws NodeException {
        try {
            String moved =
                    context.client()
                            .info(node.address())
                            .getOrDefault("errorstat_MOVED", "count=0");
            return Long.parseLong(moved.substring(moved.indexOf('=') + 1).strip());
        } catch (NumberFormatException _) {
            return 0;
        } catch (NodeException e) {
            if (e.reason() == NodeException.Reason.UNREACHABLE) {
                return 0;
            }
            throw e;
        }
    }

    static void allowReplicaMigration(StepContext context, Step.AllowReplicaMigration step) {
        keepRoles(context, step.nodes(), !step.allowed());
    }

    /// Sets [Step.AllowReplicaMigration#NAME] to `no` if `keep` is true, and otherwise to `yes`. A node that refuses this only changes its role
    /// afterwards, so the workflow goes on.
    static void keepRoles(StepContext context, List<Step.Member> nodes, boolean keep) {
        for (Step.Member node : nodes) {
            boolean again = true;
            for (int attempt = 1; again; attempt++) {
                try {
                    ClusterNode _ = StepRunner.self(context, node);
                    context.client()
                            .setDirective(
                                    node.address(),
                                    Step.AllowReplicaMigration.NAME,
                                    keep ? "no" : "yes");
                    again = false;
                } catch (NodeException | Failure.StepFailed e) {
                    again =
                            e instanceof NodeException failure
                                    && failure.isTransient()
                                    && attempt < DIRECTIVE_ATTEMPTS_MAX;
                    LOG.warn(
                            "directive not set name={} reason=\"{}\"",
                            Step.AllowReplicaMigration.NAME,
                            e.getMessage());
                }
            }
        }
    }

    static void cordon(StepContext context, Step.Cordon step) throws Failure.StepFailed {
        try {
            context.store().cordons().add(step.target(), step.primaries());
        } catch (IOException e) {
            throw notWritten(step, e);
        }
    }

    static void uncordon(StepContext context, Step.Uncordon step) throws Failure.StepFailed {
        try {
            context.store().cordons().remove(step.target());
        } catch (IOException e) {
            throw notWritten(step, e);
        }
    }

    private static Failure.StepFailed notWritten(Step step, IOException cause) {
        return new Failure.StepFailed(
                "NOT_WRITTEN",
                step.text() + ": " + cause,
                "this step changed nothing",
                Advice.of(
                        "df -h (is the disk full?), then ", clusterctl("workflow retry WORKFLOW")));
    }
}
