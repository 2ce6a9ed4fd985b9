// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.local.ManagedProcess;
import dev.dunlin.cli.local.NodeLauncher;
import dev.dunlin.controlplane.v1.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Starts and stops nodes of the local cluster for the commands that add and remove nodes.
public record LocalNodes(Session session, CommonOptions common) {
    private static final String HOST = "127.0.0.1:";

    ClusterDirectory directory() {
        return new ClusterDirectory(session.directory(common));
    }

    /// {@return the state of the local cluster}
    ///
    /// @param purpose what it is needed for
    /// @param instead the command for a cluster that runs elsewhere
    LocalState require(String purpose, Advice instead) {
        if (session.context().isPresent()) {
            throw CliException.usage(
                    "with a context, there is no local cluster to " + purpose, instead);
        }
        LocalState state =
                directory()
                        .load()
                        .orElseThrow(() ->
                                new CliException(
                                        ExitCode.NOT_FOUND,
                                        "there is no local cluster in "
                                                + directory().path()
                                                + " to "
                                                + purpose,
                                        "nothing was started",
                                        instead));
        session.requireOurs(common, state);
        return state;
    }

    /// Starts nodes, and carries out the plan in which they join. If they do not join, they are stopped and deleted again.
    ///
    /// @param planning gets their addresses
    private void join(
            NodeOptions node,
            int count,
            Advice instead,
            Function<List<String>, Plan> planning,
            Function<Plan, ChangeFlow.Outcome> running) {
        LocalState state = require("start a node for", instead);
        var cluster =
                new LocalCluster(directory(), node.launcher(session.environment()), session::note);
        try (var _ = directory().lock()) {
            List<ManagedProcess> started = cluster.addNodes(state, count);
            boolean keep = false;
            try {
                started.forEach(process ->
                        session.note("started " + process.name() + " (pid " + process.pid() + ")"));
                Plan plan =
                        planning.apply(
                                started.stream().map(process -> HOST + process.port()).toList());
                // Once the work has begun the nodes may be members already, so they have to stay.
                keep = true;
                keep = running.apply(plan) != ChangeFlow.Outcome.NOT_RUN;
            } catch (CliException e) {
                keep =
                        keep
                                && List.of(ExitCode.FAILED, ExitCode.CANCELLED, ExitCode.TIMED_OUT)
                                        .contains(e.exitCode());
                throw e;
            } finally {
                for (ManagedProcess process : keep ? List.<ManagedProcess>of() : started) {
                    if (cluster.removeNode(process.port())) {
                        session.note("stopped " + process.name() + " again");
                    }
                }
            }
        }
    }

    /// {@return the processes that host only one of these nodes each}
    public List<ManagedProcess> processesOf(List<String> addresses) {
        if (addresses.isEmpty() || session.context().isPresent()) {
            return List.of();
        }
        Optional<LocalState> state = directory().load();
        state.ifPresent(found -> session.requireOurs(common, found));
        return state.stream()
                .flatMap(found -> found.nodeProcesses().stream())
                .filter(process ->
                        process.ports() == 1 && addresses.contains(HOST + process.port()))
                .toList();
    }

    /// {@return the plan with a warning for each process that is stopped after it}
    public Plan announce(Plan plan, List<ManagedProcess> leaving) {
        return plan.toBuilder()
                .addAllWarnings(
                        leaving.stream()
                                .map(process ->
                                        "then the process "
                                                + process.name()
                                                + " (pid "
                                                + process.pid()
                                                + ") is stopped, and "
                                                + directory().path().resolve(process.name())
                                                + " deleted")
                                .toList())
                .build();
    }

    /// Stops the processes of nodes that have left, and deletes their files.
    public void stop(List<ManagedProcess> left) {
        var cluster =
                new LocalCluster(directory(), new NodeLauncher(Path.of("unused")), session::note);
        for (ManagedProcess process : left) {
            try (var _ = directory().lock()) {
                if (cluster.removeNode(process.port())) {
                    session.note("stopped " + process.name() + ", deleted its files");
                }
            }
        }
    }

    /// Carries out a plan in which nodes join and leave. It starts local nodes if `given` is empty and some are `needed`.
    public void change(
            NodeOptions node,
            List<String> given,
            int needed,
            ChangeFlow flow,
            AdvisedCommand command,
            Function<List<String>, Plan> planning) {
        UpgradeGuard.check(flow.members());
        var left = new ArrayList<ManagedProcess>();
        Function<Plan, ChangeFlow.Outcome> running =
                plan -> {
                    List<ManagedProcess> leaving = processesOf(plan.getLeavingAddressesList());
                    ChangeFlow.Outcome outcome =
                            flow.run(announce(plan, leaving), command.with("--yes").asTyped());
                    left.addAll(outcome == ChangeFlow.Outcome.DONE ? leaving : List.of());
                    return outcome;
                };
        if (given.isEmpty() && needed > 0) {
            join(
                    node,
                    needed,
                    Advice.of(
                            command.with(needed > 1 ? "HOST:PORT..." : "HOST:PORT").asTyped(),
                            needed > 1 ? " (" + needed + " empty nodes)" : ""),
                    planning,
                    running);
        } else {
            var _ = running.apply(planning.apply(given));
        }
        stop(left);
    }
}
