// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.benchmarks.scale.pod.Deployment;
import dev.dunlin.benchmarks.scale.pod.MemoryGroup;
import dev.dunlin.benchmarks.scale.pod.PodSettings;
import dev.dunlin.benchmarks.scale.pod.Sandbox;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.benchmarks.scale.scenario.Group;
import dev.dunlin.benchmarks.scale.scenario.Scenario;
import dev.dunlin.benchmarks.scale.scenario.Scenarios;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupRunnerTest {
    private static final Variant VARIANT =
            new Variant(Variant.Server.DUNLIN, Variant.Durability.ASYNC, 1);

    @TempDir private Path directory;
    private final StringWriter output = new StringWriter();

    @Test
    void givenOneGroupThatHangsAndOneThatFails_whenRun_thenAllAreReportedAndCleanedUp()
            throws Exception {
        Path json = directory.resolve("results.json");
        var report = new ScaleReport(new PrintWriter(output), json, Map.of());

        run(
                report,
                Duration.ofMillis(1),
                (_, _) -> {
                    Waits.until("never", () -> false);
                    throw new AssertionError();
                });
        run(
                report,
                Duration.ofMinutes(5),
                (_, _) -> {
                    throw new IOException("no room");
                });

        assertThat(report.finish()).isFalse();
        assertThat(output.toString())
                .contains("set-up: timed out", "set-up: no room", "0 of 8 runs of Dunlin passed");
        assertThat(json)
                .content()
                .contains(
                        "\"complete\" : true",
                        "keys.save (dunlin async 1.0): set-up: no room",
                        "secondsPerGb");
    }

    private void run(ScaleReport report, Duration timeout, Group.SetUp setUp) throws Exception {
        List<Scenario> scenarios =
                Scenarios.choose(Scenarios.all(1), List.of("keys")).getFirst().scenarios();
        var deployment =
                new Deployment(
                        true, false, "false", "false", new PodSettings(1, List.of(), List.of()));
        var sandbox =
                new Sandbox(deployment, MemoryGroup.find(directory, List.of("0::/")), directory);

        new GroupRunner(
                        new Group("keys", "", setUp, scenarios),
                        VARIANT,
                        () -> sandbox,
                        timeout,
                        _ -> {})
                .run(scenarios, report);

        assertThat(sandbox.directory()).doesNotExist();
        assertThatThrownBy(sandbox::newPod).hasMessage("the scenario was stopped");
    }
}
