// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lifecycle;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.follow;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.server.Freeze;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// SHUTDOWN over sockets, with our own replicas and with redis-server as replica.
class ShutdownTest {
    @TempDir private Path dir;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SHUTDOWN X | -ERR syntax error",
                "SHUTDOWN SAVE NOSAVE | -ERR syntax error",
                "SHUTDOWN ABORT NOW | -ERR syntax error",
                "SHUTDOWN ABORT | -ERR No shutdown in progress."
            })
    void givenWhatCannotBe_whenAsked_thenRedissErrorAndTheNodeServesOn(String command, String error)
            throws Exception {
        try (Node node = TestNodes.start(dir)) {
            assertThat(ask(node, command.split(" "))).isEqualTo(error);
            assertThat(ask(node, "SET", "k", "v")).isEqualTo("+OK");
            assertThat(node.shutDown()).isNotDone();
        }
    }

    @ParameterizedTest
    @CsvSource({"NOSAVE", "NOW", "FORCE"})
    void givenNoReplicas_whenShutDown_thenTheNodeEndsAtOnce(String option) throws Exception {
        Node node = TestNodes.start(dir);
        try (var c = new RawConnection(node.port())) {
            c.send("SHUTDOWN " + option + "\r\n");
            Await.until("it has ended", 9_000, () -> node.shutDown().isDone());
            node.close();
            assertThat(c.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void givenWritesUnderWay_whenShutDown_thenTheReplicaHasEachAcknowledgedOne() throws Exception {
        Node primary = TestNodes.start(dir.resolve("p"), "repl-diskless-sync-delay", "0");
        try (Node replica = TestNodes.start(dir.resolve("r"));
                var redis = RedisServer.below(dir)) {
            follow(replica, primary.port());
            redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            Await.until("redis is synced", () -> redis.info("master_link_status").equals("up"));
            try (var c = new RawConnection(primary.port())) {
                for (int i = 0; i < 2000; i++) {
                    assertThat(c.call("SET", "k" + i, "v")).isEqualTo("+OK");
                }
                c.send("SHUTDOWN\r\n");
                Await.until("it has ended", 9_000, () -> primary.shutDown().isDone());
                primary.close();
            }
            assertThat(ask(replica, "DBSIZE")).isEqualTo(":2000");
            assertThat(redis.ask("DBSIZE")).isEqualTo("2000");
        } finally {
            primary.close();
        }
    }

    @Test
    void givenReplicaThatHangs_whenShutDownIsAborted_thenWritesGoOn() throws Exception {
        // The machine's clock was set back by an hour, which must not change how long it waits.
        try (Node primary =
                        TestNodes.start(
                                dir.resolve("p"),
                                () -> System.currentTimeMillis() - 3_600_000,
                                "repl-diskless-sync-delay 0");
                Node replica = TestNodes.start(dir.resolve("r"))) {
            follow(replica, primary.port());
            try (var asking = new RawConnection(primary.port());
                    var writing = new RawConnection(primary.port());
                    var aborting = new RawConnection(primary.port());
                    var _ = new Freeze(replica)) {
                writing.call("SET", "a", "1");
                asking.send("SHUTDOWN\r\n");
                Await.until(
                        "shutdown is under way",
                        9_000,
                        () ->
                                aborting.call("INFO", "server")
                                        .contains("\r\nshutdown_in_milliseconds:"));
                assertThat(TestNodes.info(primary, "shutdown_in_milliseconds"))
                        .as("at most shutdown-timeout")
                        .matches("10000|\\d{1,4}");
                assertThat(aborting.call("SHUTDOWN", "ABORT")).isEqualTo("+OK");

                assertThat(asking.reply()).isEqualTo("-ERR Errors trying to SHUTDOWN. Check logs.");
                assertThat(writing.call("SET", "a", "2")).isEqualTo("+OK");
                assertThat(asking.call("GET", "a")).isEqualTo("$2");
                assertThat(primary.shutDown()).isNotDone();
            }
        }
    }

    @Test
    void givenReplicaThatHangs_whenTheTimeIsUp_thenTheNodeEndsAllTheSame() throws Exception {
        Node primary =
                TestNodes.start(
                        dir.resolve("p"), "repl-diskless-sync-delay 0", "shutdown-timeout 1");
        try (Node replica = TestNodes.start(dir.resolve("r"))) {
            follow(replica, primary.port());
            try (var _ = new Freeze(replica);
                    var asking = new RawConnection(primary.port())) {

                asking.call("SET", "a", "1");
                asking.send("SHUTDOWN\r\n");
                Await.until("it has ended", 9_000, () -> primary.shutDown().isDone());
            }
        } finally {
            primary.close();
        }
    }

    /// Until the first base is written, the data is not on disk.
    @Test
    void givenAnAppendOnlyFileThatIsBeingMade_whenShutDown_thenTheNodeEndsOnlyWithIt()
            throws Exception {
        Node node = TestNodes.start(dir, "save", "");
        try (var c = new RawConnection(node.port())) {
            c.call("SET", "k", "v");
            c.send("CONFIG SET appendonly yes\r\nSHUTDOWN\r\n");
            assertThat(c.reply()).isEqualTo("+OK");
            assertThat(c.reply()).isEqualTo("-ERR Errors trying to SHUTDOWN. Check logs.");
            assertThat(c.call("GET", "k")).isEqualTo("$v");

            node.signal(Directives.SHUTDOWN_ON_SIGTERM);
            node.awaitDrained();
        }
        node.close();
        try (Node again = TestNodes.start(dir, "save", "", "appendonly yes")) {
            Await.until("it has the key", () -> ask(again, "GET", "k").equals("$v"));
        }
    }
}
