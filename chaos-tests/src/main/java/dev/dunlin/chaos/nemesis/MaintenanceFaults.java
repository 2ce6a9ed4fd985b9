// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.ClusterctlCommand.DRAIN;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.DURABILITY_ASYNC;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.DURABILITY_LOSSLESS;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.FAILOVER;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.RESTART;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.UNCORDON;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.nemesis.Clusterctl.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Commands of clusterctl that change roles, processes or the mode, and keep the members.
final class MaintenanceFaults {
    private static final Duration STOPPING = Duration.ofSeconds(60);

    private MaintenanceFaults() {}

    static Fault failover(FaultContext context) {
        context.reserveOperation();
        ChaosNode node = context.replica();
        return ClusterctlFaults.of(
                context,
                node.name(),
                "failover",
                () -> context.admin.operator.attempt(FAILOVER, Clusterctl.addressOf(node)));
    }

    /// A primary that has no replica at that moment gives its slots away instead. The limit keeps that to a few, until the workflow is cancelled.
    static Fault drain(FaultContext context) {
        Operator operator = context.admin.operator;
        context.reserveOperation();
        context.reserveShard();
        ChaosNode node = context.victim();
        String address = Clusterctl.addressOf(node);
        Supplier<Result> drain =
                () -> {
                    operator.awaitCalm();
                    return operator.attempt(
                            DRAIN, address, "--settle", "0", "--slots-per-second", "1");
                };
        // The mark ends with this round's control plane, so a refusal to uncordon does no harm.
        return ClusterctlFaults.held(node.name(), "drain, uncordon", drain)
                .afterHeal(() -> operator.attempt(UNCORDON, address));
    }

    /// The command of `--exec` writes an address into a file, and waits until the harness has restarted that node and deleted the file.
    static Fault restart(FaultContext context) {
        Operator operator = context.admin.operator;
        ClusterSettings settings = context.cluster.settings();
        NotInjectedException.require(settings.hasAppendOnlyFile(), "it needs appendonly yes");
        context.reserveOperation();
        List<ChaosNode> members = context.reserveShard();
        ChaosNode node = context.victim();
        Path request = operator.clusterctl.file("restart-request");
        String script =
                "f='%s'; echo \"$NODE_HOST:$NODE_PORT\" >\"$f.new\" && mv \"$f.new\" \"$f\" && while [ -e \"$f\" ]; do sleep 0.1; done"
                        .formatted(request.toString().replace("'", "'\\''"));
        List<String> arguments =
                new ArrayList<>(
                        List.of(Clusterctl.addressOf(node), "--settle", "0", "--exec", script));
        if (settings.options().minCopies() >= members.size()) {
            arguments.add("--allow-downtime");
        }
        return ClusterctlFaults.of(
                context,
                node.name(),
                "restart",
                () -> {
                    operator.awaitCalm();
                    return operator.attempt(
                            () -> restartIfAsked(context.cluster, node, request),
                            RESTART,
                            arguments.toArray(String[]::new));
                });
    }

    private static void restartIfAsked(Cluster cluster, ChaosNode node, Path request) {
        if (!Files.exists(request)) {
            return;
        }
        String asked = Clusterctl.read(request).strip();
        if (!asked.equals(Clusterctl.addressOf(node))) {
            throw new NotHealedException(
                    "clusterctl restarts " + asked + " instead of " + node.name());
        }
        if (!node.stop(STOPPING)) {
            throw new NotHealedException(node.name() + " does not end after SIGTERM");
        }
        ProcessFaults.start(cluster, List.of(node));
        try {
            Files.delete(request);
        } catch (IOException e) {
            throw new HarnessException("cannot delete " + request, e);
        }
    }

    /// A lossless cluster stays lossless, because its checkers allow no loss. It gets another `min-copies` for a while.
    static Fault durability(FaultContext context) {
        ClusterSettings settings = context.cluster.settings();
        context.reserve(Reservations.ALL_OPERATIONS);
        context.reserve(Reservations.NODE_IDS);
        if (!settings.isLossless()) {
            return losslessForAWhile(context);
        }
        int copies = settings.options().minCopies();
        return switchAndBack(
                context,
                List.of("--min-copies", copies == 1 ? "2" : "1"),
                DURABILITY_LOSSLESS,
                "--min-copies",
                Integer.toString(copies));
    }

    /// Other faults of this run do not respect the preconditions of lossless mode, so only network and clock faults overlap.
    private static Fault losslessForAWhile(FaultContext context) {
        ClusterSettings settings = context.cluster.settings();
        NotInjectedException.require(
                !settings.options().durability().isStrict(),
                "this run measures asynchronous replication");
        NotInjectedException.require(
                settings.syncsAlways()
                        || (settings.hasAppendOnlyFile()
                                && "everysec".equals(settings.directives().get("appendfsync"))),
                "the switch would change appendonly or appendfsync");
        context.reserve(Reservations.ALL_NODES);
        return switchAndBack(
                context,
                List.of("--strength", settings.syncsAlways() ? "disk" : "memory"),
                DURABILITY_ASYNC);
    }

    private static Fault switchAndBack(
            FaultContext context,
            List<String> options,
            ClusterctlCommand back,
            String... backOptions) {
        Operator operator = context.admin.operator;
        Supplier<Result> change =
                () -> {
                    operator.awaitCalm();
                    return operator.attempt(DURABILITY_LOSSLESS, options.toArray(String[]::new));
                };
        String problem = "clusterctl " + back.words + " does not succeed; see clusterctl.log";
        BooleanSupplier changeBack =
                () -> {
                    operator.awaitCalm();
                    return operator.attempt(back, backOptions).isDone();
                };
        return ClusterctlFaults.held(
                        "-", "durability lossless " + String.join(" ", options), change)
                .afterHeal(() -> context.admin.await(problem, changeBack));
    }
}
