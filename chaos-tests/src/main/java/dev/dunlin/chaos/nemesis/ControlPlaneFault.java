// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.ClusterctlCommand.WORKFLOW_RETRY;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.WORKFLOW_WATCH;

import dev.dunlin.chaos.nemesis.Clusterctl.Result;
import java.util.Set;

/// Kills the control plane while it runs a reshard. The heal starts it with the same journal and waits until the workflow ends.
/// Other faults may make the workflow give up; the heal then retries it, as its failure message tells an operator to.
///
/// The fault had an effect if the last slot had not moved at the kill. Thread: the fault's own.
final class ControlPlaneFault {
    private static final int MARGIN_SLOTS = 8;
    private static final int SLOTS_PER_SECOND = 4;
    private static final int RETRIES_MAX = 2;
    private static final long SECONDS_MAX = 150;

    private final FaultContext context;
    private final Operator operator;
    private final SlotMigration migration;
    private String workflow = "";
    private boolean interrupted;

    private ControlPlaneFault(FaultContext context) {
        this.context = context;
        this.operator = context.admin.operator;
        this.migration = SlotMigration.ofBusySlot(context, MARGIN_SLOTS);
    }

    static Fault prepare(FaultContext context) {
        context.admin.operator.takeTurn(context);
        context.reserve(Reservations.ALL_OPERATIONS);
        var fault = new ControlPlaneFault(context);
        return new Fault(
                "kill-control-plane",
                fault.migration.subject(),
                fault.migration.detail(),
                fault::inject,
                fault::heal);
    }

    private void inject() {
        workflow = SlotFaults.start(context, migration, SLOTS_PER_SECOND).workflow().orElseThrow();
        Deadline.sleep(context.random.nextLong(1500));
        operator.clusterctl.close();
        interrupted = !migration.hasMoved(context.admin);
    }

    private boolean heal() {
        int exitCode = follow(WORKFLOW_WATCH);
        for (int retry = 0; exitCode == Result.FAILED && retry < RETRIES_MAX; retry++) {
            exitCode = follow(WORKFLOW_RETRY);
        }
        return interrupted;
    }

    /// Follows the workflow until it ends. {@return the exit code of clusterctl}
    private int follow(ClusterctlCommand verb) {
        long seconds = Math.clamp(context.admin.deadline.remainingMs() / 1000, 10, SECONDS_MAX);
        Result result = operator.once(verb, workflow, "--timeout", Long.toString(seconds));
        if (!Set.of(0, Result.FAILED, Result.CANCELLED).contains(result.exitCode())) {
            throw new NotHealedException("the workflow does not end: " + result.summary());
        }
        return result.exitCode();
    }
}
