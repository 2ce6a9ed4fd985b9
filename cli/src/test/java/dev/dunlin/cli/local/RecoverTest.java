// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Nodes of a local cluster are killed, and the operator does only what `check` advises.
@SuppressWarnings("NullAway.Init")
@SystemTest
class RecoverTest {
    static final List<String> MODES = Repetition.variants("lossless", "async");

    private static final int KEYS = 300;

    @TempDir private Path temp;
    @AutoClose private TestCluster cluster;

    private void start(String options) throws IOException {
        cluster =
                new TestCluster(
                        temp, DunlinNode.program(temp), Words.of(options + " --node-timeout 2000"));
        cluster.up();
        String script =
                IntStream.range(0, KEYS)
                        .mapToObj(i -> "SET key" + i + " " + i + "\nWAIT 1 0\n")
                        .collect(Collectors.joining());
        assertThat(Programs.output(script, "redis-cli", "-c", "-p", cluster.port(0)))
                .doesNotContain("ERR");
    }

    private void kill(List<String> addresses) {
        for (String address : addresses) {
            long pid =
                    cluster.state()
                            .hostOf(Integer.parseInt(address.substring(address.indexOf(':') + 1)))
                            .orElseThrow()
                            .pid();
            ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    /// Waits until the first finding is `cause`, and runs its remedy. {@return the plan}
    private JsonNode followAdvice(String cause) {
        List<String> remedy = new ArrayList<>();
        // While a node has not noticed the failure, the remedy is only to watch.
        Await.until(
                "check advises a recovery for " + cause,
                () -> {
                    JsonNode finding = firstFinding();
                    remedy.clear();
                    finding.path("remedyArguments").forEach(word -> remedy.add(word.asText()));
                    return finding.path("id").asText().equals(cause) && remedy.contains("recover");
                });
        assertThat(remedy.removeFirst()).isEqualTo("clusterctl");
        Await.until(
                "all nodes have noticed",
                () -> cluster.cli().run(Programs.words(remedy, "--dry-run")).status() == 0);

        JsonNode plan =
                TestCluster.json(
                        cluster.ok(Programs.words(remedy, "--dry-run", "-o", "json")).out());
        cluster.ok(Programs.words(remedy, "--yes"));
        return plan;
    }

    private JsonNode firstFinding() {
        return TestCluster.json(cluster.cli().run("check", "-o", "json").out())
                .findPath("findings")
                .path(0);
    }

    private long keys() throws IOException {
        long keys = 0;
        for (String primary : cluster.primaries()) {
            keys += Long.parseLong(ask(primary, "DBSIZE"));
        }
        return keys;
    }

    private static String ask(String address, String... words) throws IOException {
        try (var client =
                new RespClient(Integer.parseInt(address.substring(address.indexOf(':') + 1)))) {
            return client.ask(words);
        }
    }

    @ParameterizedTest
    @FieldSource("MODES")
    void givenAllPrimariesAreGone_whenRecovered_thenNoKeyIsLostAndTheyServeNothingWhenTheyReturn(
            String durability) throws IOException {
        start("--durability " + durability);
        List<String> lost = cluster.primaries();
        kill(lost);

        JsonNode plan = followAdvice("MAJORITY_LOST");

        assertThat(plan.path("copies").findValues("chosen"))
                .filteredOn(JsonNode::asBoolean)
                .hasSize(3);
        assertThat(keys()).isEqualTo(KEYS);
        assertThat(firstFinding().path("id").asText()).isEqualTo("SHARD_WITHOUT_REPLICA");
        assertThat(firstFinding().path("severity").asText()).isEqualTo("warn");

        cluster.up();
        for (String node : lost) {
            Await.until(
                    node + " knows of its loss",
                    () -> ask(node, "CLUSTER", "INFO").contains("cluster_declared_lost:1"));
            assertThat(ask(node, "GET", "key1")).startsWith("-CLUSTERDOWN");
        }
        assertThat(keys()).isEqualTo(KEYS);

        String primary = cluster.primaries().getLast();
        assertThat(ask(lost.getFirst(), "CLUSTER", "RESET", "HARD")).isEqualTo("OK");
        cluster.ok("add-node", "--replica", "--primary", primary, lost.getFirst());
        assertThat(ask(lost.getFirst(), "DBSIZE")).isEqualTo(ask(primary, "DBSIZE"));
    }

    /// The usual run loses the majority of three shards, and `DisasterTest` that of one.
    @Test
    @Tag(Repetition.TAG)
    void givenOneNodeOfOneShardIsLeft_whenRecovered_thenItServesAllKeysAndANewReplicaLetsItWrite()
            throws IOException {
        start("--shards 1 --durability lossless");
        String primary = cluster.primaries().getFirst();
        kill(List.of(primary, cluster.replicaOf(primary)));

        followAdvice("MAJORITY_LOST");

        assertThat(keys()).isEqualTo(KEYS);
        String survivor = cluster.primaries().getFirst();
        assertThat(ask(survivor, "SET", "new", "1"))
                .as("two replicas bring min-copies 2")
                .startsWith("-NOREPLICAS");

        cluster.ok("add-node", "--replica", "--yes");

        assertThat(ask(survivor, "SET", "new", "1")).isEqualTo("OK");
    }

    @Test
    void givenAWholeShardIsGone_whenRecoveredFromABackup_thenOnlyItsSlotsGoBackInTime()
            throws IOException {
        start("--durability async");
        String place = temp.resolve("backups").toString();
        cluster.ok("backup", place);
        String script =
                IntStream.range(0, KEYS)
                        .mapToObj(i -> "SET key" + i + " new\n")
                        .collect(Collectors.joining());
        Programs.output(script, "redis-cli", "-c", "-p", cluster.port(0));
        String primary = cluster.primaries().getLast();
        long gone = Long.parseLong(ask(primary, "DBSIZE"));
        kill(List.of(primary, cluster.replicaOf(primary)));
        Await.until(
                "the shard is lost", () -> firstFinding().path("id").asText().equals("SHARD_LOST"));
        assertThat(cluster.ok("backup", place, "--partial", "--keep", "1").out())
                .contains("is partial");
        assertThat(cluster.ok("backup", place, "--list").out()).contains("complete", " partial");

        JsonNode plan = followAdvice("SHARD_LOST");

        assertThat(plan.at("/backup/keys").asLong()).isEqualTo(gone);
        assertThat(keys()).isEqualTo(KEYS);
        String values =
                Programs.output(
                        script.replace("SET", "GET").replace(" new", ""),
                        "redis-cli",
                        "-c",
                        "-u",
                        "redis://" + cluster.primaries().getFirst());
        assertThat(values.lines().filter("new"::equals).count()).isEqualTo(KEYS - gone);
        assertThat(cluster.status().path("slotsOk").asInt()).isEqualTo(16_384);
    }

    @Test
    void
            givenAWholeLosslessShardIsGone_whenRecoveredWithoutTheControlPlane_thenASpareGetsItsBackup()
                    throws IOException {
        start("--durability lossless");
        String place = temp.resolve("backups").toString();
        cluster.ok("backup", place);
        List<String> primaries = cluster.primaries();
        kill(List.of(primaries.getLast(), cluster.replicaOf(primaries.getLast())));
        int port = Ports.free();
        Process spare =
                Programs.start(
                        Programs.builder(
                                        temp.resolve("dunlin-node"),
                                        Words.of(
                                                "--cluster-enabled yes --cluster-node-timeout 2000 --port {}",
                                                port))
                                .directory(Files.createDirectory(temp.resolve("spare")).toFile()),
                        temp.resolve("spare.log"));
        try {
            String address = "127.0.0.1:" + port;
            List<String> recover =
                    List.of(
                            "recover",
                            "--from",
                            place,
                            "--spare",
                            address,
                            "--seed",
                            primaries.getFirst());
            Await.until(
                    "the spare answers, and all nodes have noticed",
                    () -> cluster.cli().run(Programs.words(recover, "--dry-run")).status() == 0);

            cluster.ok(Programs.words(recover, "--yes"));

            assertThat(keys()).isEqualTo(KEYS);
            assertThat(ask(address, "SET", "foo", "1")).isEqualTo("OK");
        } finally {
            spare.destroyForcibly().onExit().join();
        }
    }

    @Test
    void
            givenAWholeShardIsGone_whenItsLossIsAccepted_thenTheOtherShardsKeepTheirKeysAndItsOwnCanBeMerged()
                    throws IOException {
        start("--durability async");
        String primary = cluster.primaries().getLast();
        ask(primary, "SAVE");
        long gone = Long.parseLong(ask(primary, "DBSIZE"));
        kill(List.of(primary, cluster.replicaOf(primary)));
        Await.until(
                "recover asks for the flag",
                () -> cluster.cli().run("recover", "--yes").err().contains("--accept-data-loss"));

        followAdvice("SHARD_LOST");

        assertThat(keys()).isEqualTo(KEYS - gone);
        assertThat(cluster.status().path("slotsOk").asInt()).isEqualTo(16_384);

        cluster.up();
        Await.until(
                "the lost node is listed",
                () ->
                        cluster.ok("set-aside", "list")
                                .out()
                                .matches("(?s).*" + primary + " +memory .*"));
        assertThat(cluster.ok("set-aside", "merge", primary, "--dry-run").out())
                .contains(gone + " keys");
        assertThat(ask(primary, "INFO", "persistence")).doesNotContain("set_aside_0");
        assertThat(cluster.cli().run("add-node", primary).err())
                .contains("sets its " + gone + " keys aside");
        cluster.ok("set-aside", "merge", primary, "--yes");
        assertThat(keys()).isEqualTo(KEYS);
    }
}
