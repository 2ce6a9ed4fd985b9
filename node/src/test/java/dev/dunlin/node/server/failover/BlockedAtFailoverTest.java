// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockedAtFailoverTest {
    /// Each failover is another chance for a tick of the node to come before or after the change of role.
    private static final int FAILOVERS = 4;

    @TempDir private Path dir;

    @Test
    void givenABlockedClient_whenItsPrimaryBecomesAReplica_thenItIsSentToTheNewPrimary()
            throws Exception {
        List<Node> nodes = TestNodes.cluster(dir, 15_000);
        try {
            for (int round = 0; round < FAILOVERS; round++) {
                Node primary = nodes.get(round % 2 == 0 ? 0 : 3);
                Node replica = nodes.get(round % 2 == 0 ? 3 : 0);
                try (var client = new RawConnection(primary.port())) {
                    assertThat(client.call("DEL", "b")).isEqualTo(":0");
                    client.send("BLPOP b 0\r\n");
                    TestNodes.awaitInfo(primary, "blocked_clients", "1");

                    assertThat(TestNodes.ask(replica, "CLUSTER", "FAILOVER")).isEqualTo("+OK");

                    assertThat(client.reply()).isEqualTo("-MOVED 3300 127.0.0.1:" + replica.port());
                    assertThat(client.call("PING")).isEqualTo("+PONG");
                }
                Await.until(
                        "the new primary serves, and the old one follows",
                        () ->
                                TestNodes.ask(replica, "DEL", "b").equals(":0")
                                        && TestNodes.isSynced(primary));
                // As in Redis, a primary ignores the request of a node that its bus does not know
                // as its replica yet.
                String follows = "slave " + TestNodes.id(replica);
                Await.until(
                        "the new primary knows its replica",
                        () -> TestNodes.ask(replica, "CLUSTER", "NODES").contains(follows));
            }
        } finally {
            nodes.forEach(Node::close);
        }
    }
}
