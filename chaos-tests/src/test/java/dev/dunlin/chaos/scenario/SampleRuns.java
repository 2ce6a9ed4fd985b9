// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.MadeUpHistory;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.HistoryJudge;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Results of made-up runs of the scenario `zombie-primary`.
public final class SampleRuns {
    private static final Scenario ZOMBIE = Scenarios.named("zombie-primary").orElseThrow();

    private SampleRuns() {}

    /// @param lateAcks writes that the old primary acknowledges when it resumes; it answers as many reads with an old value
    public static RunResult zombie(ServerKind kind, int lateAcks, Path dir) {
        return zombie(kind, lateAcks, dir, _ -> {});
    }

    public static RunResult zombie(
            ServerKind kind, int lateAcks, Path dir, Consumer<MadeUpHistory> more) {
        MadeUpHistory run =
                new MadeUpHistory(false)
                        .role("n1", "primary:1")
                        .role("n4", "replica:1")
                        .role("n5", "replica:2");
        IntStream.range(0, 10)
                .forEach(number -> run.kept("n1", "keys", "write", "{a}u:b0:" + number, "v", "OK"));
        run.kept("n1", "keys", "write", "{a}z:0", "old", "OK");
        long startNs = run.nowNs();
        run.fault("pause", "n1")
                .pass(500)
                .role("n4", "primary:7")
                .kept("n4", "keys", "write", "{a}z:0", "new", "OK");
        var window = new FaultWindow("n1", startNs, startNs, run.nowNs(), run.nowNs());
        IntStream.range(0, lateAcks)
                .forEach(number ->
                        run.lost("n1", "keys", "write", "{a}u:late:" + number, "v", "OK")
                                .lost("n1", "keys", "read", "{a}z:0", "", "old"));
        more.accept(run.role("n1", "replica:7"));
        run.healed();
        run.withoutJournals().operations().stream()
                .map(Operation::key)
                .distinct()
                .forEach(key ->
                        run.kept(
                                "n4",
                                "keys",
                                "read",
                                key,
                                "",
                                key.contains("late") ? null : key.contains("z:") ? "new" : "v"));
        History history = run.end();
        var judge = new HistoryJudge(history, kind);
        var evidence =
                new Evidence(
                        plan(kind, dir), history, judge.lost(), judge.measures(), Optional.empty());
        Failover failover =
                Failover.of(evidence, window, "{a}", history.trafficEndNs(), FaultWindow.NEVER);
        List<Claim> claims =
                Stream.of(
                                ZOMBIE.judge(failover),
                                TimingClaims.judge(ZOMBIE, failover, 0),
                                judge.claims())
                        .flatMap(List::stream)
                        .toList();
        return new RunResult(evidence.plan(), claims, evidence.measures(), evidence, null, 5000);
    }

    public static RunResult failed(String failure, Path dir) {
        return new RunResult(plan(ServerKind.DUNLIN, dir), List.of(), Map.of(), null, failure, 10);
    }

    private static RunPlan plan(ServerKind kind, Path dir) {
        var server =
                new ServerUnderTest(
                        kind, kind.name().toLowerCase(Locale.ROOT), Path.of("/bin/true"));
        return new RunPlan(
                ScenarioRun.of(ZOMBIE),
                server,
                "netns",
                new ClusterSettings(3, 1, 1000, Map.of()),
                42,
                dir,
                "bin/dev chaos --seed 42");
    }
}
