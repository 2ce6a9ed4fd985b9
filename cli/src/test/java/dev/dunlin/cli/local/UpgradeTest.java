// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades a cluster of the previous release node by node, as upgrading.md describes it, and rolls it back.
@Tag(Repetition.TAG)
@SystemTest
class UpgradeTest {
    /// No write replaces an earlier one, so none can hide a loss. It is JSON, because a node accepts that only while all its peers announce it.
    private static final String APPEND =
            """
            redis.call('JSON.SET', KEYS[1], '$', '[]', 'NX')
            redis.call('JSON.ARRAPPEND', KEYS[1], '$', ARGV[1])
            return 'OK'
            """;

    private static final String READ = "return redis.call('JSON.GET', KEYS[1]) or ''";

    @TempDir private static Path releases;
    @TempDir private Path temp;

    /// The values of each key.
    private final Map<String, Set<String>> acknowledged = new ConcurrentHashMap<>();

    /// The release's own `clusterctl` and control plane create the cluster, and run it again at the end.
    @ParameterizedTest
    @ValueSource(strings = {"--shards 3", "--durability lossless", "--shards 1"})
    void givenAReleaseUnderLoad_whenRestartUpgradesItAndRollsItBack_thenNoWriteIsLost(
            String options) throws Exception {
        Path old = Releases.build(releases, Releases.PREVIOUS);
        try (var cluster = new TestCluster(temp, Releases.program(temp, old), options.split(" "))) {
            Releases.clusterctl(old, cluster, cluster.upArguments());
            String mode = durability(cluster);
            try (var load = load(cluster)) {
                load.awaitWrites(200);
                cluster.restartControlPlane();
                assertAllAreOld(cluster);
                DunlinNode.program(temp);
                cluster.ok("restart", "--yes", "--settle", "1");
                assertThat(oldNodes(cluster)).isZero();
                assertThat(durability(cluster)).isEqualTo(mode);
                cluster.ok("config", "set", "maxmemory=100mb", "--yes");
                assertThat(cluster.ok("name", "shop").out()).contains("Name     shop");

                Releases.program(temp, old);
                cluster.ok("restart", "--yes", "--settle", "1");
                load.awaitWrites(100);
                load.stop();
                assertThat(load.failures()).noneMatch(failure -> failure.contains("JSON"));
            }
            assertAllAreOld(cluster);
            cluster.ok("down");
            Releases.clusterctl(old, cluster, cluster.upArguments());

            assertThat(Releases.clusterctl(old, cluster, "config", "get")).contains("100mb");
            assertThat(durability(cluster)).isEqualTo(mode);
            assertThat(lost(cluster)).isEmpty();
        }
    }

    private static String durability(TestCluster cluster) {
        return cluster.status().at("/durability/mode").asText("async");
    }

    private static void assertAllAreOld(TestCluster cluster) {
        assertThat(oldNodes(cluster)).isEqualTo(cluster.status().get("nodes").size());
    }

    private static long oldNodes(TestCluster cluster) {
        return cluster.ok("call", "INFO", "server")
                .out()
                .lines()
                .filter(line -> line.contains("dunlin_commit:" + Releases.PREVIOUS))
                .count();
    }

    private WriteLoad load(TestCluster cluster) {
        return new WriteLoad(
                RedisURI.builder().withHost("127.0.0.1").withPort(cluster.port(0)),
                (commands, key, value) -> {
                    String reply =
                            commands.eval(
                                    APPEND, ScriptOutputType.VALUE, new String[] {key}, value);
                    acknowledged.computeIfAbsent(key, _ -> new HashSet<>()).add(value);
                    return reply;
                });
    }

    /// {@return the acknowledged values that are missing, by key}
    private Map<String, Set<String>> lost(TestCluster cluster) {
        var lost = new TreeMap<String, Set<String>>();
        try (var client = RedisClusterClient.create("redis://" + cluster.address(0));
                var connection = client.connect()) {
            acknowledged.forEach((key, values) -> {
                String json = connection.sync().eval(READ, ScriptOutputType.VALUE, key);
                var missing = new HashSet<>(values);
                List.of(json.split("\\D", -1)).forEach(missing::remove);
                if (!missing.isEmpty()) {
                    lost.put(key, missing);
                }
            });
        }
        return lost;
    }
}
