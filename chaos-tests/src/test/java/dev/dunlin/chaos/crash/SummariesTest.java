// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SummariesTest {
    @TempDir Path dir;

    @Test
    void givenCrashes_whenSummarized_thenTheFieldsAreTheReleasedOnes() throws IOException {
        Claim broken =
                ScriptedWrites.claim(
                        ScriptedWrites.DATA, "whole", false, "", List.of("k is wrong"));

        JsonNode series =
                summarize(
                        List.of(
                                run(Setting.EVERYSEC, List.of()),
                                run(Setting.EVERYSEC, List.of(broken))));

        assertThat(series.fieldNames())
                .toIterable()
                .containsExactly(
                        "server", "setting", "crash", "promise", "verdict", "acked", "lost",
                        "runs");
        assertThat(series.get("lost").asLong()).isEqualTo(80);
        assertThat(series.at("/runs/1").toString())
                .isEqualTo(
                        """
                        {"number":2,"verdict":"SAFETY","acked":0,"lost":40,"oldestLostMs":800.0,"lostBeforeSave":0,"readyMs":0.0,\
                        "underWay":false,"violations":["k is wrong"],"failure":null,"late":null}\
                        """);
    }

    @Test
    void givenNoSnapshotUnderWay_whenSummarized_thenTheSeriesProvesNothing() throws IOException {
        JsonNode series = summarize(Collections.nCopies(5, run(Setting.REWRITE, List.of())));

        assertThat(series.get("verdict").asText()).isEqualTo("HARNESS");
    }

    private JsonNode summarize(List<RunResult> runs) throws IOException {
        Path file = dir.resolve("summary.json");
        Summaries.writeCrashes(file, runs, List.of(), 7);
        return new ObjectMapper().readTree(file.toFile()).at("/series/0");
    }

    private RunResult run(Setting setting, List<Claim> claims) {
        var plan =
                new RunPlan(
                        CrashSchedule.experiment(
                                setting, Crash.KILL, new ScriptedWrites.Load(1, 1, 0), 100, 1),
                        ServerUnderTest.dunlin(Path.of("node")),
                        "process",
                        ClusterSettings.standalone(Map.of()),
                        7,
                        dir,
                        "");
        return new RunResult(
                plan,
                claims,
                Map.of(Measure.LOST_WRITES, 40.0, Measure.OLDEST_LOST_MS, 800.0),
                null,
                null,
                0);
    }
}
