// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.util.ArrayList;
import java.util.List;

/// One run on the page: its timeline, its claims, and where its files are.
final class RunSection {
    private RunSection() {}

    /// @param open whether the section starts unfolded
    /// @param timeline its picture, or an empty text
    static String write(RunResult result, boolean open, String timeline, List<Measure> columns) {
        var out = new StringBuilder();
        String folder = Html.escape(String.valueOf(result.plan().dir().getFileName()));
        out.append("<details class=\"card\"").append(open ? " open" : "").append(">\n<summary>");
        out.append("<h3>").append(Html.escape(result.plan().experiment().name())).append("</h3>");
        out.append("<span>").append(Html.escape(result.plan().server().label()));
        out.append(" <span class=\"sub\">#")
                .append(folder.split("-", -1)[0])
                .append("</span></span>");
        out.append(verdict(result.verdict(), List.of(result)));
        out.append("<span class=\"figures\">")
                .append(headline(result, columns))
                .append("</span></summary>\n");
        out.append("<p class=\"sub\">")
                .append(Html.escape(result.plan().experiment().description()));
        out.append("</p>\n");

        String failure = result.failure();
        if (failure != null) {
            out.append("<pre class=\"HARNESS\">").append(Html.escape(failure)).append("</pre>\n");
        }
        out.append("<div class=\"scroll\">").append(timeline).append("</div>\n");
        claims(out, result.claims());
        out.append("<pre>").append(Html.escape(result.plan().replay())).append("</pre>\n");
        out.append("<p class=\"sub\">Seed ").append(result.plan().seed());
        out.append(", ").append(Html.escape(result.plan().target())).append(Report.modeOf(result));
        out.append(", node timeout ").append(result.plan().settings().nodeTimeoutMs());
        out.append(" ms. <a href=\"")
                .append(folder)
                .append("/\">History and logs</a>.</p>\n</details>\n");
        return out.toString();
    }

    /// {@return the verdict as a pill; a control group that shows its known losses is marked as such}
    static String verdict(Verdict verdict, List<RunResult> runs) {
        boolean control =
                runs.stream()
                        .flatMap(run -> run.claims().stream())
                        .anyMatch(claim -> claim.status() == Claim.Status.CONTROL);
        return Html.pill(verdict == Verdict.PASS && control ? Claim.Status.CONTROL : verdict);
    }

    private static String headline(RunResult result, List<Measure> columns) {
        List<String> figures = new ArrayList<>();
        result.measures()
                .forEach((measure, value) -> {
                    if (value > 0 && columns.contains(measure)) {
                        figures.add(
                                Html.escape(measure.text())
                                        + " "
                                        + Html.number(value)
                                        + " "
                                        + measure.unit());
                    }
                });
        return String.join(" · ", figures);
    }

    private static void claims(StringBuilder out, List<Claim> claims) {
        if (claims.isEmpty()) {
            return;
        }
        out.append("<table><tr><th>claim</th><th></th><th>promise</th><th>finding</th></tr>\n");
        for (Claim claim : claims) {
            out.append("<tr><td>").append(Html.escape(claim.id())).append("</td><td>");
            out.append(Html.pill(claim.status())).append("</td><td>");
            out.append(Html.escape(claim.promise())).append("</td><td>");
            out.append(Html.escape(claim.finding()));
            if (!claim.witness().isEmpty() && claim.verdict() != Verdict.PASS) {
                out.append("<pre>").append(Html.escape(String.join("\n", claim.witness())));
                out.append("</pre>");
            } else if (!claim.witness().isEmpty()) {
                out.append("<details class=\"witness\"><summary>show</summary><pre>");
                out.append(Html.escape(String.join("\n", claim.witness())));
                out.append("</pre></details>");
            }
            out.append("</td></tr>\n");
        }
        out.append("</table>\n");
    }
}
