// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.PrivateDisk;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.scenario.ScenarioRun;
import dev.dunlin.chaos.scenario.Scenarios;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Needs;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the smoke tests share: one short run of one scenario, with its report kept under `target/chaos-smoke`. The runs of one
/// test class share a cluster as long as they pass, because forming one takes longer than a run.
public final class Smoke {
    /// Long enough that a busy build machine does not cause failovers by itself.
    static final long NODE_TIMEOUT_MS = 2000;

    private static final int ATTEMPTS_MAX = 3;
    private static final long SEED = Long.getLong("seed", 20_261_122L);

    private Smoke() {}

    /// Skips the test when the machine lacks the environment, and says so where nobody can miss it.
    static void assumeEnvironment(String environment) {
        Optional<String> obstacle = Targets.obstacle(environment);
        obstacle.ifPresent(reason -> shout(environment + ": " + reason));
        Needs.without(obstacle);
    }

    /// The same for a private disk.
    public static void assumeDisk() {
        Optional<String> obstacle = PrivateDisk.obstacle();
        obstacle.ifPresent(Smoke::shout);
        Needs.without(obstacle);
    }

    /// {@return the control group; skips the test loudly when it is not installed}
    public static ServerUnderTest redis() {
        ServerUnderTest redis = ServerUnderTest.redis();
        if (!redis.executes()) {
            shout(redis.executable() + " is not installed");
        }
        Needs.program("redis-server");
        return redis;
    }

    /// {@return Dunlin's node; skips the test loudly when no launcher is given}
    public static ServerUnderTest dunlin() {
        String launcher = System.getProperty(ServerUnderTest.DUNLIN_PROPERTY, "");
        if (launcher.isBlank()) {
            shout("no launcher of Dunlin's node in -D" + ServerUnderTest.DUNLIN_PROPERTY);
        }
        Needs.that(!launcher.isBlank(), "no -D" + ServerUnderTest.DUNLIN_PROPERTY);
        return ServerUnderTest.dunlin(Path.of(launcher));
    }

    /// Runs a scenario. A run that proves nothing is repeated a few times, because other
    /// programs may have stalled the machine. A finding about the server is never repeated.
    static RunResult run(
            Clusters clusters, ServerUnderTest server, String environment, String scenario) {
        RunResult result = runOnce(clusters, server, environment, scenario);
        for (int attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
            if (result.verdict() != Verdict.HARNESS) {
                return result;
            }
            System.err.println("HARNESS, once more: " + scenario);
            result = runOnce(clusters, server, environment, scenario);
        }
        return result;
    }

    /// {@return network namespaces where the machine has them, otherwise processes on loopback}
    static String environment() {
        return Targets.obstacle("netns").isEmpty() ? "netns" : "process";
    }

    private static RunResult runOnce(
            Clusters clusters, ServerUnderTest server, String environment, String scenario) {
        Path folder = Path.of("target", "chaos-smoke", server.label() + "-" + scenario);
        var plan =
                new RunPlan(
                        ScenarioRun.of(Scenarios.named(scenario).orElseThrow()),
                        server,
                        environment,
                        new ClusterSettings(3, 1, NODE_TIMEOUT_MS, Map.of()),
                        SEED,
                        folder.resolve("run"),
                        "");
        RunResult result = Runner.run(plan, clusters);
        var report =
                new Report(
                        new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                        folder,
                        SEED,
                        List.of(Measure.FAILOVER_MS, Measure.LOST_WRITES));
        report.add(result);
        Io.run(() -> report.end(Verdict.PASS));
        return result;
    }

    private static void shout(String reason) {
        System.err.println("NOT RUN: " + reason);
    }
}
