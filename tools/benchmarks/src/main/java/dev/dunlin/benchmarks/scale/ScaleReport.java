// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import dev.dunlin.benchmarks.os.Machine;
import dev.dunlin.benchmarks.run.ResultFile;
import dev.dunlin.benchmarks.scale.pod.Deployment;
import dev.dunlin.benchmarks.scale.scenario.Figures;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Prints a row for each outcome, and keeps the JSON file current, so that an interrupted run leaves its results.
///
/// Thread: the main thread.
final class ScaleReport {
    private static final String ROW = "%-20s %-21s %10s %7s %8s %8s %8s %8s %7s %6s  %s%n";
    private static final String SIZING_ROW = "%-8s %-21s %9s %9s %9s %9s%n";

    /// The JSON file.
    ///
    /// @param complete whether all chosen scenarios have run
    record Result(
            Map<String, String> machine,
            Map<String, Deployment> deployments,
            boolean complete,
            List<String> violations,
            List<Outcome> outcomes) {}

    private final PrintWriter out;
    private final Path file;
    private final Map<String, Deployment> deployments;
    private final List<Outcome> outcomes = new ArrayList<>();

    ScaleReport(PrintWriter out, Path file, Map<String, Deployment> deployments) {
        this.out = out;
        this.file = file;
        this.deployments = deployments;
    }

    int count() {
        return outcomes.size();
    }

    /// Adds an outcome, after those by which it is judged.
    void add(Outcome outcome) throws IOException {
        if (outcomes.isEmpty()) {
            out.printf(
                    ROW,
                    "scenario",
                    "server, mode, size",
                    "items",
                    "data MB",
                    "seconds",
                    "read ms",
                    "write ms",
                    "writes/s",
                    "peak MB",
                    "errors",
                    "verdict");
        }
        outcomes.add(outcome);
        boolean judged = outcome.variant().server() == Variant.Server.DUNLIN;
        List<String> problems =
                judged
                        ? VerdictRules.violations(outcome, outcomes)
                        : VerdictRules.failures(outcome);
        String verdict = problems.isEmpty() ? "ok" : "FAILED";
        Figures figures = outcome.figures();
        out.printf(
                ROW,
                outcome.scenario(),
                outcome.variant().label(),
                number(outcome.items(), 0),
                number(outcome.usedBytes() / 0x1p20, 0),
                number(figures.seconds(), 2),
                number(figures.longestReadMs(), 0),
                number(figures.longestWriteMs(), 0),
                figures.writesPerSecond(),
                number(outcome.peakResidentBytes() / 0x1p20, 0),
                figures.errors(),
                (judged ? verdict : "reference")
                        + figures.counts().entrySet().stream()
                                .map(count -> "; " + count.getKey() + ": " + count.getValue())
                                .collect(Collectors.joining()));
        figures.series()
                .forEach((resource, samples) ->
                        out.printf(
                                Locale.ROOT,
                                "    %s: first %,d, most %,d, last %,d%n",
                                resource,
                                samples.getFirst(),
                                Collections.max(samples),
                                samples.getLast()));
        problems.forEach(problem -> out.println("    " + problem));
        VerdictRules.remarks(outcome, outcomes).forEach(remark -> out.println("    " + remark));
        out.flush();
        write(false);
    }

    /// {@return whether all rules held}
    boolean finish() throws IOException {
        write(true);
        printSizing();
        List<String> violations = VerdictRules.violations(outcomes);
        long judged =
                outcomes.stream()
                        .filter(outcome -> outcome.variant().server() == Variant.Server.DUNLIN)
                        .count();
        long failed =
                outcomes.stream()
                        .filter(outcome -> !VerdictRules.violations(outcome, outcomes).isEmpty())
                        .count();
        out.println();
        violations.forEach(violation -> out.println("FAILED " + violation));
        out.printf(
                "%d of %d runs of Dunlin passed. The results are in %s, beside the logs.%n",
                judged - failed, judged, file);
        out.flush();
        return violations.isEmpty();
    }

    private void printSizing() {
        double largest =
                outcomes.stream().mapToDouble(outcome -> outcome.variant().size()).max().orElse(0);
        List<String> columns = List.of("save", "start", "sync", "migration");
        Map<String, Object[]> rows = new LinkedHashMap<>();
        for (Outcome outcome : outcomes) {
            String[] name = outcome.scenario().split("\\.", 2);
            if (outcome.variant().size() == largest && columns.contains(name[1])) {
                String label = outcome.variant().label();
                Object[] row =
                        rows.computeIfAbsent(
                                name[0] + label,
                                _ -> new Object[] {name[0], label, "-", "-", "-", "-"});
                row[2 + columns.indexOf(name[1])] = number(outcome.secondsPerGb(), 1);
            }
        }
        if (!rows.isEmpty()) {
            out.printf("%nSeconds for each GB of used_memory:%n");
            out.printf(
                    SIZING_ROW,
                    Stream.concat(Stream.of("data", "server, mode, size"), columns.stream())
                            .toArray());
            rows.values().forEach(row -> out.printf(SIZING_ROW, row));
        }
    }

    private void write(boolean complete) throws IOException {
        ResultFile.write(
                file,
                new Result(
                        Machine.describe(),
                        deployments,
                        complete,
                        VerdictRules.violations(outcomes),
                        outcomes));
    }

    private static String number(double value, int decimals) {
        return value == 0 ? "-" : String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
