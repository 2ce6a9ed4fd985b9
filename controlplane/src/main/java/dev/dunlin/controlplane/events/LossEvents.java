// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.AcceptedLoss;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.List;
import java.util.Map;

/// Records the losses that the plan of a workflow has warned of. Polls cannot see all of them. Pure.
final class LossEvents {
    private static final int RANGES_MAX = 4;

    private LossEvents() {}

    /// {@return none unless the workflow has ended, and may have changed something}
    static List<Event> of(Workflow.Status workflow, long unixMs) {
        boolean complete = workflow.state() == Workflow.State.SUCCEEDED;
        boolean harmless =
                !complete
                        && workflow.stepsDone() == 0
                        && workflow.plan().steps().getFirst() instanceof Step.DeclareLost;
        if (!workflow.state().ended() || harmless) {
            return List.of();
        }
        String caller = workflow.order().caller();
        return AcceptedLoss.of(workflow.plan()).stream()
                .map(loss ->
                        new Event(
                                unixMs,
                                Event.Kind.LOSS_ACCEPTED,
                                workflow.id(),
                                "a loss was accepted by "
                                        + caller
                                        + (complete ? "" : ", but the workflow is not finished")
                                        + ". Slots "
                                        + brief(loss.slots())
                                        + ": "
                                        + loss.text(),
                                Map.ofEntries(
                                        Map.entry("slots", loss.slots().toString()),
                                        Map.entry("caller", caller),
                                        Map.entry("possibleLoss", "true"),
                                        Map.entry("lossAccepted", "true"))))
                .toList();
    }

    /// The text of an event is cut, and its end says what is lost.
    private static String brief(SlotSet slots) {
        return slots.ranges().size() <= RANGES_MAX
                ? slots.toString()
                : SlotSet.of(slots.ranges().getFirst()) + " and others";
    }
}
