// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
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

/// Waits until nodes have finished their warm-up. It never fails, because a cold node is only slow.
///
/// Thread: that of the workflow.
final class WarmUpWait {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpWait.class);

    /// INFO takes CPU time from a node that is still cold.
    private static final Duration POLL = Duration.ofMillis(250);

    private WarmUpWait() {}

    static void run(StepContext context, List<Step.Member> nodes)
            throws Failure.StepCancelled, InterruptedException {
        long startNs = context.pacer().nowNs();
        var cold = new ArrayList<>(nodes.stream().map(Step.Member::address).toList());
        while (true) {
            cold.removeIf(address -> !isWarmingUp(context, address));
            long seconds = TimeUnit.NANOSECONDS.toSeconds(context.pacer().nowNs() - startNs);
            if (cold.isEmpty() || seconds >= Info.WARM_UP_SECONDS_MAX) {
                break;
            }
            context.meter()
                    .stalled(
                            (cold.size() == 1
                                            ? cold.getFirst() + " is"
                                            : cold.size() + " nodes are")
                                    + " warming up ("
                                    + seconds
                                    + " s)");
            context.pause(POLL);
            context.awaitResumed();
        }
        if (!cold.isEmpty()) {
            LOG.warn("the workflow goes on although nodes still warm up nodes={}", cold);
        }
        context.meter().stalled("");
    }

    private static boolean isWarmingUp(StepContext context, HostPort node) {
        try {
            return Info.isWarmingUp(context.client().info(node));
        } catch (NodeException e) {
            // The steps that need the node report this.
            LOG.debug("warm-up not known node={} reason={}", node, e.text());
            return false;
        }
    }
}
