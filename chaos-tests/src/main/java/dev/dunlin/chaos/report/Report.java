// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Reports runs: on the terminal as they end, and in `index.html`, `summary.json` and `junit.xml`.
///
/// A run's history is drawn when the run is added, and is not kept. Thread: any.
public final class Report {
    private final ConsoleReport console;
    private final Path dir;
    private final long seed;
    private final HtmlReport page;
    private final List<RunResult> results = new ArrayList<>();
    private final List<String> notRun = new ArrayList<>();
    private long startNs;
    private int dirs;

    /// @param columns the figures of the tables
    public Report(PrintWriter out, Path dir, long seed, List<Measure> columns) {
        console = new ConsoleReport(out, columns);
        page = new HtmlReport(columns);
        this.dir = dir;
        this.seed = seed;
    }

    /// Prints what is about to happen.
    public synchronized void start(
            List<ServerUnderTest> servers, String target, ClusterSettings settings) {
        startNs = System.nanoTime();
        String nodes =
                settings.options().clustered()
                        ? "%d nodes, node timeout %d ms"
                                .formatted(settings.nodes(), settings.nodeTimeoutMs())
                        : "one node";
        console.line(
                "chaos: %s on %s, %s, seed %d"
                        .formatted(
                                servers.stream()
                                        .map(server ->
                                                label(
                                                        server,
                                                        settings.options()
                                                                .durability()
                                                                .on(server.kind())))
                                        .collect(Collectors.joining(", ")),
                                target,
                                nodes,
                                seed));
    }

    private static String label(ServerUnderTest server, Durability mode) {
        return server.label() + (mode.isStrict() ? " (" + mode.word() + ")" : "");
    }

    /// {@return the words that name a run's mode after a list of other facts; none for the default}
    static String modeOf(RunResult result) {
        Durability mode = result.plan().settings().options().durability();
        return mode.isStrict() ? ", durability " + mode.word() : "";
    }

    /// {@return the same for several runs; no words if their modes differ}
    static String commonMode(List<RunResult> results) {
        List<String> modes = results.stream().map(Report::modeOf).distinct().toList();
        return modes.size() == 1 ? modes.getFirst() : "";
    }

    /// {@return the plan of the next run, with a directory of its own for its files}
    public synchronized RunPlan nextPlan(
            Experiment experiment,
            ServerUnderTest server,
            String target,
            ClusterSettings settings,
            long runSeed,
            String replay) {
        String name = "%03d-%s-%s".formatted(++dirs, server.label(), experiment.name());
        Path runDir = dir.resolve(name.replaceAll("[^A-Za-z0-9._-]", "-"));
        return new RunPlan(experiment, server, target, settings, runSeed, runDir, replay);
    }

    /// Notes something that was asked for but cannot run.
    public synchronized void notRun(String reason) {
        notRun.add(reason);
        console.line("NOT RUN  " + reason);
    }

    /// Says how much is left, in the first rounds and then in every fifth.
    ///
    /// @param each the time of a round's traffic, for the estimate before the first one has ended
    public synchronized void progress(long done, long all, Duration each) {
        long leftNs =
                done == 0
                        ? each.toNanos() * all
                        : (System.nanoTime() - startNs) / done * (all - done);
        if (done <= 1 || done % 5 == 0) {
            console.line(
                    "round %d of %d, about %d min left"
                            .formatted(done + 1, all, Math.ceilDiv(leftNs, 60_000_000_000L)));
        }
    }

    public synchronized void note(String text) {
        console.line(text);
    }

    public synchronized void add(RunResult result) {
        console.run(result);
        page.add(result);
        results.add(result.withoutEvidence());
    }

    /// Notes the smallest schedule that failed.
    public synchronized void shrunk(String summary, String replay) {
        console.line("shrunk to " + summary + ":");
        console.line("  " + replay);
        page.shrunk(summary, replay);
    }

    /// {@return the runs so far, without their histories}
    public synchronized List<RunResult> results() {
        return List.copyOf(results);
    }

    /// Writes the files and prints the totals.
    ///
    /// @param atLeast the verdict if all runs have passed
    /// @return the worst verdict; HARNESS if nothing ran
    public synchronized Verdict end(Verdict atLeast) throws IOException {
        Verdict overall =
                results.stream()
                        .filter(RunResult::decides)
                        .map(RunResult::verdict)
                        .reduce(Verdict::worse)
                        .orElse(Verdict.HARNESS)
                        .worse(atLeast);
        reportCommitCoverage();
        double twice = Series.total(results, Measure.RAN_TWICE);
        if (!Double.isNaN(twice)) {
            console.line(Measure.RAN_TWICE.text() + ": " + Html.number(twice));
        }
        Files.createDirectories(dir);
        SummaryJson.write(dir.resolve("summary.json"), results, notRun, seed);
        JunitXml.write(dir.resolve("junit.xml"), results, notRun);
        page.write(dir.resolve("index.html"), results, notRun, seed, overall);
        console.end(results, overall, dir.resolve("index.html"));
        return overall;
    }

    /// A lossless run in which no member was lost before a commit has not tested what replies wait for.
    private void reportCommitCoverage() {
        double count = Series.total(results, Measure.MEMBERS_LOST_UNCOMMITTED);
        if (count > 0) {
            console.line(Measure.MEMBERS_LOST_UNCOMMITTED.text() + ": " + Html.number(count));
        } else if (count == 0) {
            notRun(
                    "no member was lost while writes were uncommitted, so commits were not tested; the faults of --nemesis commit do that");
        }
    }
}
