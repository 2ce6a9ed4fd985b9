// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of clusterctl on a cluster that starts with one shard.
@SystemTest
class OneShardClusterTest {
    @Test
    void givenOneShard_whenItFailsOverIsRestoredAndGrows_thenEveryKeyIsThere(@TempDir Path temp)
            throws Exception {
        int primaryPort = TestCluster.freePortBase();
        int sentinelPort = TestCluster.freePortBase();
        try (var cluster =
                        new TestCluster(
                                temp,
                                DunlinNode.program(temp),
                                "--shards",
                                "1",
                                "--set",
                                "primary-port=" + primaryPort,
                                "--set",
                                "replica-port=" + TestCluster.freePortBase(),
                                "--set",
                                "standalone-port=" + TestCluster.freePortBase(),
                                "--set",
                                "sentinel-port=" + sentinelPort);
                var client = RedisClient.create()) {
            cluster.up();
            JsonNode status = cluster.status();
            assertThat(status.get("findings")).isEmpty();
            assertThat(status.at("/endpoints/urls")).hasSize(3);
            assertThat(status.at("/endpoints/replicaUrls")).hasSize(3);
            assertThat(status.at("/endpoints/sentinels/2").asText())
                    .isEqualTo("127.0.0.1:" + (sentinelPort + 2));
            assertThat(cluster.cli().run("scale", "--replicas", "1", "--yes").err())
                    .contains("two nodes cannot fail over");

            var url = RedisURI.create(status.at("/endpoints/urls/2").asText() + "/3");
            try (var application = client.connect(url)) {
                application.sync().mset(Map.of("a", "1", "b", "2"));
            }
            String backups = temp.resolve("backups").toString();
            cluster.ok("backup", backups);
            cluster.ok("restore", backups, "--flush", "--yes");
            assertThat(cluster.status().at("/nodes/0/keys").asInt()).isEqualTo(2);

            try (var load = new WriteLoad(cluster.port(0))) {
                load.awaitWrites(50);
                cluster.ok("failover", cluster.address(0), "--yes");
                try (var application = client.connect(url)) {
                    assertThat(application.sync().exists("a", "b")).isEqualTo(2);
                    var plan = cluster.ok("scale", "--shards", "3", "--replicas", "0", "--dry-run");
                    assertThat(plan.out())
                            .contains(
                                    "keys of several slots", "use the primary port", "keys in db3");
                }
                var grown =
                        cluster.ok(
                                "scale",
                                "--shards",
                                "3",
                                "--replicas",
                                "0",
                                "--settle",
                                "1",
                                "--yes");
                assertThat(grown.err()).contains("keys in db3");
                load.awaitWrites(50);
                load.stop();
                assertThat(load.lostOrWrong()).isEmpty();
            }
            assertThat(cluster.primaries()).hasSize(3);
            assertThat(cluster.status().has("endpoints")).isFalse();
            assertThat(cluster.ok("config", "get", "cluster-voters").out())
                    .containsPattern("cluster-voters +primaries +all +primaries");
            var found = new ArrayList<String>();
            for (String primary : cluster.primaries()) {
                try (var node = client.connect(RedisURI.create("redis://" + primary + "/3"))) {
                    for (String key : node.sync().keys("*")) {
                        found.add(key + "=" + node.sync().get(key));
                    }
                }
            }
            assertThat(found).containsExactlyInAnyOrder("a=1", "b=2");
        }
    }

    @Test
    void givenPriorities_whenAFailoverIsPlanned_thenTheLowestIsChosenAndZeroLast(@TempDir Path temp)
            throws Exception {
        try (var cluster =
                new TestCluster(
                        temp,
                        DunlinNode.program(temp),
                        "--shards",
                        "1",
                        "--in-process",
                        "--set",
                        "primary-port=" + TestCluster.freePortBase(),
                        "--set",
                        "replica-port=0",
                        "--set",
                        "sentinel-port=0")) {
            cluster.up();
            for (int preferred : List.of(1, 2)) {
                for (int replica : List.of(1, 2)) {
                    try (var client = RedisClient.create("redis://" + cluster.address(replica));
                            var node = client.connect()) {
                        node.sync()
                                .configSet("replica-priority", replica == preferred ? "150" : "0");
                    }
                }
                for (String command :
                        List.of("failover {}", "drain {}", "restart {} --exec true")) {
                    assertThat(
                                    cluster.ok(Words.of(command + " --dry-run", cluster.address(0)))
                                            .out())
                            .as(command)
                            .contains(cluster.address(preferred))
                            .doesNotContain(cluster.address(3 - preferred));
                }
            }
        }
    }

    @Test
    void givenTwoNodes_whenStarted_thenTheLackOfFailoverMustBeAccepted(@TempDir Path temp)
            throws Exception {
        try (var cluster =
                new TestCluster(
                        temp,
                        DunlinNode.program(temp),
                        "--shards",
                        "1",
                        "--replicas",
                        "1",
                        "--accept-no-failover",
                        "--in-process",
                        "--set",
                        "primary-port=" + TestCluster.freePortBase(),
                        "--set",
                        "replica-port=" + TestCluster.freePortBase(),
                        "--set",
                        "sentinel-port=0")) {
            assertThat(
                            cluster.cli()
                                    .run(
                                            Words.of(
                                                    "up --shards 1 --replicas 1 --port-base {}",
                                                    "" + cluster.port(0)))
                                    .err())
                    .contains("two nodes cannot fail over", "--accept-no-failover");
            cluster.up();
            assertThat(cluster.status().get("findings").findValuesAsText("id"))
                    .containsExactly("NO_AUTOMATIC_FAILOVER");
            assertThat(cluster.status().at("/endpoints/urls")).hasSize(2);

            try (var client = RedisClient.create("redis://" + cluster.address(0));
                    var primary = client.connect()) {
                primary.sync().configSet("cluster-voters", "all");
            }
            assertThat(cluster.ok("status").out()).contains("VOTERS_DIFFER", "both nodes vote");
            assertThat(cluster.cli().run("restart", "--exec", "true", "--dry-run").err())
                    .contains("no majority");
        }
    }
}
