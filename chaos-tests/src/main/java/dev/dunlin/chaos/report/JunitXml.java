// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// The results for CI servers: a test suite for each run, and a test case for each claim.
final class JunitXml {
    private JunitXml() {}

    static void write(Path file, List<RunResult> results, List<String> notRun) throws IOException {
        var xml =
                new StringBuilder(
                        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"chaos\">\n");
        results.forEach(result -> suite(xml, result));
        if (!notRun.isEmpty()) {
            xml.append(
                    "<testsuite name=\"not run\" tests=\"%d\" skipped=\"%d\">\n"
                            .formatted(notRun.size(), notRun.size()));
            notRun.forEach(reason ->
                    xml.append(
                            "<testcase classname=\"chaos\" name=\"%s\"><skipped/></testcase>\n"
                                    .formatted(text(reason))));
            xml.append("</testsuite>\n");
        }
        Files.writeString(file, xml.append("</testsuites>\n"));
    }

    private static void suite(StringBuilder xml, RunResult result) {
        List<Claim> claims = new ArrayList<>(result.claims());
        if (result.failure() != null) {
            claims.add(Claim.guard("the run can be carried out", false, result.failure()));
        }
        List<String> tags =
                claims.stream()
                        .map(claim ->
                                claim.verdict() == Verdict.PASS
                                        ? ""
                                        : !result.decides()
                                                ? "skipped"
                                                : claim.verdict() == Verdict.HARNESS
                                                        ? "error"
                                                        : "failure")
                        .toList();
        String name = text(String.valueOf(result.plan().dir().getFileName()));
        xml.append(
                String.format(
                        Locale.ROOT,
                        "<testsuite name=\"%s\" tests=\"%d\" failures=\"%d\" errors=\"%d\" skipped=\"%d\" time=\"%.3f\">\n",
                        name,
                        claims.size(),
                        Collections.frequency(tags, "failure"),
                        Collections.frequency(tags, "error"),
                        Collections.frequency(tags, "skipped"),
                        result.durationMs() / 1e3));
        for (int index = 0; index < claims.size(); index++) {
            Claim claim = claims.get(index);
            String tag = tags.get(index);
            xml.append(
                    "<testcase classname=\"chaos.%s\" name=\"%s\">"
                            .formatted(name, text(claim.id() + ": " + claim.promise())));
            if (!tag.isEmpty()) {
                xml.append("<%s message=\"%s\">".formatted(tag, text(claim.finding())));
                claim.witness().forEach(line -> xml.append(text(line)).append('\n'));
                xml.append("replay: %s</%s>".formatted(text(result.plan().replay()), tag));
            }
            xml.append("</testcase>\n");
        }
        xml.append("</testsuite>\n");
    }

    private static String text(String text) {
        return Html.escape(ConsoleReport.printable(text));
    }
}
