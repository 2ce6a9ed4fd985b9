// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.report.JsonFile;
import dev.dunlin.chaos.report.Series;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The `summary.json` of the subcommands `crash` and `disk`. Field names are stable.
public final class Summaries {
    private static final int RUNS_FOR_A_SNAPSHOT = 5;

    private Summaries() {}

    /// {@return whether the crashes of one series should have met a snapshot in progress, and none did}
    public static boolean missedSnapshots(List<RunResult> runs) {
        return setting(runs.getFirst()).background() != Setting.Background.NONE
                && runs.size() >= RUNS_FOR_A_SNAPSHOT
                && total(runs, Measure.IN_SNAPSHOT) == 0;
    }

    public static void writeCrashes(
            Path file, List<RunResult> results, List<String> notRun, long seed) throws IOException {
        ObjectNode root = JsonFile.report(notRun, seed);
        ArrayNode all = root.putArray("series");
        for (List<RunResult> runs : Series.of(results)) {
            ObjectNode series = named(all.addObject(), runs.getFirst(), "crash");
            series.put("promise", setting(runs.getFirst()).promise().text());
            addTotals(
                    series,
                    Series.verdict(runs)
                            .worse(missedSnapshots(runs) ? Verdict.HARNESS : Verdict.PASS),
                    runs);
            ArrayNode list = series.putArray("runs");
            for (RunResult run : runs) {
                ObjectNode node = list.addObject().put("number", list.size());
                addTotals(node, run.verdict(), List.of(run));
                node.put("oldestLostMs", tenths(run, Measure.OLDEST_LOST_MS, 0));
                node.put("lostBeforeSave", total(List.of(run), Measure.LOST_BEFORE_SAVE));
                node.put("readyMs", tenths(run, Measure.READY_MS, 0));
                node.put("underWay", total(List.of(run), Measure.IN_SNAPSHOT) > 0);
                addProblems(node, run);
                node.put("late", finding(run, Claim.Status.LATE).orElse(null));
            }
        }
        JsonFile.write(file, root);
    }

    public static void writeDiskFaults(Path file, List<RunResult> results) throws IOException {
        ArrayNode all = JsonFile.list();
        for (RunResult run : results) {
            ObjectNode node = named(all.addObject(), run, "fault");
            addTotals(node, run.verdict(), List.of(run));
            node.put("ended", total(List.of(run), Measure.EXITS) > 0);
            node.put("longestReadMs", tenths(run, Measure.LONGEST_WAIT_MS, 0));
            node.put("resumedMs", tenths(run, Measure.RESUMED_MS, -1));
            ObjectNode refusals = node.putObject("refusals");
            run.claims().stream()
                    .filter(claim -> claim.id().equals(DiskSchedule.REFUSALS))
                    .flatMap(claim -> claim.witness().stream())
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> refusals.put(words[1], Integer.parseInt(words[0])));
            addProblems(node, run);
        }
        JsonFile.write(file, all);
    }

    private static ObjectNode named(ObjectNode node, RunResult run, String faultField) {
        return node.put("server", run.plan().server().label())
                .put("setting", setting(run).label())
                .put(faultField, run.plan().experiment().name().split("-", 2)[1]);
    }

    private static void addTotals(ObjectNode node, Verdict verdict, List<RunResult> runs) {
        node.put("verdict", verdict.name())
                .put("acked", total(runs, Measure.OPERATIONS))
                .put("lost", total(runs, Measure.LOST_WRITES));
    }

    private static void addProblems(ObjectNode node, RunResult run) {
        ArrayNode violations = node.putArray("violations");
        run.claims().stream()
                .filter(claim -> claim.status() == Claim.Status.BROKEN)
                .flatMap(claim ->
                        claim.id().equals(ScriptedWrites.DATA)
                                ? claim.witness().stream()
                                : Stream.of(claim.finding()))
                .forEach(violations::add);
        node.put("failure", finding(run, Claim.Status.BLIND).orElse(run.failure()));
    }

    private static Optional<String> finding(RunResult run, Claim.Status status) {
        return run.claims().stream()
                .filter(claim -> claim.status() == status)
                .map(claim -> claim.promise() + ": " + claim.finding())
                .findFirst();
    }

    private static Setting setting(RunResult run) {
        return Setting.named(run.plan().experiment().name().split("-", 2)[0]).orElseThrow();
    }

    private static long total(List<RunResult> runs, Measure measure) {
        // A figure that no run has taken is NaN, which rounds to 0.
        return Math.round(Series.total(runs, measure));
    }

    private static double tenths(RunResult run, Measure measure, double absent) {
        return Math.round(run.measures().getOrDefault(measure, absent) * 10) / 10.0;
    }
}
