// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lossless;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.FaultyDisk;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the clients of a lossless primary get when it is replaced while it is alive.
@SystemTest
class InDoubtRepliesTest {
    private final TestShard shard = new TestShard();
    private final FaultyDisk disk = shard.disks.getFirst();

    private Node old() {
        return shard.nodes.getFirst();
    }

    @BeforeEach
    void form(@TempDir Path dir) throws Exception {
        shard.form(
                dir,
                3000,
                _ -> List.of("appendonly yes", "appendfsync always", "enable-debug-command yes"));
        Await.until(
                "all nodes are in sync",
                () ->
                        TestNodes.line(old(), "CLUSTER DURABILITY LOSSLESS").equals("+OK")
                                && shard.nodes.stream()
                                        .allMatch(InDoubtRepliesTest::knowsAllMembers)
                                && TestNodes.line(old(), "SET kept old").equals("+OK"));
    }

    private static boolean knowsAllMembers(Node node) {
        return TestNodes.info(node, "durability_mode").equals("lossless")
                && TestNodes.info(node, "durability_members").split(",", -1).length == 3;
    }

    @AfterEach
    void close() throws Exception {
        disk.syncMayEnd.countDown();
        shard.close();
    }

    @Test
    void givenWritersAtThePrimaryPorts_whenThePrimarysDiskHangs_thenTheyAreAnsweredAndThenClosed()
            throws Exception {
        try (var direct = new RawConnection(shard.primaryPorts.getFirst());
                var relayed = new RawConnection(shard.primaryPorts.get(1))) {
            direct.call("PING");
            relayed.call("PING");
            disk.syncMayEnd = new CountDownLatch(1);

            direct.send("INCR a\r\nINCR a\r\n");
            relayed.send("INCR b\r\n");

            assertThat(direct.untilClosed()).isEqualTo(":1\r\n:2\r\n");
            assertThat(relayed.untilClosed()).isEqualTo(":1\r\n");
            assertThat(shard.isPrimary(0)).isFalse();
        }
    }

    @Test
    void
            givenWritesOnBothSidesOfTheFork_whenTheNewPrimaryCommits_thenTheConnectionClosesBetweenThem()
                    throws Exception {
        shard.nodes.forEach(node -> TestNodes.line(node, "CONFIG SET cluster-node-timeout 300000"));
        Await.until("it serves", () -> TestNodes.line(old(), "SET kept old").equals("+OK"));
        Node next = shard.nodes.get(1);
        // The outcome does not wait for the full sync.
        TestNodes.line(next, "CONFIG SET repl-diskless-sync-delay 1000");
        disk.syncMayEnd = new CountDownLatch(1);
        try (var writer = new RawConnection(old().port());
                var reader = new RawConnection(old().port())) {
            writer.send("INCR survives\r\nGET kept\r\n");
            for (Node replica : shard.nodes.subList(1, 3)) {
                Await.until(
                        "it has the write", () -> TestNodes.line(replica, "DBSIZE").equals(":2"));
            }
            cutReplication();
            writer.send("SET kept undone\r\n");
            Await.until(
                    "it has run",
                    () ->
                            TestNodes.line(old(), "INFO commandstats")
                                    .contains("cmdstat_set:calls=1,"));
            reader.send("GET kept\r\n");
            Await.until(
                    "both wait",
                    () ->
                            TestNodes.line(old(), "CLIENT LIST").split("wait=commit", -1).length
                                    == 3);

            TestNodes.line(next, "CLUSTER FAILOVER FORCE");

            assertThat(writer.untilClosed()).isEqualTo(":1\r\n$3\r\nold\r\n");
            assertThat(reader.untilClosed()).isEmpty();
            assertThat(TestNodes.line(next, "GET kept")).isEqualTo("$old");
        }
    }

    /// The replicas cannot sync again, and the statistics are reset.
    private void cutReplication() {
        TestNodes.line(old(), "ACL SETUSER default -psync -sync");
        TestNodes.line(old(), "CLIENT KILL TYPE replica");
        TestNodes.line(old(), "CONFIG RESETSTAT");
    }

    @Test
    void givenAPrimaryThatHearsNobody_whenItsMessagesStillArrive_thenAReplicaTakesOver() {
        TestNodes.line(old(), "DEBUG DROP-CLUSTER-PACKET-FILTER -2");

        Await.until(
                "a replica serves",
                () ->
                        shard.nodes.subList(1, 3).stream()
                                .anyMatch(node -> TestNodes.line(node, "GET kept").equals("$old")));

        TestNodes.line(old(), "DEBUG DROP-CLUSTER-PACKET-FILTER -1");
        Await.until("it follows", () -> !shard.isPrimary(0));
    }
}
