// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Words;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica in a cluster syncs only from the node that the cluster names as its primary.
class PrimaryIdentityTest {
    @TempDir private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenABlankNodeAtThePrimarysAddress_whenTheReplicaReconnects_thenItKeepsDataAndHistory(
            String clusterEnabled) throws Exception {
        try (Node replica = TestNodes.clustered(dir.resolve("replica"))) {
            String port;
            try (Node primary =
                    TestNodes.clustered(dir.resolve("primary"), "shutdown-timeout", "0")) {
                port = Integer.toString(primary.port());
                addReplicationUser(primary);
                ask(replica, "CONFIG", "SET", "masteruser", "sync", "masterauth", "secret");
                ask(primary, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
                TestNodes.meet(List.of(primary, replica));
                ask(replica, "CLUSTER", "REPLICATE", TestNodes.id(primary));
                Await.until(
                        "a write is accepted", () -> ask(primary, "SET", "k", "v").equals("+OK"));
                Await.until("it is replicated", () -> ask(replica, "DBSIZE").equals(":1"));
            }
            String history = info(replica, "master_replid");

            try (Node blank =
                    TestNodes.start(
                            dir.resolve("blank"),
                            "port",
                            port,
                            "cluster-enabled",
                            clusterEnabled)) {
                addReplicationUser(blank);
                Await.until(
                        "the replica has tried",
                        () ->
                                !info(blank, "errorstat_WRONGNODE").isEmpty()
                                        || !info(blank, "sync_full").equals("0"));

                assertThat(info(blank, "sync_full")).isEqualTo("0");
                assertThat(ask(replica, "DBSIZE")).isEqualTo(":1");
                assertThat(info(replica, "master_replid")).isEqualTo(history);
            }
        }
    }

    private static void addReplicationUser(Node node) {
        assertThat(ask(node, Words.of("ACL SETUSER sync on >secret +psync +replconf +ping")))
                .isEqualTo("+OK");
    }
}
