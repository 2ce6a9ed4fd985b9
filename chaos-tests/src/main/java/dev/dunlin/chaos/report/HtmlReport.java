// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/// The results for people: one page that needs no other file and no network.
final class HtmlReport {
    /// More pictures would make the page slow; each run has its own in its directory.
    private static final int TIMELINES_OF_A_KIND_MAX = 3;

    private static final int TIMELINES_MAX = 60;

    private final List<Measure> columns;
    private final StringBuilder sections = new StringBuilder();
    private final Map<String, Integer> counts = new HashMap<>();
    private int timelines;
    private String shrunk = "";

    HtmlReport(List<Measure> columns) {
        this.columns = columns;
    }

    /// Adds the section of a run, and writes its `timeline.svg`.
    void add(RunResult result) {
        int number =
                counts.merge(
                        result.plan().experiment().name() + " " + result.plan().server().label(),
                        1,
                        Integer::sum);
        boolean failed = result.verdict() != Verdict.PASS;
        String timeline = result.evidence() == null ? "" : TimelineSvg.draw(result.evidence());
        if (!timeline.isEmpty()) {
            String styled =
                    timeline.replaceFirst(
                            ">\n",
                            Matcher.quoteReplacement(
                                    " xmlns=\"http://www.w3.org/2000/svg\"><style>"
                                            + styleSheet()
                                            + "</style><rect width=\"100%\" height=\"100%\" fill=\"#fff\" style=\"fill:var(--card)\"/>\n"));
            try {
                Files.writeString(result.plan().dir().resolve("timeline.svg"), styled);
            } catch (IOException e) {
                throw new HarnessException("cannot write to " + result.plan().dir(), e);
            }
        }
        boolean shown =
                (failed || number <= TIMELINES_OF_A_KIND_MAX) && ++timelines <= TIMELINES_MAX;
        sections.append(
                RunSection.write(
                        result,
                        shown && (failed || (number == 1 && counts.size() <= 10)),
                        shown ? timeline : "",
                        columns));
    }

    void shrunk(String summary, String replay) {
        shrunk =
                "<div class=\"card\"><h3>Shrunk to "
                        + Html.escape(summary)
                        + "</h3><pre>"
                        + Html.escape(replay)
                        + "</pre></div>\n";
    }

    /// Writes the page.
    void write(Path file, List<RunResult> results, List<String> notRun, long seed, Verdict overall)
            throws IOException {
        var out = new StringBuilder(256 * 1024);
        out.append("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n");
        out.append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
        out.append("<title>Dunlin chaos</title>\n<style>\n").append(styleSheet());
        out.append("</style></head>\n<body><main>\n");
        header(out, results, seed, overall);
        verdicts(out, Series.of(results), notRun);
        out.append(shrunk);
        comparison(out, results);
        out.append("<h2>Runs</h2>\n").append(sections);
        out.append(
                "<footer>A verdict comes from what clients sent and saw. CONTROL marks a promise that a server of the control group does not keep.</footer>\n");
        out.append("</main></body></html>\n");
        Files.writeString(file, out);
    }

    private static void header(
            StringBuilder out, List<RunResult> results, long seed, Verdict shown) {
        out.append("<header>").append(bird()).append("<div><h1>Dunlin chaos</h1>\n");
        out.append("<p class=\"sub\">").append(results.size()).append(" runs, seed ").append(seed);
        results.stream()
                .findFirst()
                .ifPresent(first ->
                        out.append(", node timeout ")
                                .append(first.plan().settings().nodeTimeoutMs())
                                .append(" ms, ")
                                .append(Html.escape(first.plan().target())));
        out.append(Report.commonMode(results.stream().filter(RunResult::decides).toList()));
        out.append("</p></div>\n<div class=\"overall\"><span class=\"pill big ").append(shown);
        out.append("\">").append(shown).append("</span></div></header>\n");
    }

    private void verdicts(
            StringBuilder out, Collection<List<RunResult>> groups, List<String> notRun) {
        out.append("<div class=\"card scroll\"><table><tr><th>experiment</th><th>server</th>");
        out.append("<th class=\"number\">runs</th><th>verdict</th>");
        for (Measure measure : columns) {
            out.append("<th class=\"number\" title=\"").append(Html.escape(measure.text()));
            out.append("\">").append(Html.escape(measure.brief()));
            out.append(measure.unit().equals("ms") ? ", ms" : "").append("</th>");
        }
        out.append("</tr>\n");
        for (List<RunResult> runs : groups) {
            RunResult first = runs.getFirst();
            Verdict worst = Series.verdict(runs);
            out.append("<tr><td class=\"name\">")
                    .append(Html.escape(first.plan().experiment().name()));
            out.append("</td><td class=\"name\">");
            out.append(Html.escape(first.plan().server().label()));
            out.append("</td><td class=\"number\">").append(runs.size()).append("</td><td>");
            out.append(RunSection.verdict(worst, runs)).append("</td>");
            for (Measure measure : columns) {
                out.append(cell(Series.values(runs, measure)));
            }
            out.append("</tr>\n");
        }
        for (String reason : notRun) {
            out.append("<tr><td colspan=\"4\" class=\"HARNESS\">not run: ");
            out.append(Html.escape(reason)).append("</td></tr>\n");
        }
        out.append("</table><p class=\"sub\">With several runs: median (maximum).</p></div>\n");
    }

    private static String cell(List<Double> values) {
        if (values.isEmpty()) {
            return "<td class=\"number zero\">–</td>";
        }
        Distribution all = Distribution.of(values);
        String text =
                values.size() == 1
                        ? Html.number(all.max())
                        : Html.number(all.median()) + " (" + Html.number(all.max()) + ")";
        return "<td class=\"number"
                + (all.max() == 0 ? " zero" : "")
                + "\" title=\""
                + Html.escape(all.text())
                + "\">"
                + text
                + "</td>";
    }

    private void comparison(StringBuilder out, List<RunResult> results) {
        List<Comparison.Row> rows = Comparison.of(results);
        if (rows.isEmpty()) {
            distributions(out, results);
            return;
        }
        out.append(
                "<h2>Side by side</h2>\n<div class=\"card scroll\"><table><tr><th>experiment</th>");
        out.append("<th>figure</th><th class=\"number\">")
                .append(Html.escape(rows.getFirst().firstLabel()));
        out.append("</th><th class=\"number\">").append(Html.escape(rows.getFirst().secondLabel()));
        out.append("</th><th class=\"number\">ratio</th><th>every run</th></tr>\n");
        String scenario = "";
        for (Comparison.Row row : rows) {
            boolean first = !row.scenario().equals(scenario);
            scenario = row.scenario();
            out.append("<tr><td class=\"name\">").append(first ? Html.escape(scenario) : "");
            out.append("</td><td>");
            out.append(Html.escape(row.measure().text())).append(", ").append(row.measure().unit());
            out.append("</td>").append(cell(row.firstValues())).append(cell(row.secondValues()));
            out.append("<td class=\"number\">").append(row.ratio());
            out.append("</td><td class=\"middle\" style=\"width:310px\">");
            out.append(StripPlot.draw(List.of(row.firstValues(), row.secondValues())));
            out.append("</td></tr>\n");
        }
        out.append("</table></div>\n");
    }

    // One server, several runs: the spread of its failovers is the interesting part.
    private void distributions(StringBuilder out, List<RunResult> results) {
        Map<String, List<RunResult>> byScenario = Series.byExperiment(results);
        if (byScenario.values().stream().noneMatch(runs -> runs.size() > 1)) {
            return;
        }
        out.append(
                "<h2>Every run</h2>\n<div class=\"card scroll\"><table><tr><th>experiment</th><th>figure</th>");
        out.append("<th class=\"number\">min</th><th class=\"number\">median</th>");
        out.append("<th class=\"number\">max</th><th></th></tr>\n");
        byScenario.forEach((scenario, runs) -> {
            for (Measure measure : columns) {
                List<Double> values = Series.values(runs, measure);
                if (values.size() > 1 && Distribution.of(values).max() > 0) {
                    Distribution all = Distribution.of(values);
                    out.append("<tr><td>").append(Html.escape(scenario)).append("</td><td>");
                    out.append(Html.escape(measure.text())).append(", ").append(measure.unit());
                    out.append("</td><td class=\"number\">").append(Html.number(all.min()));
                    out.append("</td><td class=\"number\">").append(Html.number(all.median()));
                    out.append("</td><td class=\"number\">").append(Html.number(all.max()));
                    out.append("</td><td class=\"middle\" style=\"width:310px\">");
                    out.append(StripPlot.draw(List.of(values))).append("</td></tr>\n");
                }
            }
        });
        out.append("</table></div>\n");
    }

    private static String bird() {
        return """
        <svg width="74" height="44" viewBox="0 0 74 44" aria-hidden="true" fill="none" stroke="var(--ack)" stroke-width="2.4"
         stroke-linecap="round"><path d="M4 14q8-9 15 1q6-10 15-3"/><path d="M30 30q7-8 13 1q5-9 13-3"/>
        <path d="M46 12q5-6 10 1q4-7 10-2"/></svg>
        """;
    }

    static String styleSheet() {
        try (InputStream in = HtmlReport.class.getResourceAsStream("report.css")) {
            if (in == null) {
                throw new HarnessException("report.css is not on the class path");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new HarnessException("cannot read report.css", e);
        }
    }
}
