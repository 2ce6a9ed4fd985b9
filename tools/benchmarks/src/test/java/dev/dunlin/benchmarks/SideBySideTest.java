// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.benchmarks.run.DataSet;
import dev.dunlin.benchmarks.run.Effort;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
@Tag(Repetition.TAG)
class SideBySideTest {
    /// Short measurements, because these tests check the tables and not the figures. For the same reason they pass `--tolerate 1000`,
    /// so that no round is repeated when the machine is busy.
    private static final Effort QUICK = shortened(Effort.quick());

    @TempDir private Path results;

    @Test
    void givenHelp_whenAsked_thenItTeachesTheNullExperiment() {
        Run run = run("--help");

        assertThat(run.exitCode).isZero();
        // The list of tests may be broken anywhere.
        assertThat(run.output.replaceAll("\\s+", " "))
                .contains(
                        "null experiment",
                        "--test",
                        "memory, memory_types, stall, stall_types, eviction, churn");
    }

    @Test
    void givenAWrongCommandLine_whenRun_thenItSaysWhatIsWrong() {
        assertThat(run("--test", "fly").exitCode).isEqualTo(2);
        assertThat(run("--pipeline", "0").output).contains("pipeline must be 1 to 1024");
        assertThat(run("--server", "redis").output).contains("a server is NAME=COMMAND");
        assertThat(run("--server", "a=x", "--server", "a=y").output)
                .contains("two servers have the same name");
        assertThat(run("--mix", "web").output).contains("need --application");
        assertThat(run("--application", "--tls").output).contains("see --setup");
        assertThat(run("--seed", "2").output).contains("need --commands");
        assertThat(run("--commands", "--only", "FLY").output).contains("no case matches FLY");
        assertThat(run("--pin", "7").output).contains("pinning is auto, none");
    }

    @Test
    void
            givenAFailoverUnderAnApplicationsTraffic_whenMeasured_thenEveryRequestCountsInItsWindowAndIsDrawn()
                    throws IOException {
        Run run =
                measure(
                        "--application --setup promotion --rate 400 --server {} --server {} --keep kept",
                        redis("one"),
                        redis("two"));

        assertThat(run.output).contains("30 to 40", "ratio to the best other");
        assertThat(kept("kept").at("/trials/1/windows").findValuesAsText("requests"))
                .containsExactly("600", "200", "200");
        assertThat(results.resolve("kept/kept-promotion.svg"))
                .content(UTF_8)
                .contains("<polyline", ">two<");
    }

    @Test
    void givenWarmServersAndTwoMixes_whenTheyTakeTurns_thenOnlyTheTurnsCountAndEachMixHasARatio()
            throws IOException {
        Run run =
                measureRounds(
                        2,
                        "--application --setup warm_tls --mix web,jobs --seconds 5 --server {} --server {} --keep kept",
                        redis("one"),
                        redis("two"));

        assertThat(run.output).contains("0 to 5", "in the mix web: CPU", "in the mix jobs: CPU");
        assertThat(kept("kept").at("/trials"))
                .hasSize(4)
                .allSatisfy(trial -> {
                    assertThat(trial.at("/windows").findValuesAsText("requests"))
                            .containsExactly("250");
                    assertThat(trial.at("/intervals")).hasSize(5);
                    assertThat(trial.at("/windows/0/cpuSeconds").asDouble()).isPositive();
                });
    }

    @Test
    void givenIdleServers_whenMeasuredTogether_thenEachHasItsOwnCpuTime() throws IOException {
        measure(
                "--application --setup idle --seconds 10 --server {} --server {} --keep kept",
                redis("one"),
                redis("two"));

        JsonNode trials = kept("kept").at("/trials");
        assertThat(trials.findValuesAsText("server")).containsExactly("one", "two");
        assertThat(trials.at("/0/windows/0/cpuSeconds").asDouble())
                .isPositive()
                .isNotEqualTo(trials.at("/1/windows/0/cpuSeconds").asDouble());
    }

    @Test
    void givenTls_whenBatchesTakeManyRecords_thenEveryReplyIsRead() {
        Run run =
                measure(
                        "--tls --tolerate 1000 --keys 100 -t get -P 16 -c 2 -d 20000 --server {}",
                        redis("one"));

        assertThat(run.output).contains("over TLS", "GET");
        assertThat(run("--tls", "--test", "memory").output).contains("commands only");
    }

    @Test
    void givenHandshakes_whenMeasured_thenEachKindOfCertificateHasItsCpuTime() throws IOException {
        measure("--test handshake --keep kept --server {}", redis("one"));

        JsonNode handshakes = kept("kept").at("/handshakes");
        assertThat(handshakes.findValuesAsText("certificates"))
                .containsExactly("RSA 2048", "EC P-256", "EC P-256, mutual");
        assertThat(handshakes.at("/2/cpuMicros"))
                .hasSize(4)
                .allMatch(micros -> micros.asDouble() > 0);
    }

    @Test
    void givenAServerByName_whenItsStartIsMeasured_thenItsRequestsHaveWaitedSomeTime()
            throws IOException {
        measure(
                "--tolerate 1000 --test start,start_member --beside redis-server --server {} --keep kept",
                redis("other"));

        JsonNode starts = kept("kept").at("/starts");
        assertThat(starts.findValuesAsText("server"))
                .containsExactly("redis-server", "other", "redis-server", "other");
        assertThat(starts.findValuesAsText("member"))
                .containsExactly("false", "false", "true", "true");
        assertThat(starts.findValues("p50Millis")).allMatch(wait -> wait.asDouble() > 0);
    }

    @Test
    void givenDeployed_whenMeasured_thenTheReplicaHasItsCpuTimeAndTheCacheEvicts()
            throws IOException {
        Run run = measure("--deployed --keys 20000 --keep deployed --server {}", redis("one"));

        assertThat(run.output)
                .contains("1 MB", "at a fixed rate")
                .containsPattern("one evicted [1-9]");
        JsonNode cells = kept("deployed").at("/throughput");
        assertThat(cells.findValuesAsText("command")).startsWith("SET").endsWith("MIXED");
        assertThat(cells.get(0).findValue("replicaCpuMicros").asDouble()).isPositive();
        assertThat(run("--deployed", "--test", "memory").output).contains("commands only");
    }

    @Test
    void givenAServerThatDoesNotStart_whenRun_thenItsOutputIsShown() {
        Run run = run("--pin", "none", "--server", "broken=sh -c echo");

        assertThat(run.exitCode).isEqualTo(1);
        assertThat(run.output).contains("broken ended at its start");
    }

    @Test
    void givenTwoRedisServers_whenMeasured_thenTablesAndFileHaveBoth() throws IOException {
        Run run =
                measure(
                        "--keys 1000 --load-keys 20000 --tolerate 1000 --test"
                                + " hset,publish_100,memory,stall,eviction --pipeline 16 --keep {} --server {} --server {}",
                        "a run",
                        redis("one"),
                        redis("two"));

        assertThat(run.output)
                .contains(
                        "one: 7.",
                        "HSET",
                        "PUBLISH_100",
                        "20,000 strings; bytes for each beyond the 48",
                        "stall:",
                        "eviction: 1,000 keys");
        assertThat(run.output).contains("allkeys-lru", "allkeys-lfu");
        JsonNode json = kept("a-run");
        assertThat(json.at("/servers").size()).isEqualTo(2);
        assertThat(json.at("/throughput/0/servers/1/name").asText()).isEqualTo("two");
        // Redis 7.0 needs a dictEntry, two sds headers, a robj and its table slot:
        // some 50 to 110 bytes.
        assertThat(overhead(json, 0)).isBetween(40.0, 120.0);
        assertThat(overhead(json, 1)).isEqualTo(overhead(json, 0), within(2.0));
    }

    @Test
    void givenTwoRedisServers_whenKeepingDataIsMeasured_thenEachTestHasBoth() throws IOException {
        measure(
                "--tolerate 1000 --keys 1000 --load-keys 20000 --test"
                        + " bgsave,rewrite,load,aof --pipeline 16 --keep kept --server {} --server {}",
                redis("one"),
                redis("two"));

        JsonNode json = kept("kept").at("/persistence");
        assertThat(json.at("/background").size()).isEqualTo(4);
        assertThat(json.at("/loads").size()).isEqualTo(6);
        assertThat(json.at("/writes").size()).isEqualTo(2);
        for (JsonNode background : json.at("/background")) {
            JsonNode round = background.at("/rounds/0");
            assertThat(round.at("/seconds").asDouble()).isPositive();
            assertThat(round.at("/during/operationsPerSecond").asDouble()).isPositive();
            assertThat(background.at("/memory/0/peakBytes").asLong()).isPositive();
        }
        for (JsonNode load : json.at("/loads")) {
            assertThat(load.at("/bytes").asLong()).isGreaterThan(20_000);
            assertThat(load.at("/seconds/0").asDouble()).isPositive();
        }
    }

    @Test
    void givenSomeCases_whenMeasuredAtTwoSizes_thenEachHasARatioAndADot() throws IOException {
        Path picture = results.resolve("cases.svg");

        Run run =
                measure(
                        "--commands --part cases,growth,replica --only {} --picture {} --keep kept --server {} --server {}",
                        "^lists/large (LLEN|LPUSHX)",
                        picture,
                        redis("one"),
                        redis("two"));

        assertThat(run.output).contains("geometric mean", "on a primary", "on a replica");
        assertThat(kept("kept").at("/cases").findValues("ratio"))
                .hasSize(2)
                .allMatch(ratio -> ratio.asDouble() > 0);
        assertThat(kept("kept").at("/growth")).hasSize(4);
        assertThat(picture).content(UTF_8).contains("<circle", ">lists<");
    }

    @Test
    void givenACommandThatTheJudgedServerLacks_whenMeasured_thenTheRunFails() {
        Run run =
                run(
                        Words.of(
                                "--commands --quick --pin none --only {} --results {} --server {}",
                                "^lists/large LMOVEM",
                                results,
                                redis("one")));

        assertThat(run.exitCode).isEqualTo(1);
        assertThat(run.output).contains("FAILED lists/large LMOVEM", "unknown command");
    }

    @Test
    void givenMixedData_whenWholeJobsAreMeasured_thenEachHasItsTime() throws IOException {
        measure("--commands --part jobs --keep kept --server {}", redis("one"));

        assertThat(kept("kept").at("/jobs").findValues("median"))
                .hasSize(3)
                .allMatch(micros -> micros.asDouble() > 0);
    }

    /// Measures one short round, which must succeed. See [Words#of] for the arguments.
    private Run measure(String options, Object... arguments) {
        return measureRounds(1, options, arguments);
    }

    private Run measureRounds(int rounds, String options, Object... arguments) {
        String[] common =
                Words.of("--quick --pin none --wait 0 --rounds {} --results {}", rounds, results);
        Run run = run(Programs.words(common, Words.of(options, arguments)));
        assertThat(run.exitCode).as(run.output).isZero();
        return run;
    }

    private static String redis(String name) {
        return name + "=" + Needs.program("redis-server");
    }

    private JsonNode kept(String name) throws IOException {
        return new ObjectMapper().readTree(results.resolve("kept/" + name + ".json").toFile());
    }

    private static double overhead(JsonNode json, int server) {
        JsonNode memory = json.at("/memory/" + server);
        return (memory.get("usedBytes").asDouble() - memory.get("usedBaseBytes").asDouble())
                        / memory.get("items").asDouble()
                - DataSet.valueOf(memory.get("data").asText()).payloadBytes();
    }

    private static Effort shortened(Effort effort) {
        return new Effort(
                effort.rounds(),
                Duration.ofMillis(250),
                Duration.ofMillis(50),
                effort.keys(),
                effort.loadKeys(),
                effort.quietWaitMax(),
                effort.othersShareMax());
    }

    private record Run(int exitCode, String output) {}

    private static Run run(String... args) {
        var text = new StringWriter();
        int exitCode = SideBySide.run(List.of(args), new PrintWriter(text, true), QUICK);
        return new Run(exitCode, text.toString());
    }
}
