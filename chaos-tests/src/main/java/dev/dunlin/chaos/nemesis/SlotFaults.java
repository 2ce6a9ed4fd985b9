// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.ClusterctlCommand.REBALANCE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.RESHARD;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.UNDO;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.WORKFLOW_LIMIT;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.WORKFLOW_PAUSE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.WORKFLOW_RESUME;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.WORKFLOW_WATCH;

import dev.dunlin.chaos.nemesis.Clusterctl.Result;

/// Commands of clusterctl that migrate slots.
final class SlotFaults {
    private static final int MARGIN_SLOTS = 8;

    private SlotFaults() {}

    /// The migration begins slowly, so that the commands for workflows find it running.
    static Fault reshard(FaultContext context) {
        context.reserve(Reservations.ALL_OPERATIONS);
        Operator operator = context.admin.operator;
        var migration = SlotMigration.ofBusySlot(context, MARGIN_SLOTS);
        boolean cancels = context.random.nextInt(3) == 0;
        return ClusterctlFaults.of(
                context,
                migration.subject(),
                migration.detail(),
                () -> {
                    Result started = start(context, migration, 1);
                    String workflow = started.workflow().orElseThrow();
                    boolean paused = operator.once(WORKFLOW_PAUSE, workflow).isDone();
                    if (cancels) {
                        operator.cancel(workflow);
                    } else {
                        operator.once(WORKFLOW_LIMIT, workflow, "--slots-per-second", "0");
                        // Only a workflow that has ended refuses to resume. It may have failed.
                        if (!paused || operator.follow(WORKFLOW_RESUME, workflow).isRefused()) {
                            operator.follow(WORKFLOW_WATCH, workflow);
                        }
                    }
                    operator.attempt(UNDO, workflow);
                    return started;
                });
    }

    /// {@return the result of a `reshard` that has started a workflow, which goes on}
    static Result start(FaultContext context, SlotMigration migration, int slotsPerSecond) {
        Result result =
                context.admin.operator.once(
                        RESHARD,
                        "--to",
                        context.admin.require(migration.target()).id(),
                        "--slots",
                        migration.first() + "-" + migration.last(),
                        "--slots-per-second",
                        Integer.toString(slotsPerSecond),
                        "--yes",
                        "--detach");
        NotInjectedException.require(
                result.isDone() && result.workflow().isPresent(),
                "the reshard did not start: " + result.summary());
        return result;
    }

    /// The weight migrates a few dozen slots.
    static Fault rebalance(FaultContext context) {
        context.reserve(Reservations.ALL_OPERATIONS);
        Operator operator = context.admin.operator;
        String weight = "=1.00" + context.random.nextInt(1, 10);
        return ClusterctlFaults.of(
                context,
                "-",
                "rebalance",
                () -> {
                    operator.awaitCalm();
                    return operator.attempt(
                            REBALANCE,
                            "--skip-empty",
                            "--threshold",
                            "0.0001",
                            "--weight",
                            Clusterctl.addressOf(context.primary()) + weight);
                });
    }
}
