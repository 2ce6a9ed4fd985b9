// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.FaultyDisk;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The old primary answers each command that it has run during a planned failover, and keeps its connections.
class RepliesAtFailoverTest {
    private static final int FAILOVERS = 4;

    /// Keeps the loop busy, so that the bus is likely to change the node's role while a read runs.
    private static final String SLOW_READ =
            "for i = 1, 20000 do redis.call('GET', KEYS[1]) end return 1";

    @TempDir private Path dir;
    @AutoClose final TestShard shard = new TestShard();
    @AutoClose final Opened<Node> nodes = new Opened<>();
    private final FaultyDisk disk = new FaultyDisk();

    @ParameterizedTest
    @ValueSource(strings = {"async", "lossless"})
    void givenAReader_whenItsPrimaryBecomesAReplica_thenItGetsAllRepliesAndThenMoved(String mode)
            throws Exception {
        shard.form(dir, 60_000, _ -> List.of("appendonly yes"));
        Node first = shard.nodes.getFirst();
        Await.until(
                "the shard is in this mode",
                () ->
                        line(first, "CLUSTER DURABILITY " + mode).equals("+OK")
                                && TestNodes.info(first, "durability_mode").equals(mode));
        for (int round = 0; round < FAILOVERS; round++) {
            Node primary = shard.nodes.get(round % 2);
            Node replica = shard.nodes.get(1 - round % 2);
            Await.until(
                    "the primary serves, and both replicas have its write",
                    () -> isReplicated(primary));
            if (mode.equals("lossless")) {
                Await.until("the replica may be promoted", () -> isInSync(replica, primary));
            }
            try (var reader = new RawConnection(primary.port());
                    var operator = new RawConnection(replica.port())) {
                String reply = reader.call("EVAL_RO", SLOW_READ, "1", "b");
                long endNs = System.nanoTime() + Duration.ofMinutes(1).toNanos();

                operator.send("CLUSTER FAILOVER\r\n");
                while (reply.equals(":1") && System.nanoTime() < endNs) {
                    reply = reader.call("EVAL_RO", SLOW_READ, "1", "b");
                }

                assertThat(operator.reply()).isEqualTo("+OK");
                assertThat(reply).isEqualTo("-MOVED 3300 127.0.0.1:" + replica.port());
            }
        }
    }

    private static boolean isReplicated(Node primary) {
        try (var writer = new RawConnection(primary.port())) {
            return writer.call("SET", "b", "1").equals("+OK")
                    && writer.call("WAIT", "2", "100").equals(":2");
        }
    }

    /// A replica acknowledges writes before it joins the in-sync set, and learns of that later than its primary.
    private static boolean isInSync(Node replica, Node primary) {
        return TestNodes.info(primary, "durability_members").split(",", -1).length == 3
                && TestNodes.info(replica, "durability_version")
                        .equals(TestNodes.info(primary, "durability_version"))
                && TestNodes.info(replica, "durability_primary").equals(TestNodes.id(primary))
                && TestNodes.info(replica, "durability_in_sync").equals("1");
    }

    @Test
    void givenAWriteThatWaitsForTheDisk_whenAFailoverBegins_thenItIsAnsweredFirst()
            throws Exception {
        formCluster(120_000);
        try (var writer = writeWithoutSync()) {
            assertThat(line(nodes.get(3), "CLUSTER FAILOVER")).isEqualTo("+OK");
            assertThat(writer.hasReplyWithin(1000)).isFalse();

            disk.syncMayEnd.countDown();

            assertThat(writer.reply()).isEqualTo("+OK");
            Await.until("the replica has it", () -> line(nodes.get(3), "GET b").equals("$1"));
        } finally {
            disk.syncMayEnd.countDown();
        }
    }

    @Test
    void givenADiskThatHangs_whenAFailoverBegins_thenItSucceedsAndTheWriteIsNotAnswered()
            throws Exception {
        formCluster(10_000);
        try (var writer = writeWithoutSync()) {
            assertThat(line(nodes.get(3), "CLUSTER FAILOVER")).isEqualTo("+OK");

            TestNodes.awaitInfo(nodes.get(3), "role", "master");
            assertThat(writer.untilClosed()).isEmpty();
        } finally {
            disk.syncMayEnd.countDown();
        }
    }

    /// The first node has the faulty disk, and the fourth is its replica.
    private void formCluster(int failoverTimeoutMs) throws Exception {
        List<String> common =
                List.of(
                        "cluster-enabled yes",
                        "cluster-node-timeout 60000",
                        "cluster-manual-failover-timeout " + failoverTimeoutMs);
        var settings = TestNodes.settings(dir, common, "appendonly yes", "appendfsync always");
        nodes.add(TestNodes.ready(Node.start(settings, () -> {}, disk, InstantSource.system())));
        for (int i = 1; i < 6; i++) {
            nodes.add(TestNodes.ready(dir.resolve("node" + i), common));
        }
        TestNodes.formCluster(nodes);
        TestNodes.awaitLink(nodes.get(3));
    }

    /// {@return a client whose write has run, and cannot be synced}
    private RawConnection writeWithoutSync() {
        Node primary = nodes.getFirst();
        Await.until("the primary serves", () -> line(primary, "DEL b").equals(":0"));
        disk.syncMayEnd = new CountDownLatch(1);
        var writer = new RawConnection(primary.port()).send("SET b 1\r\n");
        Await.until("the replica has it", () -> line(nodes.get(3), "DBSIZE").equals(":1"));
        return writer;
    }
}
