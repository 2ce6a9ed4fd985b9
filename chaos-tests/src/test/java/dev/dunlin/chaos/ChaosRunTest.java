// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChaosRunTest {
    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--no-such-option",
                "--scenario=no-such-scenario",
                "--nemesis=no-such-nemesis",
                "--server=/does/not/exist",
                "--repeat=0",
                "--workload=no-such-workload",
                "--target=no-such-target",
                "--minutes=0",
                "--minutes=NaN",
                "--faults=kill",
                "--runs-per-cluster=0",
                "--node-timeout=1",
                "--preload=-1",
                "--preload=251",
                "--memory=huge",
                "--replicas=9"
            })
    void givenAMistake_whenStarted_thenItIsAUsageErrorAndNothingRuns(String argument) {
        int exitCode = ChaosRun.execute(argument, "--environment=process", "--out=" + dir);

        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(dir).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--disaster=flood",
                "--durability=async-wait",
                "--shards=2",
                "--target=docker",
                "--repeat=0",
                "--node-timeout=9000",
                "--disaster=zone --shards=1"
            })
    void givenAMistakeInDrills_whenStarted_thenItIsAUsageErrorAndNothingRuns(String arguments) {
        String[] line =
                ("drills --server=/bin/false --out=" + dir + " " + arguments).split(" ", -1);

        assertThat(ChaosRun.execute(line)).isEqualTo(ExitCode.USAGE);
        assertThat(dir).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"drills,2000", "move-faults,3000", "untidy,3000", "standby,3000", "year,10000"})
    void givenSharedOptions_whenHelpIsShown_thenTheSubcommandHasItsDefaults(String name, int ms) {
        var out = new StringWriter();

        ChaosRun.commandLine().setOut(new PrintWriter(out)).execute(name, "--help");

        assertThat(out.toString()).contains("target/" + name, ms + ".", "--seed", "Examples:");
    }

    @Test
    void givenHelpOrList_whenStarted_thenItSucceeds() {
        assertThat(ChaosRun.execute("--help")).isEqualTo(ExitCode.OK);
        assertThat(ChaosRun.execute("--list")).isEqualTo(ExitCode.OK);
    }

    @Test
    void givenAServerThatEndsAtOnce_whenStarted_thenTheVerdictIsHarnessAndAReportSaysWhy()
            throws Exception {
        assertHarness("--environment=process", "--scenario=kill-primary");

        assertThat(Files.readString(dir.resolve("index.html"))).contains("ended while starting");
        assertThat(Files.readString(dir.resolve("summary.json"))).contains("HARNESS");
    }

    @Test
    void givenAnEnvironmentThatCannotDoIt_whenAskedByName_thenTheVerdictIsHarness()
            throws Exception {
        assertHarness("--environment=process", "--scenario=minority-partition");

        assertThat(Files.readString(dir.resolve("summary.json")))
                .contains("minority-partition needs");
    }

    @ParameterizedTest
    @CsvSource({
        "--workload=bnk, bank-lua",
        "--nemesis=partitions, partition-ring",
        "--target=podman, docker",
        "--scenario=kill, kill-primary"
    })
    void givenAnUnknownName_whenStarted_thenTheKnownOnesAreListed(String argument, String known) {
        var err = new StringWriter();

        int exitCode =
                ChaosRun.commandLine()
                        .setErr(new PrintWriter(err))
                        .execute(argument, "--out=" + dir);

        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("unknown", known);
    }

    @Test
    void givenATargetWithoutPartitions_whenAMixNeedsThem_thenTheVerdictIsHarness()
            throws Exception {
        assertHarness("--target=process", "--nemesis=partition,kill");

        assertThat(Files.readString(dir.resolve("summary.json")))
                .contains("process cannot do here: partition-majority");
    }

    /// Runs the suite with a server that ends at once.
    private void assertHarness(String where, String what) {
        assertThat(ChaosRun.execute("--server=/bin/false", where, what, "--out=" + dir))
                .isEqualTo(ExitCode.HARNESS);
    }
}
