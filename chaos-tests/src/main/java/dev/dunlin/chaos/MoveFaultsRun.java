// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.move.Mishap;
import dev.dunlin.chaos.move.MoveTrial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command line of the crash matrix of moves.
@Command(
        name = "move-faults",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Moves whole slots while clients write, with a kill, pause or partition at each step. After healing, and without help, each slot must have one owner,"
                    + " which has every acknowledged write exactly once. Only a write that no replica had confirmed may be lost with the primary that took it. Partitions need root.",
            ""
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  chaos move-faults --server dunlin --runs 1000 --clusters 4",
            "  chaos move-faults --server dunlin --runs 1000 --clusters 4 --maxmemory",
            "  chaos move-faults --server dunlin --step taking --harm kill --victim target --runs 20"
        })
final class MoveFaultsRun implements Callable<Integer> {
    private static final int CLUSTERS_MAX = 32;
    private static final int VIOLATIONS_SHOWN = 5;

    @Mixin private final ServerOptions options = new ServerOptions();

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
    private List<Mishap.Step> steps = List.of(Mishap.Step.values());

    @Option(
            names = "--harm",
            paramLabel = "NAME",
            split = ",",
            description = "${COMPLETION-CANDIDATES}. Default: all.")
    private List<Mishap.Harm> harms = List.of(Mishap.Harm.values());

    @Option(
            names = "--victim",
            paramLabel = "NAME",
            split = ",",
            description = "${COMPLETION-CANDIDATES}. Default: all.")
    private List<Mishap.Victim> victims = List.of(Mishap.Victim.values());

    @Option(
            names = "--maxmemory",
            description = "Source and target are at their memory limit, and evict other keys.")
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

    @Option(
            names = "--node-timeout",
            paramLabel = "MS",
            description = "cluster-node-timeout. Default: 3000.")
    private long nodeTimeoutMs = 3000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "Seed of the order of runs and the moments of faults. Default: a new one.")
    private long seed = new SplittableRandom().nextInt(Integer.MAX_VALUE);

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Folder for the logs of runs that did not pass. Default: target/move-faults.")
    private Path out = Path.of("target/move-faults");

    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger violated = new AtomicInteger();
    private final Queue<MoveTrial.Result> passed = new ConcurrentLinkedQueue<>();

    @Override
    public Integer call() {
        ServerUnderTest server = options.servers().getFirst();
        if (server.kind() == ServerKind.REDIS) {
            throw options.usage("only Dunlin can halt a move at each step: say --server dunlin");
        }
        if (runs < 0 || outageMs < 0 || clusters < 1 || clusters > CLUSTERS_MAX) {
            throw options.usage(
                    "--runs and --outage are not negative, --clusters is between 1 and "
                            + CLUSTERS_MAX);
        }
        String where = harms.contains(Mishap.Harm.PARTITION) ? "netns" : "process";
        Targets.obstacle(where)
                .ifPresent(reason -> {
                    throw new HarnessException(reason + "; try --harm kill,pause");
                });
        List<Mishap> matrix = Mishap.matrix(steps, harms, victims);
        Collections.shuffle(matrix, new SplittableRandom(seed));
        runs = runs == 0 ? matrix.size() : runs;
        say(runs + " runs of " + matrix.size() + " combinations, seed " + seed);
        var plan =
                new MoveTrial.Plan(
                        server, nodeTimeoutMs, Duration.ofMillis(outageMs), maxmemory, syncAlways);
        try (var threads = Executors.newFixedThreadPool(clusters)) {
            IntStream.range(0, clusters)
                    .mapToObj(_ ->
                            CompletableFuture.runAsync(() -> work(where, plan, matrix), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return summary();
    }

    /// Takes runs until none is left. A cluster in which one did not pass is not used again.
    private void work(String where, MoveTrial.Plan plan, List<Mishap> matrix) {
        while (begun.get() < runs) {
            try (var environment = Targets.open(where);
                    var trial = form(environment, plan)) {
                for (int run = begun.incrementAndGet();
                        run <= runs;
                        run = begun.incrementAndGet()) {
                    if (!passes(trial, run, matrix.get(run % matrix.size()))) {
                        keepLogs(environment.nodes(), out.resolve(seed + "-" + run));
                        break;
                    }
                }
            }
        }
    }

    /// One at a time: dozens of nodes that start together would freeze those that already run.
    private synchronized MoveTrial form(Target environment, MoveTrial.Plan plan) {
        return new MoveTrial(environment, plan);
    }

    private boolean passes(MoveTrial trial, int run, Mishap mishap) {
        String title = "%4d %-40s".formatted(run, mishap);
        try {
            MoveTrial.Result result = trial.run(mishap, new SplittableRandom(seed + run));
            if (result.violations().isEmpty()) {
                passed.add(result);
                say(
                        title
                                + (result.moved() ? "moved, " : "stayed, ")
                                + result.acknowledged()
                                + " writes");
                return true;
            }
            violated.incrementAndGet();
            result.violations().stream()
                    .limit(VIOLATIONS_SHOWN)
                    .forEach(violation -> say(title + "VIOLATION " + violation));
        } catch (HarnessException e) {
            say(title + "HARNESS " + e.getMessage());
        }
        return false;
    }

    private void keepLogs(List<ChaosNode> nodes, Path folder) {
        try {
            Files.createDirectories(folder);
            for (ChaosNode node : nodes) {
                Files.writeString(folder.resolve(node.name() + ".log"), node.log());
            }
            say("     logs are in " + folder);
        } catch (IOException e) {
            throw new HarnessException("cannot keep the logs in " + folder, e);
        }
    }

    private int summary() {
        say(
                "%d of %d runs passed, %d with a violation; the slots moved in %d"
                        .formatted(
                                passed.size(),
                                runs,
                                violated.get(),
                                passed.stream().filter(MoveTrial.Result::moved).count()));
        say(
                "%d writes acknowledged; %d of them, which no replica had confirmed, were lost with their primary"
                        .formatted(
                                passed.stream().mapToInt(MoveTrial.Result::acknowledged).sum(),
                                passed.stream().mapToInt(MoveTrial.Result::excused).sum()));
        if (violated.get() > 0) {
            return ExitCode.SAFETY;
        }
        return passed.size() == runs ? ExitCode.OK : ExitCode.HARNESS;
    }

    private void say(String line) {
        options.out().println(line);
        options.out().flush();
    }
}
