// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.IsolateSlotGoal;
import dev.dunlin.controlplane.v1.LoadMetric;
import dev.dunlin.controlplane.v1.ProposePlanRequest;
import dev.dunlin.controlplane.v1.RebalanceGoal;
import dev.dunlin.controlplane.v1.SpreadReplicasGoal;
import dev.dunlin.controlplane.v1.Weight;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl rebalance`.
@Command(
        name = "rebalance",
        description = "Give every primary its share of the slots, the memory or the load.",
        footer = {
            "",
            "Refused (exit 4) if a shard that gets slots lacks the memory for their keys,",
            "or has a replica that is not in sync.",
            "",
            "--by memory, ops and cpu need Dunlin nodes.",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl rebalance --dry-run       show what would move",
            "  clusterctl rebalance --yes           even shares; empty primaries get theirs",
            "  clusterctl rebalance --by ops        measure the load, then balance it",
            "  clusterctl rebalance --isolate-slot 866",
            "        give a hot slot a shard of its own",
            "  clusterctl rebalance --weight 127.0.0.1:7001=2 --yes",
            "        twice the share of the others",
            "  clusterctl rebalance --weight 127.0.0.1:7003=0 --yes",
            "        empty it"
        })
final class RebalanceCommand implements Callable<Integer> {
    private final Session session;

    /// What to balance.
    enum By {
        slots,
        memory,
        ops,
        cpu
    }

    @Mixin MigrationOptions change = new MigrationOptions();

    @Option(
            names = "--weight",
            paramLabel = "NODE=W",
            description = "Weight of a primary; the default weight is 1. May be repeated.")
    Map<String, Double> weights = new LinkedHashMap<>();

    @Option(
            names = "--by",
            paramLabel = "METRIC",
            defaultValue = "slots",
            description = "What to balance: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    By by = By.slots;

    @Option(
            names = "--window",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "How long to measure ops and cpu, up to 20. Default: ${DEFAULT-VALUE}.")
    double windowSeconds = 5;

    @Option(
            names = "--threshold",
            paramLabel = "SHARE",
            description =
                    "By slots: do nothing while every primary is this close to its share. Default: 0.02 (two percent). Otherwise: do nothing unless the busiest shard gains this much. Default: 0.05.")
    @Nullable Double threshold;

    @Option(
            names = "--isolate-slot",
            paramLabel = "SLOT",
            description =
                    "Instead, move this slot to a primary without slots, or else move all other slots off its shard.")
    @Nullable Integer isolatedSlot;

    @Option(
            names = "--spread-replicas",
            description =
                    "Instead, let shards exchange replicas, so that the copies of each are in different zones and on different hosts.")
    boolean spreadReplicas;

    @Option(names = "--skip-empty", description = "Leave primaries without slots as they are.")
    boolean skipEmpty;

    @Mixin CommonOptions common = new CommonOptions();

    RebalanceCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        boolean balances = by != By.slots || !weights.isEmpty() || threshold != null || skipEmpty;
        if (Stream.of(balances, isolatedSlot != null, spreadReplicas).filter(given -> given).count()
                > 1) {
            throw CliException.usage(
                    "--isolate-slot and --spread-replicas go with no other goal",
                    clusterctl("rebalance --help"));
        }
        try (Connection connection = session.connect(common)) {
            if (by == By.ops || by == By.cpu) {
                session.note("measuring the load for " + Words.duration(windowSeconds) + " ...");
            }
            var plan = connection.call(c -> c.plans().propose(request()));
            if (by != By.slots && plan.getMetric() == LoadMetric.LOAD_METRIC_UNSPECIFIED) {
                throw new CliException(
                        ExitCode.PRECONDITION,
                        "the control plane is older than this clusterctl, and balances only slots",
                        "nothing was changed",
                        "upgrade the control plane");
            }
            new ChangeFlow(session, connection, common.output, change)
                    .run(plan, clusterctl("rebalance --yes").asTyped());
            return ExitCode.OK.status();
        }
    }

    private ProposePlanRequest request() {
        var request = ProposePlanRequest.newBuilder();
        if (isolatedSlot != null) {
            return request.setIsolateSlot(IsolateSlotGoal.newBuilder().setSlot(isolatedSlot))
                    .build();
        }
        if (spreadReplicas) {
            return request.setSpreadReplicas(SpreadReplicasGoal.getDefaultInstance()).build();
        }
        var goal =
                RebalanceGoal.newBuilder()
                        .setSkipEmpty(skipEmpty)
                        .setWindowMs((int) (windowSeconds * 1000))
                        .setBy(
                                switch (by) {
                                    case slots -> LoadMetric.LOAD_METRIC_UNSPECIFIED;
                                    case memory -> LoadMetric.LOAD_METRIC_MEMORY;
                                    case ops -> LoadMetric.LOAD_METRIC_OPS;
                                    case cpu -> LoadMetric.LOAD_METRIC_CPU;
                                });
        Optional.ofNullable(threshold).ifPresent(goal::setThreshold);
        weights.forEach((node, weight) ->
                goal.addWeights(Weight.newBuilder().setNode(node).setWeight(weight)));
        return request.setRebalance(goal).build();
    }
}
