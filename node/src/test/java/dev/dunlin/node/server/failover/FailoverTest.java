// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.follow;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Freeze;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// FAILOVER over sockets: between two nodes of ours, and to and from redis-server.
class FailoverTest {
    @TempDir private Path dir;
    @AutoClose private Node one;
    @AutoClose private Node two;

    @BeforeEach
    void start() throws Exception {
        one = TestNodes.start(dir.resolve("one"), "repl-diskless-sync-delay 0");
        two = TestNodes.start(dir.resolve("two"), "repl-diskless-sync-delay 0");
    }

    private static void handedOver(Node from, Node to) {
        Await.until(
                "roles have changed",
                () ->
                        TestNodes.info(to, "role").equals("master")
                                && TestNodes.info(from, "role").equals("slave")
                                && TestNodes.info(from, "master_link_status").equals("up")
                                && TestNodes.info(from, "master_failover_state")
                                        .equals("no-failover"));
    }

    @Test
    void givenTwoNodes_whenRolesAreHandedToAndFro_thenNoWriteAndNoFullSyncIsNeeded()
            throws Exception {
        follow(two, one.port());
        Node primary = one;
        Node replica = two;
        int written = 0;
        for (int turn = 0; turn < 4; turn++) {
            for (int i = 0; i < 300; i++) {
                assertThat(ask(primary, "SET", "k" + written++, "v")).isEqualTo("+OK");
            }
            assertThat(ask(primary, "FAILOVER")).isEqualTo("+OK");
            handedOver(primary, replica);
            Node before = primary;
            primary = replica;
            replica = before;
            assertThat(ask(primary, "DBSIZE")).isEqualTo(":" + written);
            assertThat(ask(replica, "SET", "x", "y")).startsWith("-READONLY You can't write");
        }
        assertThat(TestNodes.info(one, "sync_full")).isEqualTo("1");
        assertThat(TestNodes.info(two, "sync_full")).isEqualTo("0");
        // Between Redis nodes a hand-over is a partial sync too.
        assertThat(TestNodes.info(two, "sync_partial_ok")).isEqualTo("2");
    }

    @Test
    void givenClientThatWrites_whenTheRoleIsHandedOver_thenItWaitsAndIsRefused() throws Exception {
        follow(two, one.port());
        try (var freeze = new Freeze(two);
                var writing = new RawConnection(one.port());
                var operator = new RawConnection(one.port())) {
            writing.call("SET", "a", "1");
            assertThat(operator.call("FAILOVER")).isEqualTo("+OK");
            assertThat(TestNodes.info(one, "master_failover_state")).isEqualTo("waiting-for-sync");
            assertThat(operator.call("FAILOVER")).isEqualTo("-ERR FAILOVER already in progress.");
            assertThat(operator.call("REPLICAOF", "NO", "ONE"))
                    .isEqualTo("-ERR REPLICAOF not allowed while failing over.");
            writing.send("SET a 2\r\n");
            assertThat(operator.call("GET", "a")).isEqualTo("$1");
            freeze.end();

            assertThat(writing.reply())
                    .isEqualTo("-READONLY You can't write against a read only replica.");
            handedOver(one, two);
            assertThat(ask(two, "GET", "a")).isEqualTo("$1");
        }
    }

    @Test
    void givenTargetThatHangs_whenAbortedOrTimedOut_thenThePrimaryStaysAndWritesGoOn()
            throws Exception {
        follow(two, one.port());
        try (var _ = new Freeze(two);
                var writing = new RawConnection(one.port());
                var operator = new RawConnection(one.port())) {
            writing.call("SET", "a", "1");
            assertThat(operator.call("FAILOVER")).isEqualTo("+OK");
            writing.send("SET a 2\r\n");
            assertThat(operator.call("FAILOVER", "ABORT")).isEqualTo("+OK");
            assertThat(writing.reply()).isEqualTo("+OK");
            assertThat(operator.call("FAILOVER", "TIMEOUT", "200")).isEqualTo("+OK");
            assertThat(writing.call("SET", "a", "3")).isEqualTo("+OK");
            assertThat(TestNodes.info(one, "role")).isEqualTo("master");
            assertThat(TestNodes.info(one, "master_failover_state")).isEqualTo("no-failover");
        }
    }

    @Test
    void givenTargetThatRefuses_whenForced_thenThePrimaryTakesItsRoleBack() throws Exception {
        follow(two, one.port());
        String port = Integer.toString(two.port());
        assertThat(ask(two, "REPLICAOF", "NO", "ONE")).isEqualTo("+OK");
        ask(one, "SET", "a", "1");
        // The target may still be on the list of replicas or not; in
        // either case it does not take over.
        String answer = ask(one, "FAILOVER", "TO", "127.0.0.1", port, "FORCE", "TIMEOUT", "100");
        assertThat(answer).startsWith(answer.startsWith("+") ? "+OK" : "-ERR FAILOVER ");
        Await.until("primary serves writes", () -> ask(one, "SET", "a", "2").equals("+OK"));
        assertThat(TestNodes.info(one, "role")).isEqualTo("master");
    }

    @Test
    void givenRedisServer_whenTheRoleGoesThereAndBack_thenBothHaveAllData() throws Exception {
        try (var redis = RedisServer.below(dir)) {
            redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(one.port()));
            Await.until("link is up", () -> redis.info("master_link_status").equals("up"));
            for (int i = 0; i < 500; i++) {
                ask(one, "SET", "k" + i, "v");
            }
            assertThat(ask(one, "FAILOVER", "TO", "127.0.0.1", Integer.toString(redis.port())))
                    .isEqualTo("+OK");
            Await.until(
                    "redis is the primary",
                    () ->
                            redis.info("role").equals("master")
                                    && TestNodes.info(one, "master_link_status").equals("up"));
            assertThat(redis.ask("DBSIZE")).isEqualTo("500");
            assertThat(redis.info("sync_full")).isEqualTo("0");
            assertThat(redis.info("sync_partial_ok")).isEqualTo("1");
            redis.ask("SET", "there", "1");

            assertThat(redis.ask("FAILOVER")).isEqualTo("OK");
            Await.until(
                    "we are the primary again",
                    () ->
                            TestNodes.info(one, "role").equals("master")
                                    && redis.info("master_link_status").equals("up"));
            assertThat(ask(one, "DBSIZE")).isEqualTo(":501");
            assertThat(redis.info("master_failover_state")).isEqualTo("no-failover");
        }
    }

    @Test
    void givenWhatCannotBe_whenAsked_thenRedissErrors() throws Exception {
        String[] commands = {
            "FAILOVER",
            "FAILOVER ABORT",
            "FAILOVER TO a",
            "FAILOVER TO a 1 FORCE",
            "FAILOVER TIMEOUT x",
            "FAILOVER TIMEOUT 0",
            "FAILOVER ABORT TIMEOUT 1",
            "FAILOVER TIMEOUT 100 TIMEOUT 100",
            "FAILOVER TO h x",
            "FAILOVER TO h 70000",
            "FAILOVER TO a 1 ABORT",
            "FAILOVER FORCE FORCE"
        };
        try (var redis = RedisServer.below(dir);
                var c = new RawConnection(one.port())) {
            for (String command : commands) {
                assertThat(c.call(command.split(" ")))
                        .as(command)
                        .isEqualTo(redis.ask(command.split(" ")));
            }
        }
        try (Node clustered = TestNodes.start(dir.resolve("cluster"), "cluster-enabled", "yes")) {
            Await.until(
                    "joined",
                    10_000,
                    () ->
                            ask(clustered, "FAILOVER")
                                    .equals(
                                            "-ERR FAILOVER not allowed in cluster mode. Use CLUSTER"
                                                    + " FAILOVER command instead."));
        }
    }

    private static String waitInTransaction(RawConnection c) {
        c.call("MULTI");
        c.call("WAIT", "5", "0");
        return c.call("EXEC");
    }

    @Test
    void givenWaitInTransaction_whenExecuted_thenItCountsWithoutWaiting() throws Exception {
        try (var c = new RawConnection(one.port())) {
            assertThat(c.call("MULTI")).isEqualTo("+OK");
            assertThat(c.call("WAIT", "1", "0")).isEqualTo("+QUEUED");
            assertThat(c.call("EXEC")).isEqualTo("[:0]");
            follow(two, one.port());
            c.call("SET", "a", "1");
            assertThat(c.call("WAIT", "1", "10000")).isEqualTo(":1");
            // Wait until the replica has confirmed everything that this connection has seen.
            Await.until("counted", 10_000, () -> waitInTransaction(c).equals("[:1]"));
            c.call("MULTI");
            c.call("SET", "a", "2");
            c.call("WAIT", "5", "0");
            // The transaction's own writes are not in the log yet, so only those before it count.
            assertThat(c.call("EXEC")).isEqualTo("[+OK :1]");
        }
    }
}
