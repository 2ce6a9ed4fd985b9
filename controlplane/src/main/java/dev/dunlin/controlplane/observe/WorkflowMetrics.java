// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.List;

/// The metrics about workflows.
public final class WorkflowMetrics {
    private WorkflowMetrics() {}

    public static void register(Gauges gauges, WorkflowRunner runner) {
        gauges.series(
                "workflows",
                "Workflows in the journal.",
                List.of("kind", "state"),
                out -> count(runner.list(Integer.MAX_VALUE), out));
        gauges.flag(
                "last_workflow_failed",
                "1 if the newest workflow has failed.",
                () ->
                        runner.list(1).stream()
                                .anyMatch(last -> last.state() == Workflow.State.FAILED));
        gauges.single(
                "workflow_slots_remaining",
                "Slots that the running workflow has yet to move.",
                () ->
                        runner.running().stream()
                                .map(Workflow.Status::progress)
                                .mapToInt(progress -> progress.slotsTotal() - progress.slotsDone())
                                .sum());
        gauges.flag(
                "workflow_stalled",
                "1 while the running workflow waits for something.",
                () ->
                        runner.running().stream()
                                .anyMatch(each -> !each.progress().stallReason().isEmpty()));
    }

    private static void count(List<Workflow.Status> workflows, GaugeWithCallback.Callback out) {
        for (var kind : Plan.Kind.values()) {
            for (var state : Workflow.State.values()) {
                long count =
                        workflows.stream()
                                .filter(each -> each.plan().kind() == kind && each.state() == state)
                                .count();
                out.call((double) count, Gauges.label(kind), Gauges.label(state));
            }
        }
    }
}
