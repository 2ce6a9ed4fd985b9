// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks a node to set its data aside, and waits until the copy is on its disk.
///
/// Thread: that of the workflow.
final class SetAsideStep {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideStep.class);

    private final StepContext context;
    private final Step.SetAside step;

    /// The process that was asked. One that has restarted since is asked again.
    private @Nullable String askedRunId;

    SetAsideStep(StepContext context, Step.SetAside step) {
        this.context = context;
        this.step = step;
    }

    void run() throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(step.text(), context.retry().dataDeadline(), this::missing);
    }

    private @Nullable String missing() throws NodeException, Failure.StepFailed {
        var address = step.node().address();
        StepRunner.self(context, step.node());
        Map<String, String> info = context.client().info(address);
        if (!SetAsideCopy.isSupported(info)) {
            LOG.warn("this server cannot set data aside node={}", address);
            return null;
        }
        String runId = info.getOrDefault("run_id", "");
        if (!runId.equals(askedRunId)) {
            context.client().setAside(address, step.reason());
            askedRunId = runId;
        } else if ("0".equals(info.get(SetAsideCopy.IN_PROGRESS))) {
            if ("ok".equals(info.get(SetAsideCopy.LAST_STATUS))) {
                return null;
            }
            throw new Failure.StepFailed(
                    "NOT_SET_ASIDE",
                    address + " cannot set its data aside: " + info.get(SetAsideCopy.LAST_ERROR),
                    "its data was not replaced",
                    clusterctl("set-aside list"));
        }
        return address + " is writing the copy";
    }
}
