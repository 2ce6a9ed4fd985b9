// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.testkit.Shortage;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One class gets no buffers. The work that needs them may fail, but it ends, and the node goes on. [ReplicationShortageTest] reaches such
/// places only by chance.
@SystemTest
@ExpectedErrors("Error trying to save the DB")
class FailedAllocationTest {
    @TempDir private static Path dir;
    private static Path shortage;
    private static ServerProcess node;

    @BeforeAll
    static void start() throws IOException {
        shortage = dir.resolve("shortage");
        node =
                ServerProcess.standalone(
                        List.of("-Xmx128m", "-XX:AOTMode=off", Shortage.option(shortage)),
                        dir,
                        "--appendonly yes",
                        "--repl-diskless-sync no",
                        "--notify-keyspace-events KEA");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void reset() throws IOException {
        Files.deleteIfExists(shortage);
        if (!node.answers()) {
            node.kill();
            node.startAgain();
        }
    }

    @Test
    void givenNoBufferForASnapshot_whenSaved_thenTheSaveFailsAndALaterOneSucceeds()
            throws IOException {
        Shortage.failOnlyIn("RdbWriter", shortage);

        try (var c = new RawConnection(node.port())) {
            // Before it tries again, a save disconnects the largest client.
            assertThat(c.call("CLIENT", "NO-EVICT", "ON")).isEqualTo("+OK");
            assertThat(c.call("SAVE")).startsWith("-ERR");
            assertThat(c.call("BGSAVE")).isEqualTo("+Background saving started");
            awaitInfo("rdb_last_bgsave_status", "err");
            assertThat(c.call("SHUTDOWN", "SAVE")).startsWith("-ERR");
        }

        Files.delete(shortage);
        assertThat(node.ask("SAVE")).isEqualTo("+OK");
    }

    @Test
    void givenNoBufferForASnapshot_whenRewritten_thenTheRewriteFailsAndALaterOneSucceeds()
            throws IOException {
        Shortage.failOnlyIn("RdbWriter", shortage);

        assertThat(node.ask("BGREWRITEAOF")).startsWith("+");
        awaitInfo("aof_last_bgrewrite_status", "err");

        Files.delete(shortage);
        assertThat(node.ask("BGREWRITEAOF")).startsWith("+");
        awaitInfo("aof_last_bgrewrite_status", "ok");
    }

    @Test
    void givenNoBufferForASnapshot_whenAReplicaSyncs_thenOnlyTheReplicaIsDropped()
            throws IOException {
        assertSyncFails("RdbWriter");
    }

    @Test
    void givenNoBufferToReadTheSyncsFile_whenAReplicaSyncs_thenOnlyTheReplicaIsDropped()
            throws IOException {
        assertSyncFails("SpoolFile");
    }

    private static void assertSyncFails(String className) throws IOException {
        Shortage.failOnlyIn(className, shortage);
        try (var replica = new RawConnection(node.port())) {
            assertThat(replica.send("SYNC\r\n").untilClosed()).doesNotContain("REDIS");
        }
        assertThat(node.answers()).isTrue();
    }

    @Test
    void givenNoBufferForArguments_whenAScriptWrites_thenItRunsToItsEnd() throws IOException {
        Shortage.failOnlyIn("ScriptCalls", shortage);

        assertThat(node.ask("EVAL", "redis.call('incr','n') return redis.call('incr','n')", "0"))
                .isEqualTo(":2");
    }

    @Test
    void givenNoBufferToFormatAnEvent_whenAKeyIsWritten_thenTheEventArrives() throws IOException {
        try (var subscriber = subscriber("__keyevent@0__:set")) {
            Shortage.failOnlyIn("EventChannels", shortage);
            String key = "k".repeat(1000);

            assertThat(node.ask("SET", key, "v")).isEqualTo("+OK");
            assertThat(subscriber.reply()).endsWith(key + "]");
        }
    }

    @Test
    void givenNoBufferToSendAnEvent_whenAKeyIsWritten_thenOnlyItsSubscriberIsDisconnected()
            throws IOException {
        try (var subscriber = subscriber("__keyevent@0__:set");
                var other = subscriber("news")) {
            Shortage.failOnlyIn("Bodies", shortage);

            assertThat(node.ask("SET", "k", "v")).isEqualTo("+OK");
            assertThat(subscriber.untilClosed()).isEmpty();
            assertThat(other.call("PING")).contains("pong");
        }
    }

    @Test
    void givenNoBufferForAMonitor_whenATransactionWrites_thenOnlyTheMonitorIsDisconnected()
            throws IOException {
        try (var monitor = new RawConnection(node.port());
                var c = new RawConnection(node.port())) {
            c.send("MULTI\r\nSET a 1\r\nSET b 2\r\n").skipReplies(3);
            assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
            Shortage.failOnlyIn("Monitors", shortage);

            assertThat(c.call("EXEC")).isEqualTo("[+OK +OK]");
            assertThat(monitor.untilClosed()).isEmpty();
        }
    }

    private static RawConnection subscriber(String channel) {
        var subscriber = new RawConnection(node.port());
        assertThat(subscriber.call("SUBSCRIBE", channel)).contains(channel);
        return subscriber;
    }

    private static void awaitInfo(String field, String value) {
        Await.until(field + " is " + value, () -> node.info(field).equals(value));
    }
}
