// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until nodes have finished their warm-up. A node that stays cold is no failure, because it is only slow.
///
/// Thread: that of the workflow.
final class WarmUpWait {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpWait.class);

    /// INFO takes CPU time from a node that is still cold.
    private static final Duration POLL = Duration.ofMillis(250);

    private WarmUpWait() {}

    /// {@return the nodes that stopped answering while they warmed up}
    private static List<HostPort> run(StepContext context, List<Step.Member> nodes)
            throws Failure.StepCancelled, InterruptedException {
        if (nodes.isEmpty()) {
            return List.of();
        }
        long startNs = context.pacer().nowNs();
        var cold = new ArrayList<>(nodes.stream().map(Step.Member::address).toList());
        List<HostPort> lost = new ArrayList<>();
        for (boolean first = true; ; first = false) {
            for (HostPort address : List.copyOf(cold)) {
                try {
                    if (!Info.isWarmingUp(context.client().info(address))) {
                        cold.remove(address);
                    }
                } catch (NodeException e) {
                    LOG.debug("warm-up not known node={} reason={}", address, e.text());
                    cold.remove(address);
                    if (!first) {
                        lost.add(address);
                    }
                }
            }
            long seconds = TimeUnit.NANOSECONDS.toSeconds(context.pacer().nowNs() - startNs);
            if (cold.isEmpty() || seconds >= Info.WARM_UP_SECONDS_MAX) {
                break;
            }
            context.meter()
                    .stalled(
                            (cold.size() == 1
                                            ? cold.getFirst() + " is"
                                            : cold.size() + " nodes are")
                                    + Phrase.WARMING_UP
                                    + " ("
                                    + seconds
                                    + " s)");
            context.pause(POLL);
            context.awaitResumed();
        }
        if (!cold.isEmpty()) {
            LOG.warn("the workflow goes on although nodes still warm up nodes={}", cold);
        }
        context.meter().stalled("");
        return lost;
    }

    /// Waits for the nodes that a step has added or restarted. No later step may need them, so this fails if one is lost meanwhile.
    static void afterStep(StepContext context, List<Step.Member> nodes)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        for (HostPort lost : run(context, nodes)) {
            context.await(
                    "reach " + lost + " after its warm-up",
                    () -> {
                        var _ = context.client().info(lost);
                        return null;
                    });
        }
    }

    /// Waits for the nodes that a step needs. The step reports those that do not answer.
    static void beforeStep(StepContext context, List<Step.Member> nodes)
            throws Failure.StepCancelled, InterruptedException {
        var _ = run(context, nodes);
    }
}
