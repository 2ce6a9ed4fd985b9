// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.HistoryJudge;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/// Lines for a terminal or a build log: a table with one row for each run, and below a row what went wrong.
public final class ConsoleReport {
    private static final int WITNESS_COLUMNS_MAX = 150;

    private final PrintWriter out;
    private final List<Measure> columns;
    private boolean headed;

    ConsoleReport(PrintWriter out, List<Measure> columns) {
        this.out = out;
        this.columns = columns;
    }

    /// {@return a claim and the first lines of its witness}
    public static List<String> lines(Claim claim) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "  %-7s %s: %s"
                                        .formatted(
                                                claim.status(), claim.promise(), claim.finding())));
        if (claim.verdict() != Verdict.PASS) {
            claim.witness().stream()
                    .limit(4)
                    .forEach(text -> lines.add("          " + abbreviated(text)));
        }
        return lines.stream().map(ConsoleReport::printable).toList();
    }

    void run(RunResult result) {
        if (!headed) {
            headed = true;
            row("verdict", "experiment", "server", ConsoleReport::heading);
        }
        row(
                result.verdict().name(),
                result.plan().experiment().name(),
                result.plan().server().label(),
                measure -> Html.number(result.measures().getOrDefault(measure, Double.NaN)));
        if (result.failure() != null) {
            line("  " + result.failure());
        }
        result.claims().stream()
                .filter(claim -> claim.status() != Claim.Status.HELD)
                .forEach(claim -> lines(claim).forEach(this::line));
        if (result.verdict() != Verdict.PASS && !result.plan().replay().isEmpty()) {
            line("  replay: " + result.plan().replay());
        }
    }

    void end(List<RunResult> results, Verdict overall, Path page) {
        Collection<List<RunResult>> series = Series.of(results);
        if (series.size() < results.size()) {
            line("totals (of times: the longest)");
            series.forEach(runs ->
                    row(
                            Series.verdict(runs).name(),
                            runs.getFirst().plan().experiment().name(),
                            runs.getFirst().plan().server().label(),
                            measure -> Html.number(Series.total(runs, measure))));
        }
        Comparison.of(results).stream()
                .filter(row -> columns.contains(row.measure()))
                .forEach(row -> line(row.text()));
        List<RunResult> deciding = results.stream().filter(RunResult::decides).toList();
        if (!deciding.isEmpty()
                && deciding.stream()
                        .allMatch(run ->
                                run.claims().stream()
                                        .anyMatch(claim ->
                                                claim.promise().equals(HistoryJudge.AGREEMENT)
                                                        && claim.status() == Claim.Status.HELD))) {
            line("Porcupine agrees with the suite's checker.");
        }
        if (overall == Verdict.PASS
                && results.size() == 1
                && !results.getFirst().plan().replay().isEmpty()) {
            line("replay: " + results.getFirst().plan().replay());
        }
        line(
                "%s  %d %s%s, report: %s"
                        .formatted(
                                overall,
                                results.size(),
                                results.size() == 1 ? "run" : "runs",
                                Report.commonMode(deciding),
                                page));
    }

    void line(String text) {
        out.println(printable(text));
        out.flush();
    }

    private void row(
            String verdict, String experiment, String server, Function<Measure, String> cell) {
        var row = new StringBuilder("%-8s %-27s %-12s".formatted(verdict, experiment, server));
        for (Measure measure : columns) {
            String text = cell.apply(measure);
            row.repeat(' ', Math.max(1, Math.max(6, heading(measure).length()) + 2 - text.length()))
                    .append(text);
        }
        line(row.toString());
    }

    static String heading(Measure measure) {
        return measure.brief() + (measure.unit().equals("ms") ? " ms" : "");
    }

    private static String abbreviated(String text) {
        int half = WITNESS_COLUMNS_MAX / 2;
        return text.length() <= WITNESS_COLUMNS_MAX
                ? text
                : text.substring(0, half) + " ... " + text.substring(text.length() - half);
    }

    /// Replies of a server may contain anything.
    static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
