// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares our INFO section with that of redis-server, in both roles.
class ReplicationInfoTest {
    @TempDir private Path directory;

    private static List<String> names(String section) {
        return section.lines()
                .filter(line -> line.contains(":"))
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();
    }

    private static String info(FakeNode node) throws Exception {
        return info(node, ReplicationInfo.DEFAULTS);
    }

    private static String info(FakeNode node, ReplicationInfo section) throws Exception {
        StringBuilder text = new StringBuilder();
        node.run(replication -> section.write(text, replication, node.steadyMs()));
        return text.toString();
    }

    @Test
    void givenBothAsPrimary_whenAsked_thenTheFieldsAreTheSame() throws Exception {
        try (var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            assertThat(names(info(node))).isEqualTo(names(redis.ask("INFO", "replication")));
        }
    }

    @Test
    void givenBothAsReplica_whenTheLinkIsUpOrDown_thenTheFieldsAreTheSame() throws Exception {
        try (var primary = RedisServer.below(directory);
                var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            node.follow(primary.port());
            redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            Await.until("redis is up", () -> redis.info("master_link_status").equals("up"));
            Await.until("node is up", () -> node.linkState() == LinkState.CONNECTED);
            assertThat(names(info(node))).isEqualTo(names(redis.ask("INFO", "replication")));
            assertThat(info(node)).contains("role:slave", "master_link_status:up");

            primary.kill();
            Await.until("redis is down", () -> redis.info("master_link_status").equals("down"));
            Await.until("node is down", () -> node.linkState() == LinkState.CONNECT);
            assertThat(names(info(node))).isEqualTo(names(redis.ask("INFO", "replication")));
        }
    }

    @Test
    void givenAReplica_whenAsked_thenItsLineIsRediss() throws Exception {
        try (var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));
            Await.until("it is online", () -> info(node).contains("state=online"));

            assertThat(info(node))
                    .containsPattern(
                            "connected_slaves:1\r\nslave0:ip=127\\.0\\.0\\.1,port="
                                    + redis.port()
                                    + ",state=online,offset=\\d+,lag=\\d\r\n");
            var withMinimum =
                    new ReplicationInfo(100, true, true, "no-failover", 10, PeerAddresses.OF_LINKS);
            Await.until(
                    "it counts, once it has acknowledged",
                    () -> info(node, withMinimum).contains("\r\nmin_slaves_good_slaves:1\r\n"));
        }
    }
}
