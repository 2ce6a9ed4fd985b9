// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.SettleOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.LocalNodes;
import dev.dunlin.cli.command.session.NodeRestarts;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.UpgradeGuard;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.CancelWorkflowRequest;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.RestartRequest;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl restart`.
@Command(
        name = "restart",
        description = {
            "Restart nodes one by one, without downtime.",
            "Replicas come first. Each primary hands over, restarts and takes over again. It stops at the first problem."
        },
        footer = {
            "",
            "Nodes of the local cluster are restarted directly. For others, give --exec.",
            "This command must keep running. If it is interrupted, run it again.",
            "",
            "Refused (exit 4) while a node is down or not in sync. It stops if --exec fails,",
            "another node goes down, or a node needs more than 30 minutes to get in sync.",
            "--settle waits at most 15 s longer than its value, even if clients are still",
            "being redirected.",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl restart --yes",
            "  clusterctl restart 10.0.0.4 --dry-run     only the nodes of this host",
            "  clusterctl restart --exec \\",
            "    'ssh \"$NODE_HOST\" sudo systemctl restart dunlin'"
        })
final class RestartCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            arity = "0..*",
            paramLabel = "TARGET",
            description = "Nodes (HOST:PORT or id) or hosts. Default: all nodes.")
    List<String> targets = new ArrayList<>();

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description =
                    "Shell command that restarts one node. It runs on this machine, with NODE_HOST and NODE_PORT set.")
    @Nullable String command;

    @Option(
            names = "--allow-downtime",
            description =
                    "Also restart nodes without which their shard refuses writes, such as a primary without a replica.")
    boolean allowDowntime;

    @Option(
            names = "--accept-changes",
            description =
                    "Continue if a node comes back without some of its users, or without its append-only file.")
    boolean acceptChanges;

    @Mixin ChangeOptions change = new ChangeOptions();
    @Mixin WarmUpOptions warmUp = new WarmUpOptions();

    @Mixin SettleOptions settle = new SettleOptions();

    @Mixin NodeOptions node = new NodeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    RestartCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (change.detach) {
            throw CliException.usage(
                    "restart cannot be detached, because this command restarts the nodes",
                    clusterctl("restart --detach=false").asTyped());
        }
        try (Connection connection = session.connect(common)) {
            ClusterStatus before = status(connection);
            UpgradeGuard.check(before.getNodesList());
            var restarted = new ArrayList<String>();
            var restarts =
                    new NodeRestarts(session, new LocalNodes(session, common), node, command);
            ChangeFlow flow =
                    new ChangeFlow(session, connection, common.output, change)
                            .with(warmUp)
                            .restartingWith(workflow -> {
                                restart(connection, restarts, workflow);
                                restarted.add(workflow.getProgress().getRestartAddress());
                            });
            Optional<Workflow> running =
                    before.getRunningList().stream()
                            .filter(workflow ->
                                    workflow.getKind().equals("RESTART") && !change.dryRun)
                            .findFirst();
            ChangeFlow.Outcome outcome;
            if (running.isPresent()) {
                // This is refused unless the targets are those of the interrupted restart.
                Plan _ = plan(connection);
                restarts.requirePossible(before.getNodesList());
                session.note("continuing " + running.get().getId() + ", which was interrupted");
                outcome = flow.follow(running.get());
            } else {
                Plan plan = plan(connection);
                if (!change.dryRun) {
                    restarts.requirePossible(before.getNodesList());
                }
                outcome = flow.run(plan, ChangeFlow.SAME_WITH_YES);
            }
            if (outcome == ChangeFlow.Outcome.DONE && common.output == OutputFormat.TABLE) {
                session.terminal().out().print(versions(restarted, before, status(connection)));
            }
        }
        return ExitCode.OK.status();
    }

    private static ClusterStatus status(Connection connection) {
        return connection.call(c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()));
    }

    private Plan plan(Connection connection) {
        var request =
                RestartRequest.newBuilder()
                        .setOptions(ChangeOptions.planOnly())
                        .addAllTargets(targets)
                        .setSettleMs(settle.millis())
                        .setAllowDowntime(allowDowntime)
                        .setAcceptChanges(acceptChanges)
                        .build();
        return connection.call(c -> c.maintenance().restart(request)).getPlan();
    }

    /// If the node cannot be restarted, the workflow is cancelled, so that it does not block the repair.
    private static void restart(Connection connection, NodeRestarts restarts, Workflow workflow) {
        try {
            restarts.restart(workflow.getProgress().getRestartAddress());
        } catch (CliException e) {
            Workflow _ =
                    connection.call(c ->
                            c.workflows()
                                    .cancel(
                                            CancelWorkflowRequest.newBuilder()
                                                    .setId(workflow.getId())
                                                    .build()));
            throw new CliException(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    workflow.getId() + " was cancelled, so no further node is restarted",
                    Advice.of(
                            clusterctl("check"),
                            ", then ",
                            clusterctl("restart").asTyped(),
                            " again"));
        }
    }

    private static String versions(
            List<String> restarted, ClusterStatus before, ClusterStatus after) {
        var table = new Table("NODE", "VERSION BEFORE", "NOW");
        restarted.forEach(
                address -> table.row(address, version(before, address), version(after, address)));
        return table.isEmpty() ? "" : table.render();
    }

    private static String version(ClusterStatus status, String address) {
        return status.getNodesList().stream()
                .filter(node -> Words.address(node).equals(address) && !node.getVersion().isEmpty())
                .findFirst()
                .map(node ->
                        node.getDunlinVersion().isEmpty()
                                ? node.getVersion()
                                : "Dunlin "
                                        + node.getDunlinVersion()
                                        + (node.getDunlinCommit().isEmpty()
                                                ? ""
                                                : " (" + node.getDunlinCommit() + ")"))
                .orElse("-");
    }
}
