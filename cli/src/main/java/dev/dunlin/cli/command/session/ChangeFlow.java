// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.view.PlanView;
import dev.dunlin.cli.command.view.WorkflowView;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.StartWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/// How every change runs: show the plan, ask for confirmation, start it, follow it.
public final class ChangeFlow {
    /// For a command that must not be printed, because its arguments may have a secret, or are many.
    public static final Advice SAME_WITH_YES = Advice.of("the same with --yes");

    private final Session session;
    private final Connection connection;
    private final OutputFormat format;
    private final ChangeOptions options;
    private Consumer<Workflow> restarter = _ -> {};
    private boolean noWaitWarmUp;

    public ChangeFlow(
            Session session, Connection connection, OutputFormat format, ChangeOptions options) {
        this.session = session;
        this.connection = connection;
        this.format = format;
        this.options = options;
    }

    /// {@return this flow, which calls `restart` whenever its workflow asks for the restart of a node}
    public ChangeFlow restartingWith(Consumer<Workflow> restart) {
        restarter = restart;
        return this;
    }

    /// {@return this flow, whose workflow waits for the warm-up of nodes as the option says}
    public ChangeFlow with(WarmUpOptions warmUp) {
        noWaitWarmUp = warmUp.skip;
        return this;
    }

    /// {@return the members of the cluster that it changes}
    List<Node> members() {
        return connection
                .call(c -> c.nodes().list(ListNodesRequest.getDefaultInstance()))
                .getNodesList();
    }

    /// Whether the plan was carried out.
    public enum Outcome {
        /// It succeeded.
        DONE,
        /// It was started, and continues without this command.
        DETACHED,
        /// Only shown, or it changes nothing.
        NOT_RUN
    }

    /// Carries the plan out as the options say.
    ///
    /// Throws [CliException] when the answer is no, there is no terminal to ask at, or the workflow
    /// does not succeed.
    public Outcome run(Plan plan, Advice commandWithYes) {
        return run(plan, commandWithYes, () -> {});
    }

    /// Does the same, and runs `approved` just before the workflow starts.
    public Outcome run(Plan plan, Advice commandWithYes, Runnable approved) {
        boolean nothing = plan.getStepsCount() == 0;
        if (options.dryRun || nothing) {
            session.print(
                    format, PlanView.render(plan, options.slotsPerSecondMax()), Document.of(plan));
            return Outcome.NOT_RUN;
        }
        confirm(plan, commandWithYes);
        approved.run();
        Workflow started = start(plan);
        if (options.detach && !connection.isInProcess()) {
            session.print(
                    format,
                    session.terminal()
                            .remedies()
                            .sentence(
                                    Advice.of(
                                            "started " + started.getId() + "; follow it with: ",
                                            clusterctl("workflow watch", started.getId()),
                                            "\n")),
                    Document.of(started));
            return Outcome.DETACHED;
        }
        return follow(started);
    }

    /// Shows the plan and asks, as the options say. Throws [CliException] unless it may be carried out.
    public void confirm(Plan plan, Advice commandWithYes) {
        if (!options.yes && !costsNothing(plan)) {
            approve(plan, commandWithYes);
        } else if (format == OutputFormat.TABLE) {
            session.terminal().err().print(PlanView.warnings(plan));
            session.terminal().err().flush();
        }
    }

    /// Follows a workflow to its end, and leaves the result to the caller. Throws [CliException] unless it succeeds.
    public Workflow await(Workflow started) {
        Workflow ended =
                new WorkflowWatcher(session.terminal(), connection)
                        .watch(started, options.timeoutSeconds, restarter);
        WorkflowWatcher.requireSuccess(ended);
        return ended;
    }

    /// Follows a workflow to its end. Throws [CliException] unless it succeeds.
    public Outcome follow(Workflow started) {
        Workflow ended =
                new WorkflowWatcher(session.terminal(), connection)
                        .watch(started, options.timeoutSeconds, restarter);
        if (format != OutputFormat.TABLE) {
            session.print(format, "", Document.of(ended));
        }
        WorkflowWatcher.requireSuccess(ended);
        if (format == OutputFormat.TABLE) {
            session.print(format, summary(ended), Document.of(ended));
        }
        return Outcome.DONE;
    }

    /// {@return whether the plan only lets a node join, which moves no slots and removes nothing}
    private static boolean costsNothing(Plan plan) {
        return plan.getKind().equals("ADD_NODE")
                && plan.getMovesCount() == 0
                && plan.getWarningsCount() == 0;
    }

    private void approve(Plan plan, Advice commandWithYes) {
        var terminal = session.terminal();
        if (!terminal.interactive()) {
            session.print(
                    format, PlanView.render(plan, options.slotsPerSecondMax()), Document.of(plan));
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    "the plan was not carried out: it needs confirmation, and there is no terminal",
                    "nothing was changed",
                    commandWithYes);
        }
        terminal.err().print(PlanView.render(plan, options.slotsPerSecondMax()));
        if (!terminal.confirm(ClusterLabel.of(plan.getCluster(), connection), "Carry this out?")) {
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    "the plan was not carried out",
                    "nothing was changed",
                    commandWithYes);
        }
    }

    /// Starts a plan that is confirmed.
    public Workflow start(Plan plan) {
        var request =
                StartWorkflowRequest.newBuilder()
                        .setPlanId(plan.getId())
                        .setPlanHash(plan.getHash())
                        .setRequestId(UUID.randomUUID().toString())
                        .setReason(options.reason)
                        .setSlotsPerSecondMax(options.slotsPerSecondMax())
                        .setBackoff(options.backoff())
                        .setNoWaitWarmUp(noWaitWarmUp)
                        .build();
        return connection.call(c -> c.workflows().start(request));
    }

    private static String summary(Workflow workflow) {
        var progress = workflow.getProgress();
        var text = new StringBuilder();
        text.append(workflow.getId())
                .append(' ')
                .append(WorkflowView.title(workflow))
                .append(" done in ")
                .append(Words.duration((workflow.getEndedMs() - workflow.getCreatedMs()) / 1000.0));
        if (progress.getSlotsTotal() > 0) {
            text.append(": ")
                    .append(Words.count(progress.getSlotsDone(), "slot"))
                    .append(", ")
                    .append(Words.count(progress.getKeysDone(), "key"))
                    .append(" moved");
        }
        workflow.getAcceptedLossesList()
                .forEach(loss -> text.append("\nLoss accepted: ").append(Words.printable(loss)));
        return text.append('\n').toString();
    }
}
