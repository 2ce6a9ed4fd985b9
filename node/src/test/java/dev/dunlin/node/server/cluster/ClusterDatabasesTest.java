// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes of a cluster with numbered databases. The replies to compare with are those of Valkey 9.1.
class ClusterDatabasesTest {
    private static final String[] OPTIONS = {"cluster-databases", "4", "appendonly", "yes"};

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    @Test
    void givenSeveralDatabases_whenUsed_thenEachIsCountedAloneAndSlotsAreFlushedInAll()
            throws Exception {
        nodes.addAll(TestNodes.primaries(dir, OPTIONS, "0 16383"));
        try (var c = new RawConnection(nodes.getFirst().port())) {
            assertThat(c.call("SELECT", "4")).isEqualTo("-ERR DB index is out of range");
            assertThat(c.call("SELECT", "3")).isEqualTo("+OK");
            c.call("MSET", "{b}1", "one", "{b}2", "two");
            assertThat(c.call("MOVE", "{b}1", "1")).isEqualTo(":1");
            assertThat(c.call("COPY", "{b}2", "{b}3", "DB", "1")).isEqualTo(":1");
            assertThat(c.call("SWAPDB", "0", "3"))
                    .isEqualTo("-ERR SWAPDB is not allowed in cluster mode");
            assertThat(c.call("CLUSTER", "COUNTKEYSINSLOT", "3300")).isEqualTo(":1");
            assertThat(c.call("CLUSTER", "GETKEYSINSLOT", "3300", "9")).isEqualTo("[${b}2]");
            assertThat(c.call("CLUSTER", "SLOT-STATS", "SLOTSRANGE", "3300", "3300"))
                    .isEqualTo("[[:3300 [$key-count :3]]]");
            assertThat(c.call("INFO", "keyspace")).contains("db1:keys=2,").contains("db3:keys=1,");

            assertThat(c.call("CLUSTER", "FLUSHSLOT", "3300", "SYNC")).isEqualTo("+OK");

            assertThat(c.call("INFO", "keyspace")).doesNotContain("db");
            assertThat(c.call("CLUSTER", "FLUSHSLOT", "3300", "x")).isEqualTo("-ERR syntax error");
        }
    }

    @Test
    void givenKeysInSeveralDatabases_whenSlotMovesAndNodesRestart_thenNoneIsLost()
            throws Exception {
        nodes.addAll(TestNodes.primaries(dir, OPTIONS, "0 8191", "8192 16383"));
        String source = TestNodes.id(nodes.get(0));
        String target = TestNodes.id(nodes.get(1));
        String port = Integer.toString(nodes.get(1).port());
        try (var from = new RawConnection(nodes.get(0).port());
                var to = new RawConnection(nodes.get(1).port())) {
            from.call("SET", "{b}", "0");
            from.call("SELECT", "2");
            from.call("SET", "{b}", "2");
            to.call("CLUSTER", "SETSLOT", "3300", "IMPORTING", source);
            from.call("CLUSTER", "SETSLOT", "3300", "MIGRATING", target);

            // Its key of the same name in database 0 is still there.
            assertThat(from.call("MIGRATE", "127.0.0.1", port, "{b}", "2", "5000"))
                    .isEqualTo("+OK");
            assertThat(from.call("GET", "{b}")).isEqualTo("-ASK 3300 127.0.0.1:" + port);
            assertThat(from.call("CLUSTER", "SETSLOT", "3300", "NODE", target))
                    .contains("while I still hold keys for this hash slot");
            from.call("SELECT", "0");
            assertThat(from.call("GET", "{b}")).isEqualTo("$0");
            assertThat(from.call("MIGRATE", "127.0.0.1", port, "{b}", "0", "5000"))
                    .isEqualTo("+OK");
            assertThat(to.call("CLUSTER", "SETSLOT", "3300", "NODE", target)).isEqualTo("+OK");
            assertThat(from.call("CLUSTER", "SETSLOT", "3300", "NODE", target)).isEqualTo("+OK");
        }

        nodes.get(1).close();
        nodes.set(1, TestNodes.clustered(dir.resolve("node1"), (Object[]) OPTIONS));

        try (var c = new RawConnection(nodes.get(1).port())) {
            Await.until("it serves", () -> c.call("GET", "{b}").equals("$0"));
            c.call("SELECT", "2");
            assertThat(c.call("GET", "{b}")).isEqualTo("$2");
        }
    }

    @Test
    void givenReplica_whenPrimaryUsesSeveralDatabases_thenItHasTheSame() throws Exception {
        nodes.addAll(TestNodes.primaries(dir, OPTIONS, "0 16383"));
        Node primary = nodes.getFirst();
        try (var c = new RawConnection(primary.port())) {
            c.call("SELECT", "1");
            c.call("SET", "{b}before", "1");
        }
        Node replica = nodes.keep(TestNodes.clustered(dir.resolve("replica"), (Object[]) OPTIONS));
        TestNodes.meet(nodes);
        TestNodes.beginToReplicate(replica, primary);
        try (var c = new RawConnection(primary.port())) {
            c.call("SELECT", "3");
            c.call("SET", "{b}after", "3");
            c.call("SET", "a", "3");
            Await.until("it follows", () -> c.call("WAIT", "1", "100").equals(":1"));
            assertThat(ask(replica, "INFO", "keyspace"))
                    .contains("db1:keys=1,")
                    .contains("db3:keys=2,");

            c.call("CLUSTER", "FLUSHSLOT", "3300");

            assertThat(c.call("WAIT", "1", "10000")).isEqualTo(":1");
            assertThat(ask(replica, "INFO", "keyspace"))
                    .doesNotContain("db1:")
                    .contains("db3:keys=1,");
        }
    }
}
