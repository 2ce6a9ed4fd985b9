// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades a cluster of each release node by node, as upgrading.md describes it. The release is built from the git history.
@Tag(Repetition.TAG)
@SystemTest
class UpgradeTest {
    private static final long WAIT_MS = 120_000;
    private static final String FIRST_WITH_LOSSLESS = "03b7e32b";
    private static final String VERSION_1_0_0 = "0c5584e7";
    private static final String FIRST_WITH_STANDBY = "3d15536b";
    private static final String FIRST_WITH_JSON = "b7435901";
    private static final String VERSION_1_2_0 = "ceb2c157";
    private static final String VERSION_1_3_0 = "2d21d6fd";

    /// Records a value in a document. The other writes have another result in 1.1.0, and must still leave all copies equal.
    private static final String JSON_WRITES =
            """
            local key = KEYS[1]
            redis.call('JSON.SET', key, '$', '{"values":[]}', 'NX')
            redis.call('JSON.SET', key, '$.shop', '{"fees":[100,5],"owner":"ann","price":{"price":5},"users":[{"roles":["admin","dev"]}]}')
            redis.call('JSON.NUMINCRBY', key, '$.shop..[?(@>50)]', 10)
            redis.call('JSON.DEL', key, '$.shop.users[?(@.roles[*]!="admin")]')
            redis.call('JSON.SET', key, '$.shop..price', '{"price":6}')
            redis.call('JSON.ARRAPPEND', key, '$.values', ARGV[1])
            return 'OK'
            """;

    @TempDir private static Path releases;
    @TempDir private Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"b5befc0", "c9a01b0e", FIRST_WITH_LOSSLESS})
    void givenAReleaseUnderLoad_whenUpgradedSwitchedToLosslessAndRestarted_thenEveryWriteIsThere(
            String release) throws Exception {
        Path program = program(release);
        try (var cluster = new TestCluster(temp, program)) {
            cluster.up();
            try (var load = new WriteLoad(cluster.port(0))) {
                DunlinNode.program(temp);
                restartAll(
                        cluster,
                        load,
                        () -> {
                            if (!release.equals(FIRST_WITH_LOSSLESS)) {
                                assertRefusesLossless(cluster);
                            }
                        });
                assertThat(cluster.status().has("durability")).as("it stays async").isFalse();

                cluster.ok("durability", "lossless", "--yes");
                restartAll(cluster, load, () -> {});

                assertThat(cluster.status().at("/durability/mode").asText()).isEqualTo("lossless");
                load.stop();
                assertThat(load.lostOrWrong()).isEmpty();
            }
        }
    }

    /// Halfway, every shard has a member of each release, and one primary is killed. At the end all nodes restart together.
    @Test
    void givenALosslessClusterUnderLoad_whenUpgradedNodeByNode_thenNoAcknowledgedWriteIsLost()
            throws Exception {
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        try (var cluster = new TestCluster(temp, program(FIRST_WITH_LOSSLESS))) {
            cluster.up();
            cluster.ok("durability", "lossless", "--yes");
            try (var load = addingLoad(cluster, acknowledged)) {
                DunlinNode.program(temp);
                List<String> primaries = cluster.primaries();
                restartReplicas(cluster, load, primaries);
                assertLossless(cluster);

                restart(cluster, primaries.getFirst(), ProcessHandle::destroyForcibly);
                load.awaitWrites(100);
                restartPrimaries(cluster, load, primaries.subList(1, primaries.size()));
                load.stop();
            }
            cluster.ok("down");
            cluster.up();

            assertLossless(cluster);
            assertThat(missing(cluster, acknowledged)).isEmpty();
        }
    }

    /// `-Dupgrade.from=COMMIT,...` chooses the releases.
    static List<Arguments> releasesAndModes() {
        String all =
                String.join(
                        ",",
                        FIRST_WITH_LOSSLESS,
                        VERSION_1_0_0,
                        FIRST_WITH_STANDBY,
                        FIRST_WITH_JSON,
                        VERSION_1_2_0,
                        VERSION_1_3_0);
        List<Arguments> cases = new ArrayList<>();
        for (String release : System.getProperty("upgrade.from", all).split(",", -1)) {
            for (String options : List.of("--shards 3", "--durability lossless", "--shards 1")) {
                cases.add(Arguments.of(release, options));
            }
        }
        return cases;
    }

    /// The release's own `clusterctl` and control plane create the cluster, and run it again at the end.
    @ParameterizedTest
    @MethodSource("releasesAndModes")
    void givenAReleaseUnderLoad_whenRestartUpgradesItAndRollsItBack_thenNoWriteIsLost(
            String release, String options) throws Exception {
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        Path node = program(release);
        try (var cluster = new TestCluster(temp, node, options.split(" "))) {
            runOld(release, cluster, node, cluster.upArguments());
            try (var load = addingLoad(cluster, acknowledged)) {
                load.awaitWrites(200);
                endControlPlane(cluster);
                cluster.up();
                assertAllRun(release, cluster);
                DunlinNode.program(temp);
                cluster.ok("restart", "--yes", "--settle", "1");
                assertThat(nodesRunning(release, cluster)).isZero();
                cluster.ok("config", "set", "maxmemory=100mb", "--yes");
                assertThat(cluster.ok("name", "shop").out()).contains("Name     shop");

                program(release);
                cluster.ok("restart", "--yes", "--settle", "1");
                load.awaitWrites(100);
                load.stop();
            }
            assertAllRun(release, cluster);
            cluster.ok("down");
            runOld(release, cluster, node, cluster.upArguments());

            assertThat(runOld(release, cluster, node, "config", "get")).contains("100mb");
            assertThat(missing(cluster, acknowledged)).isEmpty();
        }
    }

    /// Nodes 1 to 3 are the primaries at first, and nodes 4 to 6 after the upgrade. At the end, members of both releases use the secret.
    @Test
    void
            givenAPasswordAndNoBusSecret_whenUpgradedUnderLoad_thenOnlyPlannedFailoversHappenAndNodesJoin()
                    throws Exception {
        Path old = Releases.build(releases, VERSION_1_3_0);
        Path dunlin = DunlinNode.program(temp);
        List<String> seed = List.of("--seed", RemoteNodes.address(1));
        try (var nodes = new RemoteNodes(temp)) {
            for (int node = 1; node <= 6; node++) {
                nodes.start(old, node);
            }
            nodes.run(
                    old.resolveSibling("clusterctl"),
                    "create",
                    RemoteNodes.addresses(1, 6),
                    "--yes");
            try (var load = new RemoteLoad(nodes, 1, temp.resolve("load.log"))) {
                restartUnderLoad(nodes, load, dunlin, List.of(4, 5, 6), List.of(1, 2, 3));
                for (int node = 4; node <= 6; node++) {
                    nodes.ask(node, "CLUSTER FAILOVER");
                    nodes.await(node, "INFO replication", "role:master");
                    nodes.await(node, "INFO replication", "state=online");
                }
                restartUnderLoad(nodes, load, dunlin, List.of(1, 2, 3), List.of(4, 5, 6));
                nodes.start(dunlin, 7);
                nodes.clusterctl("add-node", RemoteNodes.address(7), "--replica", seed, "--yes");

                assertThat(nodes.clusterctl("check", seed))
                        .contains("NO_BUS_SECRET", "config set cluster-bus-secret-file=auto");
                nodes.clusterctl("config", "set", "cluster-bus-secret-file=auto", seed, "--yes");
                assertThat(nodes.clusterctl("check", seed))
                        .doesNotContain("NO_BUS_SECRET", "CONFIGURATION_DRIFT");

                restartUnderLoad(nodes, load, old, List.of(1, 2), List.of(4, 5, 6));
                assertThat(nodes.ask(1, "CONFIG GET cluster-bus-secret-file")).endsWith(".secret");
                load.assertNothingLost();
            }
        }
    }

    private static void restartUnderLoad(
            RemoteNodes nodes,
            RemoteLoad load,
            Path program,
            List<Integer> replicas,
            List<Integer> primaries)
            throws Exception {
        load.awaitWrites();
        for (int replica : replicas) {
            nodes.restart(program, replica);
            load.awaitWrites();
            for (int primary : primaries) {
                nodes.awaitHealthy(primary);
                assertThat(nodes.ask(primary, "INFO replication")).contains("role:master");
            }
        }
    }

    /// 1.2.0 knows neither the records of flushes and loads, nor their events, nor holds, nor that a cluster is to have no replicas.
    @ParameterizedTest
    @ValueSource(strings = {"--durability lossless", "--replicas 0"})
    void givenAFlushBetweenBackups_whenRolledBackAndUpgradedAgain_thenBothReleasesReadAllFiles(
            String options) throws Exception {
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        String place = temp.resolve("backups").toString();
        Path node = DunlinNode.program(temp);
        try (var cluster = new TestCluster(temp, node, options.split(" "))) {
            cluster.up();
            try (var load = addingLoad(cluster, acknowledged)) {
                load.awaitWrites(200);
                load.stop();
            }
            cluster.ok("backup", place, "--keep", "1");
            cluster.ok("call", "--yes", "--primaries", "FLUSHALL");
            cluster.ok("restore", place, "--yes");
            assertThat(cluster.ok("backup", place, "--keep", "1").err()).contains("is held");
            Await.until(
                    "the load is an event",
                    WAIT_MS,
                    () -> cluster.ok("events").out().contains(" load "));
            cluster.ok("down");

            program(VERSION_1_2_0);
            runOld(VERSION_1_2_0, cluster, node, cluster.upArguments());
            assertAllRun(VERSION_1_2_0, cluster);
            assertThat(missing(cluster, acknowledged)).isEmpty();
            assertThat(runOld(VERSION_1_2_0, cluster, node, "events")).contains("FLUSHALL");
            runOld(VERSION_1_2_0, cluster, node, "config", "set", "maxmemory=100mb", "--yes");
            runOld(VERSION_1_2_0, cluster, node, "restore", place, "--flush", "--yes");
            assertThat(missing(cluster, acknowledged)).isEmpty();
            runOld(VERSION_1_2_0, cluster, node, "down");

            DunlinNode.program(temp);
            cluster.up();
            assertThat(missing(cluster, acknowledged)).isEmpty();
            assertThat(cluster.ok("events").out()).contains(" load ");
            assertThat(cluster.ok("backup", place, "--list").out()).contains("HELD");
            assertThat(cluster.ok("config", "get").out()).contains("100mb");
        }
    }

    /// Each shard has members of both releases for a while, and its primary changes from one to the other.
    @ParameterizedTest
    @ValueSource(strings = {"--shards 3", "--durability lossless", "--shards 1"})
    void givenJsonDocumentsUnderLoad_whenUpgraded_thenNoWriteIsLostAndAllCopiesAreEqual(
            String options) throws Exception {
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        Path node = program(FIRST_WITH_JSON);
        try (var cluster = new TestCluster(temp, node, options.split(" "))) {
            runOld(FIRST_WITH_JSON, cluster, node, cluster.upArguments());
            try (var load = documentLoad(cluster, acknowledged)) {
                load.awaitWrites(200);
                endControlPlane(cluster);
                cluster.up();
                assertAllRun(FIRST_WITH_JSON, cluster);
                DunlinNode.program(temp);
                cluster.ok("restart", "--yes", "--settle", "1");
                assertThat(nodesRunning(FIRST_WITH_JSON, cluster)).isZero();
                load.awaitWrites(100);
                load.stop();

                assertThat(missing(acknowledged, key -> recordedValues(load, key))).isEmpty();
            }
            assertThat(cluster.ok("compare").out()).endsWith("EQUAL\n").doesNotContain(" 0 keys");
        }
    }

    private static WriteLoad documentLoad(TestCluster cluster, Set<String> acknowledged) {
        return new WriteLoad(
                RedisURI.builder().withHost("127.0.0.1").withPort(cluster.port(0)),
                (commands, key, value) -> {
                    String reply =
                            commands.eval(
                                    JSON_WRITES, ScriptOutputType.VALUE, new String[] {key}, value);
                    acknowledged.add(key + " " + value);
                    return reply;
                });
    }

    private static List<String> recordedValues(WriteLoad load, String key) {
        String json =
                load.connection()
                        .sync()
                        .eval(
                                "return redis.call('JSON.GET', KEYS[1], '$.values[*]') or ''",
                                ScriptOutputType.VALUE,
                                key);
        return List.of(json.split("\\D", -1));
    }

    private static void assertAllRun(String release, TestCluster cluster) {
        assertThat(nodesRunning(release, cluster)).isEqualTo(cluster.status().get("nodes").size());
    }

    private static long nodesRunning(String release, TestCluster cluster) {
        // Nodes report their commit from 1.0.0 on.
        String field =
                release.equals(FIRST_WITH_LOSSLESS)
                        ? "dunlin_version:0.1.0"
                        : "dunlin_commit:" + release;
        return cluster.ok("call", "INFO", "server")
                .out()
                .lines()
                .filter(line -> line.contains(field))
                .count();
    }

    private static void endControlPlane(TestCluster cluster) throws Exception {
        for (ManagedProcess process : cluster.state().processes()) {
            if (process.kind() != ManagedProcess.Kind.NODE) {
                var handle = ProcessHandle.of(process.pid()).orElseThrow();
                handle.destroy();
                handle.onExit().get(WAIT_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /// {@return what the release's `clusterctl` prints}
    private static String runOld(
            String release, TestCluster cluster, Path node, String... arguments) throws Exception {
        Path clusterctl = Releases.build(releases, release).resolveSibling("clusterctl");
        var program = Programs.builder(clusterctl, List.of(arguments));
        program.environment().put("DUNLIN_NODE", node.toString());
        program.environment().put("DUNLIN_DIR", cluster.directory().toString());
        return Programs.succeed(program, "");
    }

    /// No write replaces an earlier one, so none can hide a loss.
    private static WriteLoad addingLoad(TestCluster cluster, Set<String> acknowledged) {
        return new WriteLoad(
                RedisURI.builder().withHost("127.0.0.1").withPort(cluster.port(0)),
                (commands, key, value) -> {
                    commands.sadd(key, value);
                    acknowledged.add(key + " " + value);
                    return "OK";
                });
    }

    private static void assertLossless(TestCluster cluster) {
        assertThat(cluster.status().at("/durability/mode").asText()).isEqualTo("lossless");
    }

    private static Set<String> missing(TestCluster cluster, Set<String> members) {
        try (var client = RedisClusterClient.create("redis://" + cluster.address(0));
                var connection = client.connect()) {
            return missing(members, connection.sync()::smembers);
        }
    }

    /// @param members each a key, a space and one of its members
    private static Set<String> missing(
            Set<String> members, Function<String, Collection<String>> read) {
        var missing = new HashSet<>(members);
        members.stream()
                .map(member -> member.substring(0, member.indexOf(' ')))
                .distinct()
                .forEach(
                        key -> read.apply(key).forEach(found -> missing.remove(key + " " + found)));
        return missing;
    }

    /// {@return a program that runs the release's node, until [DunlinNode#program] replaces it}
    private Path program(String release) throws Exception {
        return Files.writeString(
                DunlinNode.program(temp),
                "#!/bin/sh\nexec '" + Releases.build(releases, release) + "' \"$@\"\n");
    }

    /// Restarts the replicas, and then each primary after a failover.
    ///
    /// @param halfway runs between the two
    private static void restartAll(TestCluster cluster, WriteLoad load, Runnable halfway)
            throws Exception {
        List<String> primaries = cluster.primaries();
        restartReplicas(cluster, load, primaries);
        halfway.run();
        restartPrimaries(cluster, load, primaries);
    }

    private static void restartReplicas(TestCluster cluster, WriteLoad load, List<String> primaries)
            throws Exception {
        load.awaitWrites(200);
        for (String primary : primaries) {
            restart(cluster, cluster.replicaOf(primary), ProcessHandle::destroy);
            load.awaitWrites(100);
        }
    }

    private static void restartPrimaries(
            TestCluster cluster, WriteLoad load, List<String> primaries) throws Exception {
        for (String primary : primaries) {
            cluster.ok("failover", primary, "--yes");
            restart(cluster, primary, ProcessHandle::destroy);
            load.awaitWrites(100);
        }
    }

    private static void restart(TestCluster cluster, String address, Consumer<ProcessHandle> end)
            throws Exception {
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        var process =
                ProcessHandle.of(cluster.state().hostOf(port).orElseThrow().pid()).orElseThrow();
        end.accept(process);
        process.onExit().get(WAIT_MS, TimeUnit.MILLISECONDS);
        cluster.up();
        Await.until(
                "check finds nothing",
                WAIT_MS,
                () -> cluster.cli().run("check", "--fail-on", "warn").status() == 0);
    }

    private static void assertRefusesLossless(TestCluster cluster) {
        var refused = cluster.cli().run("durability", "lossless", "--yes");

        assertThat(refused.status()).isNotZero();
        assertThat(refused.err()).contains("an older Dunlin");
    }
}
