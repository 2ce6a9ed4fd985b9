// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.scenario.SampleRuns;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

class ReportTest {
    private final StringWriter console = new StringWriter();

    @TempDir Path dir;

    @Test
    void givenRuns_whenReported_thenThePageAndThePictureNeedNothingElse() throws Exception {
        report(sideBySide());

        String page = Files.readString(dir.resolve("index.html"));
        assertThat(page).doesNotContain("href=\"http", "src=", "@import", "<script");
        assertThat(page)
                .contains(
                        "zombie-primary", "pause n1", "class=\"lost\"", "bin/dev chaos --seed 42");
        assertThat(xml("timeline.svg").getElementsByTagName("style").getLength()).isOne();
    }

    @Test
    void givenRuns_whenReported_thenTheTerminalGetsAShortTable() throws IOException {
        Verdict verdict = report(sideBySide());

        assertThat(verdict).isEqualTo(Verdict.PASS);
        assertThat(
                        console.toString()
                                .lines()
                                .filter(line ->
                                        line.startsWith("PASS ") && line.contains("zombie")))
                .hasSize(6)
                .allMatch(line -> line.length() <= 100);
        assertThat(console.toString())
                .containsPattern("PASS +zombie-primary +redis +[0-9]+ +45\\n");
    }

    @Test
    void givenAViolation_whenReported_thenJunitXmlAndTerminalHaveItWithTheReplayCommand()
            throws Exception {
        Verdict verdict = report(List.of(SampleRuns.zombie(ServerKind.DUNLIN, 1, dir)));

        assertThat(verdict).isEqualTo(Verdict.SAFETY);
        assertThat(xml("junit.xml").getElementsByTagName("failure").item(0).getTextContent())
                .contains("{a}u:late:0", "replay: bin/dev chaos --seed 42");
        assertThat(console.toString()).contains("BROKEN", "replay: bin/dev chaos --seed 42");
    }

    @Test
    void givenOnlyAServerBesideTheOneUnderTest_whenReported_thenItDoesNotMakeTheRunPass()
            throws IOException {
        assertThat(report(List.of(SampleRuns.zombie(ServerKind.CONTROL, 0, dir))))
                .isEqualTo(Verdict.HARNESS);
    }

    @Test
    void givenHostileText_whenReported_thenItStaysText() throws Exception {
        report(List.of(SampleRuns.failed("<script>alert(\"1\")</script> & \u001b[2J", dir)));

        assertThat(Files.readString(dir.resolve("index.html")))
                .contains("&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt; &amp;")
                .doesNotContain("<script>");
        assertThat(xml("junit.xml").getElementsByTagName("error").getLength()).isOne();
        assertThat(console.toString()).doesNotContain("\u001b");
    }

    @Test
    void givenTwoServers_whenCompared_thenMediansAndRatiosStandSideBySide() {
        assertThat(Comparison.of(sideBySide()))
                .anyMatch(row ->
                        row.measure() == Measure.ZOMBIE_ACKS
                                && row.firstValues().equals(List.of(20.0, 25.0))
                                && row.ratio().equals("0.00x"))
                .anyMatch(
                        row -> row.measure() == Measure.FAILOVER_MS && row.ratio().equals("1.00x"));
        assertThat(Comparison.of(sideBySide().subList(0, 1))).isEmpty();
    }

    @Test
    void givenRuns_whenTheSummaryIsWritten_thenItsNamesAreStable() throws IOException {
        report(sideBySide());

        JsonNode root = new ObjectMapper().readTree(Files.readString(dir.resolve("summary.json")));
        assertThat(root.path("seed").longValue()).isEqualTo(42);
        assertThat(root.path("notRun").path(0).textValue()).isEqualTo("x needs y");
        JsonNode run = root.path("runs").path(0);
        assertThat(run.fieldNames())
                .toIterable()
                .contains(
                        "scenario",
                        "server",
                        "environment",
                        "nodeTimeoutMs",
                        "seed",
                        "verdict",
                        "durationMs",
                        "failure",
                        "folder");
        assertThat(run.path("scenario").textValue()).isEqualTo("zombie-primary");
        assertThat(run.path("measures").path("zombie_acks").doubleValue()).isEqualTo(20);
        assertThat(run.path("claims").path(0).path("status").textValue()).isEqualTo("CONTROL");
    }

    @Test
    void givenValues_whenSummed_thenQuantilesAreMeasuredValues() {
        assertThat(Distribution.of(List.of(5.0, 1.0, 4.0, 2.0)))
                .isEqualTo(new Distribution(4, 1.0, 2.0, 5.0, 5.0));
    }

    @Test
    void givenMembersLostBeforeACommit_whenReported_thenTheyAreSummedUp() throws IOException {
        report(List.of(lossless(2), lossless(0), lossless(1)));

        assertThat(console.toString())
                .contains("members lost while writes were uncommitted: 3")
                .doesNotContain("commits were not tested");
    }

    @Test
    void givenALosslessRunWithoutSuchALoss_whenReported_thenItSaysSo() throws IOException {
        assertThat(report(List.of(lossless(0)))).isEqualTo(Verdict.PASS);

        assertThat(console.toString()).contains("commits were not tested");
        assertThat(dir.resolve("summary.json")).content().contains("commits were not tested");
        assertThat(dir.resolve("index.html")).content().contains("commits were not tested");
    }

    @Test
    void givenAnAsynchronousRun_whenReported_thenCommitsAreNotMentioned() throws IOException {
        report(sideBySide());

        assertThat(console.toString()).doesNotContain("uncommitted");
    }

    private RunResult lossless(double membersLost) {
        RunResult run = SampleRuns.zombie(ServerKind.DUNLIN, 0, dir);
        run.measures().put(Measure.MEMBERS_LOST_UNCOMMITTED, membersLost);
        return run;
    }

    private List<RunResult> sideBySide() {
        return List.of(
                SampleRuns.zombie(ServerKind.REDIS, 20, dir),
                SampleRuns.zombie(ServerKind.DUNLIN, 0, dir),
                SampleRuns.zombie(ServerKind.REDIS, 25, dir),
                SampleRuns.zombie(ServerKind.DUNLIN, 0, dir));
    }

    private Verdict report(List<RunResult> runs) throws IOException {
        var report =
                new Report(
                        new PrintWriter(console),
                        dir,
                        42,
                        List.of(Measure.FAILOVER_MS, Measure.LOST_WRITES));
        report.notRun("x needs y");
        runs.forEach(report::add);
        return report.end(Verdict.PASS);
    }

    private Document xml(String file) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(dir.resolve(file).toFile());
    }
}
