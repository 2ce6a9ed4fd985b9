// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.ProposePlanRequest;
import dev.dunlin.controlplane.v1.UndoGoal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl undo`.
@Command(
        name = "undo",
        description = "Move the slots that a workflow has moved back to their shards.",
        footer = {
            "",
            "The workflow must have ended. Slots that have moved again stay where they are.",
            "",
            "It does not undo writes; for that, see history and restore.",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl workflow list             find the workflow",
            "  clusterctl undo wf-000003 --dry-run",
            "  clusterctl undo 3 --yes"
        })
final class UndoCommand implements Callable<Integer> {
    private final Session session;

    @Mixin MigrationOptions change = new MigrationOptions();

    @Parameters(paramLabel = "ID", description = "The workflow, or its number.")
    String id = "";

    @Mixin CommonOptions common = new CommonOptions();

    UndoCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                ProposePlanRequest.newBuilder()
                        .setUndo(UndoGoal.newBuilder().setWorkflowId(WorkflowCommand.fullId(id)))
                        .build();
        try (Connection connection = session.connect(common)) {
            var plan = connection.call(c -> c.plans().propose(request));
            new ChangeFlow(session, connection, common.output, change)
                    .run(plan, clusterctl("undo --yes").asTyped());
            return ExitCode.OK.status();
        }
    }
}
