// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.untidy.UntidyDrill;
import dev.dunlin.chaos.untidy.UntidyPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the untidy drills.
@Command(
        name = "untidy",
        description = {
            "Untidy disasters. The seed draws for each node whether it is gone, cut off, frozen, loading, empty, stale, damaged or reinstalled, and when it returns. It also draws a backup,"
                    + " an archive, a running migration and an interrupted command. A scripted operator then does only what clusterctl advises. Each write that any"
                    + " copy still had must be served, or be in a copy that check names."
                    + " No deleted key or older value may return without a warning, and no event may deny a loss."
                    + " The loss of writes that a backup has must be reported, and backup --keep must keep their copy, also after a flush.",
            "",
            "Each drill forms a new cluster. clusterctl.log in its directory has the output of every command. Without root, nodes are frozen instead of cut off.",
            ""
        },
        footer = {
            "  chaos untidy --drills 20 --at-once 2",
            "  chaos untidy --drills 1 --seed 7",
            "      repeat one drill"
        })
final class UntidyRun extends ClusterRun {
    @Option(
            names = "--drills",
            paramLabel = "N",
            description = "How many, each with the next seed. Default: 20.")
    private int drills = 20;

    @Option(
            names = "--at-once",
            paramLabel = "N",
            description = "How many run at the same time. Default: 1.")
    private int atOnce = 1;

    UntidyRun() {
        super(3000);
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        options.requireBetween("--drills", drills, 1, 1000);
        options.requireBetween("--at-once", atOnce, 1, 8);
        options.requireBetween("--node-timeout", nodeTimeoutMs, 1000, 15_000);
        ServerUnderTest server = serverForDrills();
        List<Verdict> verdicts = new ArrayList<>();
        try (var threads = Executors.newFixedThreadPool(atOnce)) {
            for (Future<Verdict> drill :
                    LongStream.range(seed, seed + drills)
                            .mapToObj(
                                    each -> threads.submit(() -> run(server, UntidyPlan.of(each))))
                            .toList()) {
                verdicts.add(drill.get());
            }
        }
        say(
                "%d of %d drills passed. The logs are in %s; repeat one with --drills 1 --seed N."
                        .formatted(Collections.frequency(verdicts, Verdict.PASS), drills, out));
        return ExitCode.of(
                Stream.of(Verdict.SAFETY, Verdict.LIVENESS, Verdict.HARNESS)
                        .filter(verdicts::contains)
                        .findFirst()
                        .orElse(Verdict.PASS));
    }

    private Verdict run(ServerUnderTest server, UntidyPlan plan) {
        long beganNs = System.nanoTime();
        Verdict verdict;
        String detail;
        try {
            UntidyDrill.Result result =
                    play(server, plan, Files.createDirectories(out.resolve("seed-" + plan.seed())));
            verdict =
                    !result.served()
                            ? Verdict.LIVENESS
                            : result.broken().isEmpty() ? Verdict.PASS : Verdict.SAFETY;
            detail =
                    "commands "
                            + result.commands()
                            + (result.served() ? "" : "; the cluster does not serve")
                            + result.broken().stream()
                                    .map(text -> "; " + text)
                                    .collect(Collectors.joining());
        } catch (HarnessException | NotHealedException | IOException e) {
            verdict = e instanceof NotHealedException ? Verdict.LIVENESS : Verdict.HARNESS;
            detail = String.valueOf(e.getMessage());
        }
        say(
                "%-8s seed %d, %d s: %s%n         %s"
                        .formatted(
                                verdict,
                                plan.seed(),
                                Duration.ofNanos(System.nanoTime() - beganNs).toSeconds(),
                                plan.text(),
                                detail));
        return verdict;
    }

    private UntidyDrill.Result play(ServerUnderTest server, UntidyPlan plan, Path dir)
            throws IOException {
        try (Target target =
                Targets.open(Targets.obstacle("netns").isEmpty() ? "netns" : "process")) {
            try {
                Cluster cluster;
                // Nodes that start together would stall those that already run.
                synchronized (this) {
                    cluster = Cluster.form(target, server, plan.settings(nodeTimeoutMs));
                }
                try (cluster;
                        var clusterctl = new Clusterctl(cluster, dir)) {
                    return new UntidyDrill(cluster, plan, clusterctl).play();
                }
            } finally {
                for (ChaosNode node : target.nodes()) {
                    Files.writeString(dir.resolve(node.name() + ".log"), node.log());
                }
            }
        }
    }

    private void say(String line) {
        options.out().println(line);
        options.out().flush();
    }
}
