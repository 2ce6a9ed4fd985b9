// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.NextStep;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.WorkflowWatcher;
import dev.dunlin.cli.command.view.WorkflowView;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.CancelWorkflowRequest;
import dev.dunlin.controlplane.v1.GetWorkflowRequest;
import dev.dunlin.controlplane.v1.LimitWorkflowRequest;
import dev.dunlin.controlplane.v1.ListWorkflowsRequest;
import dev.dunlin.controlplane.v1.PauseWorkflowRequest;
import dev.dunlin.controlplane.v1.ResumeWorkflowRequest;
import dev.dunlin.controlplane.v1.RetryWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl workflow`.
@Command(
        name = "workflow",
        aliases = "wf",
        description = "List, watch, pause, cancel, retry or throttle workflows.",
        footer = {
            "",
            "With --seed, a workflow runs inside clusterctl, and stops when that ends. To",
            "continue it, run resume or watch with the same --seed.",
            "",
            "With a control plane, list, show and watch need the role viewer. The other",
            "verbs need the same role as the command that started the workflow.",
            "",
            "Examples:",
            "  clusterctl workflow list",
            "  clusterctl workflow watch wf-000003",
            "  clusterctl workflow pause 3            holds wf-000003; no slot stays open",
            "  clusterctl workflow resume 3",
            "  clusterctl workflow cancel wf-000003   stops after the slot being moved",
            "  clusterctl workflow retry wf-000003    resumes where it failed",
            "  clusterctl workflow limit wf-000003 --slots-per-second 20",
            "                                         slows it down now; 0 lifts the limit"
        })
public final class WorkflowCommand implements Callable<Integer> {
    private final Session session;

    /// What to do.
    enum Verb {
        list,
        show,
        watch,
        pause,
        resume,
        cancel,
        retry,
        limit
    }

    @Parameters(index = "0", paramLabel = "VERB", description = "${COMPLETION-CANDIDATES}")
    Verb verb = Verb.list;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            defaultValue = "",
            description = "The workflow, or its number. Required except for list.")
    String id = "";

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Stop watching after this time (exit 6); the workflow continues.")
    int timeoutSeconds;

    @Option(
            names = "--slots-per-second",
            paramLabel = "N",
            description = "For limit: migrate at most this many slots per second; 0 is no limit.")
    @Nullable Integer slotsPerSecond;

    @Mixin CommonOptions common = new CommonOptions();

    WorkflowCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (verb != Verb.list && id.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE, verb + " needs an ID", "", clusterctl("workflow list"));
        }
        if ((verb == Verb.limit) != (slotsPerSecond != null)) {
            throw new CliException(
                    ExitCode.USAGE,
                    verb == Verb.limit
                            ? "limit needs --slots-per-second N"
                            : "--slots-per-second belongs to limit",
                    "",
                    clusterctl("workflow limit ID --slots-per-second N"));
        }
        id = fullId(id);
        try (Connection connection = session.connect(common)) {
            switch (verb) {
                case pause ->
                        print(
                                connection.call(c ->
                                        c.workflows()
                                                .pause(
                                                        PauseWorkflowRequest.newBuilder()
                                                                .setId(id)
                                                                .build())));
                case resume ->
                        follow(
                                connection,
                                connection.call(c ->
                                        c.workflows()
                                                .resume(
                                                        ResumeWorkflowRequest.newBuilder()
                                                                .setId(id)
                                                                .build())));
                case list -> list(connection);
                case show -> print(connection.call(c -> c.workflows().get(get())));
                case watch -> follow(connection, connection.call(c -> c.workflows().get(get())));
                case cancel ->
                        follow(connection, connection.call(c -> c.workflows().cancel(stop())));
                case retry ->
                        follow(connection, connection.call(c -> c.workflows().retry(again())));
                case limit -> print(connection.call(c -> c.workflows().limit(limit())));
            }
            return ExitCode.OK.status();
        }
    }

    /// {@return `wf-000003` for `3`}
    static String fullId(String id) {
        return id.matches("[0-9]{1,9}")
                ? String.format(Locale.ROOT, "wf-%06d", Integer.parseInt(id))
                : id;
    }

    private GetWorkflowRequest get() {
        return GetWorkflowRequest.newBuilder().setId(id).build();
    }

    private CancelWorkflowRequest stop() {
        return CancelWorkflowRequest.newBuilder().setId(id).build();
    }

    private RetryWorkflowRequest again() {
        return RetryWorkflowRequest.newBuilder().setId(id).build();
    }

    private LimitWorkflowRequest limit() {
        return LimitWorkflowRequest.newBuilder()
                .setId(id)
                .setSlotsPerSecondMax(slotsPerSecond == null ? 0 : slotsPerSecond)
                .build();
    }

    private void list(Connection connection) {
        var workflows =
                connection
                        .call(c -> c.workflows().list(ListWorkflowsRequest.getDefaultInstance()))
                        .getWorkflowsList();
        var table = new Table("ID", "KIND", "STATE", "STEPS", "SLOTS", "STARTED", "BY", "REASON");
        for (Workflow workflow : workflows) {
            var progress = workflow.getProgress();
            table.row(
                    workflow.getId(),
                    WorkflowView.title(workflow),
                    WorkflowView.state(workflow),
                    progress.getStepsDone() + "/" + progress.getStepsTotal(),
                    progress.getSlotsTotal() == 0
                            ? "-"
                            : progress.getSlotsDone() + "/" + progress.getSlotsTotal(),
                    Words.time(workflow.getCreatedMs()),
                    workflow.getCaller(),
                    workflow.getReason());
        }
        session.print(
                common.output,
                table.isEmpty() ? "no workflows\n" : table.render(),
                Document.list("WorkflowList", workflows.stream().map(Document::of).toList()));
    }

    private void follow(Connection connection, Workflow workflow) {
        Workflow ended =
                new WorkflowWatcher(session.terminal(), connection).watch(workflow, timeoutSeconds);
        print(ended);
        boolean wanted =
                verb == Verb.cancel
                        && ended.getState()
                                == dev.dunlin.controlplane.v1.WorkflowState
                                        .WORKFLOW_STATE_CANCELLED;
        if (!wanted) {
            WorkflowWatcher.requireSuccess(ended);
        }
    }

    private void print(Workflow workflow) {
        var text = new StringBuilder(WorkflowView.line(workflow)).append('\n');
        if (verb == Verb.show) {
            text.append("  started: ")
                    .append(Words.time(workflow.getCreatedMs()))
                    .append(
                            workflow.getCaller().isEmpty()
                                    ? ""
                                    : " by " + Words.printable(workflow.getCaller()))
                    .append('\n');
            text.append(
                    workflow.getReason().isEmpty()
                            ? ""
                            : "  reason:  " + Words.printable(workflow.getReason()) + "\n");
            var progress = workflow.getProgress();
            if (progress.getSlotsTotal() > 0) {
                text.append("  keys:    ").append(progress.getKeysDone()).append(" moved\n");
            }
            workflow.getAcceptedLossesList()
                    .forEach(loss ->
                            text.append("  loss:    ").append(Words.printable(loss)).append('\n'));
            workflow.getMovesList()
                    .forEach(move ->
                            text.append(
                                    "  move:    "
                                            + move.getSourceAddress()
                                            + " to "
                                            + move.getTargetAddress()
                                            + ": "
                                            + Words.ranges(move.getSlotsList())
                                            + "\n"));
        }
        if (workflow.hasError() && common.output == OutputFormat.TABLE) {
            text.append("  failed: ").append(workflow.getError().getText()).append('\n');
            text.append("  now:    ").append(workflow.getError().getStateNow()).append('\n');
            String label = "  next:   ";
            text.append(label)
                    .append(NextStep.of(workflow.getError(), label.length()))
                    .append('\n');
        }
        session.print(common.output, text.toString(), Document.of(workflow));
    }
}
