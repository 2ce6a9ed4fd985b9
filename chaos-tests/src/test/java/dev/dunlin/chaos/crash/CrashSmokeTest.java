// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.Smoke;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A few crashes of each kind; the long form is `bin/dev chaos crash`.
@SystemTest
class CrashSmokeTest {
    private static final int RUNS = 2;
    private static final long SEED = Long.getLong("seed", 20_261_126L);
    private static final ScriptedWrites.Load LOAD = new ScriptedWrites.Load(3, 16, 5_000);

    @TempDir Path dir;

    @ParameterizedTest
    @EnumSource(Setting.class)
    @Tag(Repetition.TAG)
    void givenRedis_whenItIsKilled_thenItKeepsWhatItsSettingPromises(Setting setting) {
        assertThat(run(Smoke.redis(), setting, Crash.KILL)).containsOnly(Verdict.PASS);
    }

    @Test
    void givenRedis_whenItsLastWriteIsTorn_thenOnlyThatIsGone() {
        assertThat(run(Smoke.redis(), Setting.ALWAYS, Crash.TORN)).containsOnly(Verdict.PASS);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenRedis_whenThePowerIsCut_thenWhatItSyncedIsThere() {
        Smoke.assumeDisk();

        assertThat(run(Smoke.redis(), Setting.ALWAYS, Crash.POWER)).containsOnly(Verdict.PASS);
    }

    @ParameterizedTest
    @EnumSource(
            value = Setting.class,
            names = {"ALWAYS", "RDB", "REWRITE"})
    void givenDunlin_whenItIsKilled_thenItKeepsWhatItsSettingPromises(Setting setting) {
        assertThat(run(Smoke.dunlin(), setting, Crash.KILL)).containsOnly(Verdict.PASS);
    }

    @Test
    void givenDunlin_whenThePowerIsCut_thenAtMostTheLastSecondIsGone() {
        Smoke.assumeDisk();

        assertThat(run(Smoke.dunlin(), Setting.EVERYSEC, Crash.POWER)).containsOnly(Verdict.PASS);
    }

    @Test
    void givenAServerThatKeepsNothing_whenItIsKilled_thenItIsCaught() throws IOException {
        ServerUnderTest liar = liar("--appendonly no");

        assertThat(run(liar, Setting.EVERYSEC, Crash.KILL)).contains(Verdict.SAFETY);
    }

    @Test
    void givenAServerThatDoesNotSync_whenThePowerIsCut_thenItIsCaught() throws IOException {
        Smoke.assumeDisk();
        ServerUnderTest liar = liar("--appendfsync no");

        assertThat(run(liar, Setting.ALWAYS, Crash.POWER)).contains(Verdict.SAFETY);
    }

    private List<Verdict> run(ServerUnderTest server, Setting setting, Crash crash) {
        List<Verdict> verdicts = new ArrayList<>();
        try (var nodes = new Clusters(RUNS)) {
            for (int number = 1; number <= RUNS; number++) {
                RunResult result =
                        Runner.run(
                                new RunPlan(
                                        CrashSchedule.experiment(setting, crash, LOAD, 250, number),
                                        server,
                                        "process",
                                        CrashSchedule.settings(setting, crash, Map.of()),
                                        SEED + number,
                                        dir.resolve("run-" + number),
                                        ""),
                                nodes);
                System.out.println(
                        result.measures() + " " + result.claims() + " " + result.failure());
                verdicts.add(result.verdict());
            }
        }
        return verdicts;
    }

    /// {@return redis-server with a directive that breaks the promise of the others}
    private ServerUnderTest liar(String directive) throws IOException {
        Path script = dir.resolve("liar");
        Files.writeString(
                script,
                "#!/bin/sh\nexec " + Smoke.redis().executable() + " \"$@\" " + directive + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return new ServerUnderTest(ServerKind.OTHER, "liar", script);
    }
}
