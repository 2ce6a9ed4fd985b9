// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.workflow.plan.Plan;
import org.jspecify.annotations.Nullable;

/// How far a workflow has got.
///
/// @param currentStep the step being carried out, empty before the first and after the last
/// @param keysTotal as counted when the move began; clients may add and remove keys meanwhile
/// @param eta null until enough has been measured
/// @param stallReason why nothing moves, empty while it moves
/// @param toRestart the node that the caller is to restart now, or null
public record Progress(
        int stepsDone,
        int stepsTotal,
        String currentStep,
        int slotsDone,
        int slotsTotal,
        long keysDone,
        long keysTotal,
        double keysPerSecond,
        double slotsPerSecond,
        @Nullable Eta eta,
        String stallReason,
        @Nullable HostPort toRestart) {
    /// The `stallReason` of a workflow that has stopped for a pause.
    public static final String PAUSED = "paused";

    /// The estimated time that is left, in seconds. The real time is probably between `low` and
    /// `high`.
    public record Eta(double seconds, double low, double high) {}

    /// {@return the progress of a workflow that has done `stepsDone` steps and is idle}
    ///
    /// @param moved may be older than the last of these steps
    public static Progress idle(Plan plan, int stepsDone, Moved moved) {
        return new Progress(
                stepsDone,
                plan.steps().size(),
                "",
                Math.max(moved.slots(), plan.slotsBefore(stepsDone)),
                plan.slotsToMove(),
                moved.keys(),
                moved.keysTotal(),
                0,
                0,
                null,
                "",
                null);
    }

    public Moved moved() {
        return new Moved(slotsDone, keysDone, keysTotal);
    }
}
