// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.move.MigrationFault;
import dev.dunlin.chaos.move.MigrationSchedule;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the crash matrix of moves.
@Command(
        name = "move-faults",
        description = {
            "Moves whole slots while clients write, with a kill, pause or partition at each step. After healing, and without help, each slot must have one owner,"
                    + " which has every acknowledged write exactly once. Only a write that no replica had confirmed may be lost with the primary that took it. Partitions need root.",
            ""
        },
        footer = {
            "  chaos move-faults --server dunlin --runs 1000 --clusters 4",
            "  chaos move-faults --server dunlin --runs 1000 --clusters 4 --maxmemory",
            "  chaos move-faults --server dunlin --step taking --harm kill --victim target --runs 20"
        })
final class MoveFaultsRun extends ClusterRun {
    private static final int CLUSTERS_MAX = 32;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "Runs in all. Default: one for each combination.")
    private int runs;

    @Option(
            names = "--clusters",
            paramLabel = "N",
            description = "Clusters of six nodes that run at the same time. Default: 2.")
    private int clusters = 2;

    @Option(
            names = "--step",
            paramLabel = "NAME",
            split = ",",
            description = "${COMPLETION-CANDIDATES}. Default: all.")
    private List<MigrationFault.Step> steps = List.of(MigrationFault.Step.values());

    @Option(
            names = "--harm",
            paramLabel = "NAME",
            split = ",",
            description = "${COMPLETION-CANDIDATES}. Default: all.")
    private List<MigrationFault.Kind> harms = List.of(MigrationFault.Kind.values());

    @Option(
            names = "--victim",
            paramLabel = "NAME",
            split = ",",
            description = "${COMPLETION-CANDIDATES}. Default: all.")
    private List<MigrationFault.Victim> victims = List.of(MigrationFault.Victim.values());

    @Option(
            names = "--maxmemory",
            description =
                    "The source is at its memory limit and evicts keys; in half of the runs the target too.")
    private boolean maxmemory;

    @Option(
            names = "--sync-always",
            description =
                    "appendfsync always, so that a killed primary that returns as one must have every write.")
    private boolean syncAlways;

    @Option(
            names = "--outage",
            paramLabel = "MS",
            description = "How long a pause or a partition lasts. Default: 10000.")
    private long outageMs = 10_000;

    private final AtomicInteger begun = new AtomicInteger();

    MoveFaultsRun() {
        super(3000);
    }

    @Override
    public Integer call() throws IOException {
        ServerUnderTest server = options.servers().getFirst();
        if (server.kind() == ServerKind.REDIS) {
            throw options.usage("only Dunlin can halt a move at each step: say --server dunlin");
        }
        if (runs < 0 || outageMs < 0 || clusters < 1 || clusters > CLUSTERS_MAX) {
            throw options.usage(
                    "--runs and --outage are not negative, --clusters is between 1 and "
                            + CLUSTERS_MAX);
        }
        String where = harms.contains(MigrationFault.Kind.PARTITION) ? "netns" : "process";
        Targets.obstacle(where)
                .ifPresent(reason -> {
                    throw new HarnessException(reason + "; try --harm kill,pause");
                });
        List<MigrationFault> matrix = MigrationFault.matrix(steps, harms, victims);
        Collections.shuffle(matrix, new SplittableRandom(seed));
        runs = runs == 0 ? matrix.size() : runs;
        ClusterSettings settings = MigrationSchedule.settings(nodeTimeoutMs, maxmemory, syncAlways);
        var report =
                newReport(
                        seed,
                        Measure.OPERATIONS,
                        Measure.MIGRATED,
                        Measure.FAILOVERS,
                        Measure.LOST_WRITES);
        report.start(List.of(server), where, settings);
        report.note(runs + " runs of " + matrix.size() + " combinations");
        Runnable worker =
                () -> {
                    try (var own = new Clusters(Integer.MAX_VALUE)) {
                        for (int run = begun.getAndIncrement();
                                run < runs;
                                run = begun.getAndIncrement()) {
                            MigrationFault fault = matrix.get(run % matrix.size());
                            RunPlan plan =
                                    report.nextPlan(
                                            MigrationSchedule.experiment(
                                                    fault, Duration.ofMillis(outageMs), maxmemory),
                                            server,
                                            where,
                                            settings,
                                            seed + run,
                                            replay(server, fault, seed + run));
                            report.add(Runner.run(plan, own));
                        }
                    }
                };
        try (var threads = Executors.newFixedThreadPool(clusters)) {
            Stream.generate(() -> CompletableFuture.runAsync(worker, threads))
                    .limit(clusters)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return ExitCode.of(report.end(Verdict.PASS));
    }

    private String replay(ServerUnderTest server, MigrationFault fault, long runSeed) {
        return ServerOptions.replayOf("move-faults", server)
                + fault.options()
                + " --outage %d --node-timeout %d --seed %d"
                        .formatted(outageMs, nodeTimeoutMs, runSeed)
                + (maxmemory ? " --maxmemory" : "")
                + (syncAlways ? " --sync-always" : "");
    }
}
