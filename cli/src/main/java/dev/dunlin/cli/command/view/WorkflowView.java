// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowState;

/// The state and the progress of a workflow.
public final class WorkflowView {
    private WorkflowView() {}

    public static String state(Workflow workflow) {
        boolean lost =
                workflow.getState() == WorkflowState.WORKFLOW_STATE_SUCCEEDED
                        && workflow.getAcceptedLossesCount() > 0;
        return workflow.getPaused()
                ? "PAUSED"
                : Words.state(workflow.getState()) + (lost ? ", loss accepted" : "");
    }

    /// A control plane of 1.3.0 sends only the kind.
    public static String title(Workflow workflow) {
        return workflow.getTitle().isEmpty()
                ? Words.kind(workflow.getKind())
                : Words.printable(workflow.getTitle());
    }

    /// {@return a workflow on one line}
    public static String line(Workflow workflow) {
        var progress = workflow.getProgress();
        var line =
                new StringBuilder()
                        .append(workflow.getId())
                        .append(' ')
                        .append(title(workflow))
                        .append(' ')
                        .append(state(workflow))
                        .append("  step ")
                        .append(progress.getStepsDone())
                        .append('/')
                        .append(progress.getStepsTotal());
        if (progress.getSlotsTotal() > 0) {
            line.append("  slots ")
                    .append(progress.getSlotsDone())
                    .append('/')
                    .append(progress.getSlotsTotal());
        }
        if (workflow.getSlotsPerSecondMax() > 0) {
            line.append("  limit ").append(workflow.getSlotsPerSecondMax()).append(" slots/s");
        }
        boolean advances = !ended(workflow) && !workflow.getPaused();
        if (progress.hasEta() && advances) {
            line.append("  ETA ").append(Words.duration(progress.getEta().getSeconds()));
        }
        if (!progress.getStallReason().isEmpty() && advances) {
            line.append("  waiting: ").append(progress.getStallReason());
        }
        return line.toString();
    }

    public static boolean ended(Workflow workflow) {
        return switch (workflow.getState()) {
            case WORKFLOW_STATE_SUCCEEDED, WORKFLOW_STATE_FAILED, WORKFLOW_STATE_CANCELLED -> true;
            case WORKFLOW_STATE_RUNNING,
                    WORKFLOW_STATE_CANCELLING,
                    WORKFLOW_STATE_UNSPECIFIED,
                    UNRECOGNIZED ->
                    false;
        };
    }
}
